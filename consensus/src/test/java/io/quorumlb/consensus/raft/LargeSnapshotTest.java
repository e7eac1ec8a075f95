package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The snapshot of a large state is encoded while further entries are applied. */
@Tag("slow")
class LargeSnapshotTest {
    private static final int MEMBERS = RatisStateMachine.BACKGROUND_MEMBERS_MIN;
    private static final int WRITES_MAX = 10 * MEMBERS;
    private static final RaftTuning NEVER_IDLE = new RaftTuning(20, 4096, Duration.ofHours(1));

    private static Command largePool() {
        var monitor = TestObjects.monitor(TestObjects.http("/"), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        List<Command.Edit> commands = new ArrayList<>(List.of(
                (Command.Edit) TestCluster.segment(1),
                new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 65_536, monitor))));
        for (int i = 0; i < MEMBERS; i++) {
            MemberKey key = MemberKey.parse("10.0.1.2:" + (10_000 + i));
            commands.add(
                    new Command.CreateMember("web", "s1", new Member(0, 0, 0, "m" + i, key, 1, AdminState.ENABLED)));
        }
        return new Command.Batch(commands);
    }

    private static long snapshotIndex(TestNode node) throws IOException {
        return node.log().division().getStateMachine().getLatestSnapshot().getIndex();
    }

    @Test
    void nodesRestartFromTheSnapshotAndTheEntriesThatOvertookIt(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, NEVER_IDLE).open()) {
            cluster.commit(largePool());
            assertEquals(MEMBERS, cluster.leader().state().model().members().size());
            int writes = 0;
            for (TestNode node : cluster.nodes()) {
                while (snapshotIndex(node) == 0) {
                    assertTrue(++writes < WRITES_MAX, "no snapshot");
                    cluster.commit(Command.setMemberWeight("web", "m0", 2 + writes % 2));
                }
            }
            long revision = writes + 1L;
            cluster.leader().await("all writes", it -> it.state().revision() == revision);
            ClusterState last = cluster.leader().state();
            cluster.stop();

            for (TestNode node : cluster.open().nodes()) {
                node.await("the replay", it -> it.state().revision() == revision);
                assertEquals(last, node.state());
            }
        }
    }
}
