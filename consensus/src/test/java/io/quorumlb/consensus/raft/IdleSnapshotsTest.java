package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class IdleSnapshotsTest {
    /** Too few for a regular snapshot. */
    private static final int WRITES = 5;

    /** An idle log saves every command. */
    private static final RaftTuning TUNING = new RaftTuning(RatisStateMachine.IDLE_FACTOR, 1 << 20, Duration.ZERO);

    private static boolean hasNothingToReplay(TestNode node) {
        try {
            RaftServer.Division division = node.log().division();
            return division.getStateMachine().getLatestSnapshot().getIndex()
                    == division.getInfo().getLastAppliedIndex();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void idleNodesRestartFromASnapshotOfTheirLastState(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TUNING).open()) {
            for (int number = 1; number <= WRITES; number++) {
                cluster.commit(TestCluster.segment(number));
            }
            for (TestNode node : cluster.nodes()) {
                node.await("all writes", it -> it.state().revision() == WRITES);
                Await.until("a snapshot", () -> hasNothingToReplay(node));
            }
            ClusterState last = cluster.leader().state();
            cluster.stop();

            for (TestNode node : cluster.open().nodes()) {
                var first = node.events().stream()
                        .filter(LogEvent.Advanced.class::isInstance)
                        .map(LogEvent.Advanced.class::cast)
                        .findFirst();
                assertEquals(last, first.orElseThrow().state());
            }
            cluster.commit(TestCluster.segment(WRITES + 1));
        }
    }
}
