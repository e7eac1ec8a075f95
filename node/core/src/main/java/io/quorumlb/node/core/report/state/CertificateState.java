package io.quorumlb.node.core.report.state;

import java.time.Instant;
import java.util.List;

/**
 * The state of the node's own certificates.
 *
 * @param known the certificates at the last check
 * @param problems one message for each problem found by that check
 */
public record CertificateState(CertificateReport known, List<String> problems) {
    /** The state before the first check. */
    public static final CertificateState NONE = new CertificateState(CertificateReport.NONE, List.of());

    public CertificateState {
        problems = List.copyOf(problems);
    }

    public static CertificateState of(CertificateReport seen, Instant now) {
        return new CertificateState(seen, seen.problems(now));
    }
}
