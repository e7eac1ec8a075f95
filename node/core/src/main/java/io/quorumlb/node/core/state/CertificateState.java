package io.quorumlb.node.core.state;

import io.quorumlb.node.core.state.record.CertificateReport;
import java.time.Instant;
import java.util.List;

/**
 * What is known of the node's own certificates.
 *
 * @param known as they were seen last
 * @param problems what was wrong with them then, one sentence each
 */
public record CertificateState(CertificateReport known, List<String> problems) {
    /** Before any was seen. */
    static final CertificateState NONE = new CertificateState(CertificateReport.NONE, List.of());

    public CertificateState {
        problems = List.copyOf(problems);
    }

    public static CertificateState of(CertificateReport seen, Instant now) {
        return new CertificateState(seen, seen.problems(now));
    }
}
