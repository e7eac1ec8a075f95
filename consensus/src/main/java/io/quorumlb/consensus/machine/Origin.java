package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.model.RequestId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a write says of itself beside what it asks for.
 *
 * @param request tells it from all other writes; asked again it does nothing twice
 * @param content digest of what it asks for: another write under the same id is a mistake of its author
 * @param stampMillis when the leader proposed it, milliseconds since 1970 by its clock
 * @param expectedRevision the configuration must still be this one; empty if it does not matter
 * @param expectedObjectRevision the object that it is about must have been changed last by this revision; empty if it does
 *     not matter
 * @param author who asked for it; empty if nobody knows, then there is no record of it
 * @param response returned to retries of the write; empty if only its outcome is kept
 */
@RecordBuilder
public record Origin(
        RequestId request,
        String content,
        long stampMillis,
        OptionalLong expectedRevision,
        OptionalLong expectedObjectRevision,
        Optional<Authorship> author,
        Optional<StoredResponse> response)
        implements OriginBuilder.With {
    /** Creates an origin without a stored response. */
    public Origin(
            RequestId request,
            String content,
            long stampMillis,
            OptionalLong expectedRevision,
            OptionalLong expectedObjectRevision,
            Optional<Authorship> author) {
        this(request, content, stampMillis, expectedRevision, expectedObjectRevision, author, Optional.empty());
    }

    /** Returns the same on a configuration that must be this one. */
    public Origin expecting(long revision) {
        return withExpectedRevision(OptionalLong.of(revision));
    }
}
