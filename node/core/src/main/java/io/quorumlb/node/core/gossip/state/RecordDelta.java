package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.NodeId;
import java.util.List;

/**
 * The changes to a node's record between two versions. It applies only at a node that holds at least the base version
 * of the same incarnation. With base 0 it is the whole record.
 *
 * <p>A large delta is split into parts, each the base of the next. Between two parts the record is in a state that the
 * owner never published, because an entry that changed twice is only in the later part. Nothing is therefore refreshed
 * before the last part.
 *
 * @param owner the record's owner
 * @param incarnation the owner's incarnation
 * @param base the version before the delta
 * @param version the version after the delta
 * @param finalVersion the version after the last part; equal to {@code version} if no part follows
 * @param entries the entries changed after the base and up to the version, in version order; a removed one is a {@link
 *     EntryContent.Tombstone}
 */
public record RecordDelta(
        NodeId owner, long incarnation, long base, long version, long finalVersion, List<RecordEntry> entries) {
    /** Copies the entries and checks that their versions increase within (base, version]. */
    public RecordDelta {
        entries = List.copyOf(entries);
        long last = base;
        for (RecordEntry entry : entries) {
            if (entry.version() <= last || entry.version() > version) {
                throw new IllegalArgumentException("delta of %s from %d to %d: version %d of entry %s is out of order"
                        .formatted(owner, base, version, entry.version(), entry.key()));
            }
            last = entry.version();
        }
        if (base < 0 || version < base || finalVersion < version) {
            throw new IllegalArgumentException("delta of %s has inconsistent versions: base %d, version %d, final %d"
                    .formatted(owner, base, version, finalVersion));
        }
    }

    public RecordVersion recordVersion() {
        return new RecordVersion(owner, incarnation, version);
    }
}
