package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.RejectionDetail;
import io.quorumlb.consensus.model.ObjectKind;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts a rejection's detail to and from the metadata of an API error, which a forwarded write returns too. */
public final class RejectionDetailCodec {
    private static final String KIND = "kind";
    private static final String NAME = "name";
    private static final String VALUE = "value";
    private static final String FOLLOWS = "follows";

    private RejectionDetailCodec() {}

    /** Returns the metadata of a rejection; empty if it has no detail. */
    public static SortedMap<String, String> toWire(Outcome.Rejected rejection) {
        SortedMap<String, String> metadata = new TreeMap<>();
        rejection.detail().ifPresent(detail -> {
            switch (detail) {
                case RejectionDetail.Missing(ObjectRef object) -> put(metadata, object);
                case RejectionDetail.Duplicate(ObjectRef object) -> put(metadata, object);
                case RejectionDetail.Taken(String value, ObjectRef holder) -> {
                    put(metadata, holder);
                    metadata.put(VALUE, value);
                }
                case RejectionDetail.Linked(String followed) -> metadata.put(FOLLOWS, followed);
            }
        });
        return metadata;
    }

    private static void put(SortedMap<String, String> metadata, ObjectRef object) {
        metadata.put(KIND, code(object.kind()));
        metadata.put(NAME, object.name());
    }

    /** Returns the detail in the metadata; empty if there is none that this release knows. */
    public static Optional<RejectionDetail> fromWire(Outcome.Cause cause, Map<String, String> metadata) {
        Optional<ObjectRef> object = Stream.of(ObjectKind.values())
                .filter(kind -> code(kind).equals(metadata.get(KIND)))
                .findFirst()
                .map(kind -> new ObjectRef(kind, metadata.getOrDefault(NAME, "")));
        String value = metadata.get(VALUE);
        return switch (cause) {
            case NOT_FOUND -> object.map(RejectionDetail.Missing::new);
            case ALREADY_EXISTS ->
                object.map(found ->
                        value == null ? new RejectionDetail.Duplicate(found) : new RejectionDetail.Taken(value, found));
            case IN_USE -> Optional.ofNullable(metadata.get(FOLLOWS)).map(RejectionDetail.Linked::new);
            case INVALID, LIMIT, STALE, CHANGED, TOO_MANY, FORBIDDEN -> Optional.empty();
        };
    }

    private static String code(ObjectKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
