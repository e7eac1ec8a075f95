package io.quorumlb.contracts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the Raft log contract against Ratis. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class RatisLogContractTest extends GenerationLogContract {
    private static final List<NodeId> NODES = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    private static final int SNAPSHOT_ENTRIES = 20;

    @SuppressWarnings("NullAway.Init") // set before each test
    private RatisLogCluster servers;

    /** On a busy machine the first write of a JVM loads classes for longer than a log waits for it: no test is to be that one. */
    @BeforeAll
    static void loadClasses(@TempDir Path directory) throws Exception {
        try (var cluster = new RatisLogCluster(directory, NODES, SNAPSHOT_ENTRIES)) {
            for (NodeId node : NODES) {
                cluster.open(node);
            }
            cluster.until(() -> cluster.all().stream().anyMatch(LogEventRecorder::leads), () -> "somebody leads");
            for (NodeId node : NODES) {
                cluster.get(cluster.log(node).propose(segment(1)));
                cluster.get(cluster.log(node).readBarrier());
            }
        }
    }

    @Override
    LogCluster cluster(Path directory) throws IOException {
        servers = new RatisLogCluster(directory, NODES, SNAPSHOT_ENTRIES);
        return servers;
    }

    /** Ratis gives a transfer up after a second, whatever becomes of it. */
    @Test
    void transferSucceedsAlthoughTheSuccessorRespondsLate() throws Exception {
        commitSegments(1, 3);
        NodeId leader = leader();
        NodeId successor = follower();
        servers.cut(successor, leader);
        var handedOver = servers.log(leader).transferLeadership(Optional.of(successor));
        CompletableFuture.delayedExecutor(1100, TimeUnit.MILLISECONDS).execute(servers::heal);
        assertTrue(servers.get(handedOver));
        assertEquals(successor, leader());
    }

    /** Ratis alone passes the second barrier, because it reuses the confirmation of the first. */
    @Test
    void aLeaderThatLostItsMajorityFailsABarrierBeforeItStepsDown() throws Exception {
        commitSegments(1, 3);
        NodeId leader = leader();
        // The second barrier is for the last index, even if Ratis appends an entry of its own after the write.
        assertTrue(confirmed(leader) && confirmed(follower()) && confirmed(leader));
        servers.cut(leader);
        assertFalse(barrier(leader));
    }
}
