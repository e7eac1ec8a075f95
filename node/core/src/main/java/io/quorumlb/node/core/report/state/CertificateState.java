package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.model.NodeId;
import java.time.Instant;
import java.util.List;

/**
 * The state of the node's own certificates.
 *
 * @param known the certificates at the last check
 * @param conditions the problems found by that check
 */
public record CertificateState(CertificateReport known, List<Condition> conditions) {
    /** The state before the first check. */
    public static final CertificateState NONE = new CertificateState(CertificateReport.NONE, List.of());

    public CertificateState {
        conditions = List.copyOf(conditions);
    }

    public static CertificateState of(NodeId self, CertificateReport seen, Instant now) {
        return new CertificateState(seen, seen.conditions(self, now));
    }
}
