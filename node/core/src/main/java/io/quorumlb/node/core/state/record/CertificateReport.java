package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.PeerTls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The expiry of a node's certificates and its peer TLS mode.
 *
 * @param clients the expiry of the API certificate; empty without TLS
 * @param peers the expiry of the peer certificate; empty without one
 * @param peerTls the node's peer TLS mode; {@link PeerTls#OFF} for versions that do not report it
 */
public record CertificateReport(Optional<Instant> clients, Optional<Instant> peers, PeerTls peerTls) {
    /** The report of a node without TLS. */
    public static final CertificateReport NONE = new CertificateReport(Optional.empty(), Optional.empty(), PeerTls.OFF);

    /** The warning period before expiry. A manual renewal can take several days. */
    public static final Duration SOON = Duration.ofDays(14);

    /** Returns a copy with the API certificate's expiry. */
    public CertificateReport withClients(Instant end) {
        return new CertificateReport(Optional.of(end), peers, peerTls);
    }

    /** Returns a copy with the peer certificate's expiry and the peer TLS mode. */
    public CertificateReport withPeers(Instant end, PeerTls tls) {
        return new CertificateReport(clients, Optional.of(end), tls);
    }

    /**
     * Returns one message for each certificate that has expired or expires soon.
     *
     * @param now the wall clock time
     */
    public List<String> problems(Instant now) {
        List<String> problems = new ArrayList<>();
        clients.ifPresent(end -> judge("API", end, now, problems));
        peers.ifPresent(end -> judge("peer", end, now, problems));
        return problems;
    }

    private static void judge(String who, Instant end, Instant now, List<String> problems) {
        if (end.isBefore(now.plus(SOON))) {
            problems.add("the %s certificate %s at %s; replace the certificate and key files"
                    .formatted(who, end.isAfter(now) ? "expires" : "expired", end));
        }
    }
}
