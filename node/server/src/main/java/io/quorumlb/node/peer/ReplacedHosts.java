package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Recognises the certificate of a host that {@code node replace} has superseded: it has the node's ID but another
 * host's address. Only nodes with an enrollment are checked, so certificates that worked in earlier releases keep
 * working.
 */
public final class ReplacedHosts {
    private static final Integer IP_ADDRESS = 7;

    private ReplacedHosts() {}

    /**
     * Returns why a node's certificate is rejected; empty if it lists the committed address, or no address besides
     * loopback.
     *
     * @param nodes the committed nodes
     */
    public static Optional<String> rejectionReason(
            X509Certificate certificate, NodeId id, Map<NodeId, ClusterNode> nodes) {
        ClusterNode node = nodes.get(id);
        if (node == null || node.enrollment().isNone()) {
            return Optional.empty();
        }
        List<InetAddress> listed = addresses(certificate);
        List<String> hosts = listed.stream()
                .filter(address -> !address.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .toList();
        if (hosts.isEmpty()
                || listed.contains(InetAddress.ofLiteral(node.address().toString()))) {
            return Optional.empty();
        }
        return Optional.of(
                "its certificate is for %1$s, but node %2$s is at %3$s: shut down the replaced host, or run 'lbctl ca issue %2$s --for node --address %3$s --replace'"
                        .formatted(String.join(", ", hosts), id, node.address()));
    }

    private static List<InetAddress> addresses(X509Certificate certificate) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> IP_ADDRESS.equals(name.getFirst()))
                            .map(name -> InetAddress.ofLiteral(String.valueOf(name.get(1))))
                            .toList();
        } catch (CertificateParsingException | IllegalArgumentException _) {
            // A name that cannot be parsed lists no address.
            return List.of();
        }
    }
}
