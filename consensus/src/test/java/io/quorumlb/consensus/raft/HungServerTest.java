package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.testing.Retry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hangs threads of real Ratis servers. The tests react to the events as a node does. */
@Tag("slow")
class HungServerTest {
    @TempDir
    private Path directory;

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private TestCluster cluster;
    private TestNode leader;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(directory, RaftTuning.DEFAULT).open();
        cluster.commit(TestCluster.segment(1));
        leader = cluster.leader();
    }

    @AfterEach
    void stop() {
        released.complete(true);
        cluster.close();
    }

    @Test
    void leaderThatAppliesNothingIsReplacedAndRestarts() throws Exception {
        leader.onApply(released::join);
        var _ = leader.log().propose(TestCluster.segment(2));
        assertReplacedAndRestarts(leader, "applies no committed entries");
    }

    @Test
    @Tag("long")
    void electedNodeThatNeverBecomesReadyIsReplacedAndRestarts() throws Exception {
        TestNode hung = cluster.followers().getFirst();
        hung.onApply(released::join);
        var _ = leader.log().transferLeadership(Optional.of(hung.id()));
        assertReplacedAndRestarts(hung, "applies no committed entries");
    }

    @Test
    @Tag("long")
    void leaderWhoseLockIsHeldIsReplacedAndRestarts() throws Exception {
        RaftServer.Division division = leader.log().division();
        Thread.ofPlatform().daemon().start(() -> {
            synchronized (division) {
                released.join();
            }
        });
        assertReplacedAndRestarts(leader, "does not release its lock");
    }

    @Test
    @Tag("long")
    void followerWithAHungHandlerRestarts() throws Exception {
        TestNode hung = cluster.followers().getFirst();
        try (var _ = hangAt("RaftServerImpl.appendEntries", hung)) {
            assertReplacedAndRestarts(hung, "does not respond to a peer's request");
        }
    }

    /** Appenders end with their term, so the node normally needs no restart. */
    @Test
    @Tag("long")
    void leaderWithHungAppendersIsReplaced() throws Exception {
        List<TestNode> others = cluster.followers();
        try (var _ = hangAt("GrpcServicesImpl.sendRequest", leader)) {
            assertTrue(Retry.succeeds(() -> others.stream().anyMatch(TestNode::leads)));
            cluster.commit(TestCluster.segment(2));
            leader.await("follows or restarts", node -> node.state().revision() == 2 || node.failed());
        }
    }

    private Closeable hangAt(String point, TestNode node) throws IOException {
        RaftPeerId id = node.log().division().getId();
        CodeInjectionForTesting.put(point, (local, _, _) -> id.equals(local) && released.join());
        return () -> CodeInjectionForTesting.remove(point);
    }

    @Test
    @Tag("long")
    void nodeWithoutAQuorumDoesNotRestart() throws Exception {
        TestCluster.stop(cluster.followers());
        var _ = leader.log().propose(TestCluster.segment(2));
        // These rounds take longer than every limit of the watchdog.
        assertTrue(
                Retry.succeeds(() -> leader.failed() || leader.log().figures().elections() > 30));
        assertFalse(leader.failed());
    }

    private void assertReplacedAndRestarts(TestNode hung, String symptom) throws Exception {
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node != hung).toList();
        hung.awaitCondition(LogCondition.STALLED);
        assertTrue(hung.condition(LogCondition.STALLED).contains(symptom), hung.condition(LogCondition.STALLED));
        assertTrue(Retry.succeeds(() -> {
            hung.handOver(Optional.of(others.getFirst().id()));
            return others.stream().anyMatch(TestNode::leads);
        }));
        hung.await("has failed", TestNode::failed);
        cluster.commit(TestCluster.segment(3));
        assertTrue(others.stream().noneMatch(TestNode::failed));

        hung.close();
        released.complete(true);
        hung.restart();
        hung.awaitState(cluster.leader().state());
    }
}
