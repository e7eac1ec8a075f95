package io.quorumlb.node.gossip;

import io.quorumlb.proto.v1.AuditRecord;
import java.util.List;

/** A peer's report of the client calls that it has rejected. */
public sealed interface PeerRefusals {
    /** The peer's records, in no particular order. */
    record Told(List<AuditRecord> records) implements PeerRefusals {
        /** Copies the list. */
        public Told {
            records = List.copyOf(records);
        }
    }

    /** The peer did not respond. */
    record Silent(String reason) implements PeerRefusals {}
}
