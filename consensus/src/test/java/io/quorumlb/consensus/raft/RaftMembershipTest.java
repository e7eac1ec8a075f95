package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds and removes nodes while the Raft log is in use. The nodes share a port, so each has its own loopback address.
 */
@Tag("slow")
class RaftMembershipTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N4 = new NodeId("n4");

    @TempDir
    private Path directory;

    private final ConditionSignal bell = new ConditionSignal();
    private final SortedMap<NodeId, TestNode> nodes = new TreeMap<>();
    private final SortedMap<NodeId, String> peers = new TreeMap<>();
    private int segments;

    @BeforeEach
    void found() throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.9.1"))) {
            port = socket.getLocalPort();
        }
        for (int i = 1; i <= 4; i++) {
            peers.put(new NodeId("n" + i), "127.0.9.%d:%d".formatted(i, port));
        }
        SortedMap<NodeId, String> founders = new TreeMap<>(peers.headMap(N4));
        for (NodeId id : founders.keySet()) {
            open(id, founders, LogStart.FOUND);
        }
        commit(new Command.SetFeatureLevel(1));
        commit(new Command.BootstrapCluster(founders.keySet().stream()
                .map(id -> node(id, VotingRole.VOTER, "first"))
                .toList()));
    }

    @AfterEach
    void close() {
        TestCluster.stop(List.copyOf(nodes.values()));
    }

    private TestNode open(NodeId id, SortedMap<NodeId, String> known, LogStart start) throws RaftStartException {
        var settings = new RaftSettings(
                id,
                known,
                "test",
                directory.resolve(id.value()),
                "",
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                start);
        var node = new TestNode(settings, TestCluster.SMALL, bell);
        nodes.put(id, node);
        node.open();
        return node;
    }

    private ClusterNode node(NodeId id, VotingRole role, String disk) {
        String address = Optional.ofNullable(peers.get(id)).orElseThrow();
        return new ClusterNode(id, IpAddress.parse(address.substring(0, address.indexOf(':'))), role, disk);
    }

    private TestNode leader() throws InterruptedException {
        bell.await(
                () -> leading().isPresent(),
                () -> "a leader; "
                        + nodes.values().stream().map(TestNode::leadership).toList());
        return leading().orElseThrow();
    }

    private Optional<TestNode> leading() {
        return nodes.values().stream()
                .filter(TestNode::running)
                .filter(node -> node.leadership() instanceof Leadership.Leading)
                .findFirst();
    }

    /** Retries after an unknown outcome, so the command must be idempotent or have a request ID. */
    private void commit(Command command) throws Exception {
        while (!(leader().propose(command) instanceof ProposeOutcome.Committed(var outcome))) {
            Thread.onSpinWait();
        }
        assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
    }

    private void change(NodeId id, VotingRole role, String disk) throws Exception {
        commit(new Command.SetNode(
                Optional.ofNullable(leader().state().nodes().members().get(id)), node(id, role, disk)));
    }

    private void write() throws Exception {
        segments++;
        commit(new Command.Requested(TestCluster.origin(segments), TestCluster.segment(segments)));
    }

    /** As under a supervisor: a node that came back before it was taken out ends by that, and is started again. */
    private static void awaitSupervised(TestNode node, ClusterState wanted) throws Exception {
        node.await(
                "at revision %d, or ended".formatted(wanted.revision()),
                now -> now.state().equals(wanted) || now.failed());
        if (node.failed()) {
            node.restart();
            node.awaitState(wanted);
        }
    }

    private static void wipe(Path dir) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void aNewNodeGetsTheWholeLogAndThenVotes() throws Exception {
        for (int i = 0; i < 60; i++) {
            write();
        }
        TestNode n4 = open(N4, peers, LogStart.JOIN);
        change(N4, VotingRole.JOINING, "first");
        write();
        n4.awaitState(leader().state());
        change(N4, VotingRole.VOTER, "first");
        commit(new Command.RemoveNode(N1));
        TestNode n1 = Optional.ofNullable(nodes.get(N1)).orElseThrow();
        n1.await("shut down", TestNode::failed);
        n1.close();
        // Of three that vote one is gone: without n4 there is no majority.
        Optional.ofNullable(nodes.get(N2)).orElseThrow().close();
        write();
        n4.awaitState(leader().state());
        // It knows where the others are by itself.
        n4.close();
        n4.open();
        write();
        n4.awaitState(leader().state());
    }

    @Test
    void nonVoterDoesNotCountTowardsTheQuorum() throws Exception {
        TestNode n4 = open(N4, peers, LogStart.JOIN);
        change(N4, VotingRole.NON_VOTER, "first");
        write();
        n4.awaitState(leader().state());
        assertTrue(n4.confirmed(), "a non-voter passes a read barrier");
        TestNode last = leader();
        nodes.values().stream().filter(node -> node != last && node != n4).forEach(TestNode::close);
        assertTrue(!(last.propose(TestCluster.segment(99)) instanceof ProposeOutcome.Committed));
        n4.await("without a leader", node -> node.leadership() instanceof Leadership.Searching);
        for (TestNode node : nodes.values()) {
            if (!node.running()) {
                node.open();
            }
        }
        write();
        n4.awaitState(leader().state());
        n4.await("with a leader again", node -> node.leadership() instanceof Leadership.Following);
    }

    @Test
    void nodeThatLostItsDirectoryRejoins() throws Exception {
        for (int i = 0; i < 30; i++) {
            write();
        }
        NodeId lost = nodes.keySet().stream()
                .filter(id -> leading().filter(node -> node.id().equals(id)).isEmpty())
                .findFirst()
                .orElseThrow();
        Optional.ofNullable(nodes.get(lost)).orElseThrow().close();
        wipe(directory.resolve(lost.value()));
        change(lost, VotingRole.JOINING, "");
        TestNode back = open(lost, peers, LogStart.JOIN);
        change(lost, VotingRole.JOINING, "second");
        write();
        awaitSupervised(back, leader().state());
        change(lost, VotingRole.VOTER, "second");
        write();
        awaitSupervised(back, leader().state());
        assertEquals(3, leader().state().nodes().members().size());
    }
}
