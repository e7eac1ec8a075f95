package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.PeerTls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Until when the certificates of a node are good, and how it speaks with the others.
 *
 * @param clients end of the one that clients see; empty without TLS
 * @param peers end of the one that other nodes see; empty without one
 * @param peerTls how far the node has changed over; {@link PeerTls#OFF} for the versions that did not say
 */
public record CertificateReport(Optional<Instant> clients, Optional<Instant> peers, PeerTls peerTls) {
    /** Of a node without TLS. */
    public static final CertificateReport NONE = new CertificateReport(Optional.empty(), Optional.empty(), PeerTls.OFF);

    /** From when on operators are told: whoever renews certificates by hand needs some days. */
    public static final Duration SOON = Duration.ofDays(14);

    /** Returns the same with another end of the one that clients see. */
    public CertificateReport withClients(Instant end) {
        return new CertificateReport(Optional.of(end), peers, peerTls);
    }

    /** Returns the same with another end of the one that other nodes see. */
    public CertificateReport withPeers(Instant end, PeerTls tls) {
        return new CertificateReport(clients, Optional.of(end), tls);
    }

    /**
     * Returns what an operator should look at, one sentence each.
     *
     * @param now the wall clock
     */
    public List<String> problems(Instant now) {
        List<String> problems = new ArrayList<>();
        clients.ifPresent(end -> judge("clients", end, now, problems));
        peers.ifPresent(end -> judge("other nodes", end, now, problems));
        return problems;
    }

    private static void judge(String who, Instant end, Instant now, List<String> problems) {
        if (end.isBefore(now.plus(SOON))) {
            problems.add(
                    "the certificate that %s see %s at %s: put another one and its key in the place of the old ones"
                            .formatted(who, end.isAfter(now) ? "ends" : "has ended", end));
        }
    }
}
