package io.quorumlb.node.peer;

import io.quorumlb.proto.v1.AuditRecord;
import java.util.List;

/** A peer's report of the client calls that it has rejected. */
public sealed interface PeerRejectedCalls {
    /** The peer's records, in no particular order. */
    record Reported(List<AuditRecord> records) implements PeerRejectedCalls {
        public Reported {
            records = List.copyOf(records);
        }
    }

    /** The peer did not respond. */
    record NoResponse(String reason) implements PeerRejectedCalls {}
}
