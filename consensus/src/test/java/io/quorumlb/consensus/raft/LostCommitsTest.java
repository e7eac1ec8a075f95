package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reverts two nodes to copies of their disks, and starts the third later. */
@Tag("long")
class LostCommitsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0} writes after the revert")
    @ValueSource(ints = {1, 12})
    void thirdNodeNamesTheLostCommits(int writes) throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode third = cluster.nodes().getLast();
            List<TestNode> reverted = cluster.nodes().subList(0, 2);
            cluster.commit(TestCluster.segment(1));
            cluster.stop();
            for (TestNode node : reverted) {
                copy(node.settings().directory(), directory.resolve("copy-" + node.id()));
            }
            cluster.open();
            for (int i = 2; i <= 8; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            cluster.commit(new Command.DeletePool("none"));
            third.awaitState(cluster.leader().state());
            ClusterState committed = third.state();
            long term = third.leadership().term();
            cluster.stop();

            for (TestNode node : reverted) {
                Files.move(node.settings().directory(), directory.resolve("lost-" + node.id()));
                Files.move(
                        directory.resolve("copy-" + node.id()), node.settings().directory());
                node.open();
            }
            while (cluster.leader().leadership().term() <= term) {
                cluster.elect(cluster.followers().getFirst());
            }
            for (int i = 0; i < writes; i++) {
                cluster.commit(TestCluster.segment(100 + i));
            }
            third.open();

            third.await(
                    "names its commits",
                    node -> node.condition(LogCondition.COMMITS_LOST).matches(".* revision [78], up to Raft entry .*"));
            reverted.forEach(node -> assertEquals("", node.condition(LogCondition.COMMITS_LOST)));
            Path saved = Path.of(third.condition(LogCondition.COMMITS_LOST).replaceAll(".* saved in ", ""));
            ClusterState copy = ClusterBootstrap.state(BackupFile.read(Files.readAllBytes(saved), Optional.empty()));
            // The node learns of its last commit only from a leader.
            assertTrue(copy.revision() >= committed.revision() - 1);
            assertEquals(third.state().model(), copy.model());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
