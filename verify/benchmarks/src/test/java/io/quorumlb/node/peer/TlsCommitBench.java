package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.node.wire.Durations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Measures the cost of TLS per commit. A plain-text and a TLS cluster of three Raft logs each run in one process and
 * commit alternately, so that background load affects both alike.
 */
public final class TlsCommitBench implements AutoCloseable {
    private static final int WARM_UP = 500;
    private static final int COMMITS = 2000;

    private final List<LogNode> nodes = new ArrayList<>();

    private TlsCommitBench(Path directory, TestCa ca, PeerTls tls) throws Exception {
        SortedMap<NodeId, String> addresses = LogNode.addresses();
        for (NodeId node : addresses.keySet()) {
            String name = node.value();
            Optional<PeerSettings> settings = tls.acceptsTls()
                    ? Optional.of(new PeerSettings(ca.certificate(name), ca.key(name), ca.certificate("ca"), tls))
                    : Optional.empty();
            nodes.add(new LogNode(node, node, addresses, directory, settings));
        }
    }

    /** Takes no arguments. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory("quorumlb-commits-");
        TestCa ca = TestCa.ofNodes(directory, List.of("n1", "n2", "n3"));
        try (var plain = new TlsCommitBench(directory.resolve("plain"), ca, PeerTls.OFF);
                var secured = new TlsCommitBench(directory.resolve("tls"), ca, PeerTls.REQUIRE)) {
            long[] plainNanos = new long[COMMITS];
            long[] securedNanos = new long[COMMITS];
            for (int i = -WARM_UP; i < COMMITS; i++) {
                long first = plain.commit();
                long second = secured.commit();
                if (i >= 0) {
                    plainNanos[i] = first;
                    securedNanos[i] = second;
                }
            }
            Durations.print("commit, plain text", plainNanos);
            Durations.print("commit, TLS", securedNanos);
        }
    }

    /** Returns how long a commit at the leader took. */
    private long commit() throws Exception {
        while (true) {
            for (LogNode node : nodes) {
                long start = System.nanoTime();
                if (node.leads() && node.commitsNothing()) {
                    return System.nanoTime() - start;
                }
            }
            Thread.onSpinWait();
        }
    }

    @Override
    public void close() {
        nodes.parallelStream().forEach(LogNode::close);
    }
}
