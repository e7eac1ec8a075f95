package io.quorumlb.consensus.machine.command;

import io.quorumlb.consensus.model.RequestId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The metadata of a client's write.
 *
 * @param request the unique ID that makes retries idempotent
 * @param content a digest of the request; reusing the ID with other content is a client error
 * @param stampMillis the time of the proposal on the leader's clock, in milliseconds since 1970
 * @param expectedRevision the required configuration revision; empty for no precondition
 * @param expectedObjectRevision the required revision of the target object; empty for no precondition
 * @param author the audit information; empty if the caller is unknown, in which case no audit record is written
 * @param response returned to retries of the write; empty if only its outcome is kept
 */
@RecordBuilder
public record Origin(
        RequestId request,
        String content,
        long stampMillis,
        OptionalLong expectedRevision,
        OptionalLong expectedObjectRevision,
        Optional<AuditInfo> author,
        Optional<StoredResponse> response)
        implements OriginBuilder.With {
    /** Creates an origin without a stored response. */
    public Origin(
            RequestId request,
            String content,
            long stampMillis,
            OptionalLong expectedRevision,
            OptionalLong expectedObjectRevision,
            Optional<AuditInfo> author) {
        this(request, content, stampMillis, expectedRevision, expectedObjectRevision, author, Optional.empty());
    }

    /** Returns a copy that requires the given configuration revision. */
    public Origin expecting(long revision) {
        return withExpectedRevision(OptionalLong.of(revision));
    }
}
