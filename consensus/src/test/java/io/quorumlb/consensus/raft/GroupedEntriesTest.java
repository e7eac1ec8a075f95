package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes that share entries of a real Ratis log. */
@Tag("slow")
class GroupedEntriesTest {
    private static final int WRITES = 60;

    /** Above the number of entries that the writes need, so that only counting commands leads to a snapshot. */
    private static final RaftTuning TUNING = new RaftTuning(WRITES - 10, 1 << 10);

    private static Command write(int number, Command command) {
        return new Command.Requested(TestCluster.origin(1_000 + number), command);
    }

    private static List<Command> creates(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(number -> write(number, TestCluster.segment(number)))
                .toList();
    }

    private static List<CompletableFuture<ProposeOutcome>> propose(TestNode leader, List<Command> writes) {
        return writes.stream().map(leader.log()::propose).toList();
    }

    /** Retries each write under its request ID, and checks that an acknowledged one keeps its outcome. */
    private static List<Outcome> retry(
            TestCluster cluster, List<Command> writes, List<CompletableFuture<ProposeOutcome>> first) throws Exception {
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < writes.size(); i++) {
            ProposeOutcome earlier = first.get(i).get();
            outcomes.add(cluster.commit(writes.get(i)));
            if (earlier instanceof ProposeOutcome.Committed(Outcome.Done done)) {
                assertEquals(done, outcomes.getLast());
            }
        }
        return outcomes;
    }

    private static List<LogEvent.Advanced> advances(TestNode node) {
        return node.events().stream()
                .filter(LogEvent.Advanced.class::isInstance)
                .map(LogEvent.Advanced.class::cast)
                .toList();
    }

    /** Returns the states by index, after checking that all nodes have published the same ones. */
    private static SortedMap<Long, ClusterState> agreed(TestCluster cluster, SortedMap<Long, ClusterState> known) {
        SortedMap<Long, ClusterState> states = new TreeMap<>(known);
        for (TestNode node : cluster.nodes()) {
            advances(node)
                    .forEach(now -> assertEquals(
                            states.computeIfAbsent(now.index(), _ -> now.state()),
                            now.state(),
                            () -> node.id() + " at index " + now.index()));
        }
        return states;
    }

    private static void awaitRevision(TestCluster cluster, long revision) throws InterruptedException {
        for (TestNode node : cluster.running()) {
            node.await("revision " + revision, it -> it.state().revision() == revision);
        }
    }

    @Test
    void eachWriteKeepsItsIndexAndOutcomeAcrossSnapshotsAndRestarts(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TUNING).open()) {
            cluster.commit(new Command.SetFeatureLevel(FeatureLevel.known()));
            TestNode absent = cluster.followers().getFirst();
            absent.close();
            TestNode leader = cluster.leader();
            List<Command> writes = new ArrayList<>(creates(1, WRITES));
            writes.add(WRITES / 2, write(0, new Command.DeletePool("missing")));
            var first = propose(leader, writes);
            List<Outcome> outcomes = retry(cluster, writes, first);

            assertInstanceOf(Outcome.Rejected.class, outcomes.remove(WRITES / 2));
            assertEquals(
                    IntStream.rangeClosed(1, WRITES)
                            .mapToObj(number -> new Outcome.Done(number, number))
                            .toList(),
                    outcomes);
            absent.open();
            awaitRevision(cluster, WRITES);
            long entries = leader.log().division().getInfo().getLastAppliedIndex();
            long saved = advances(leader).getLast().index() - entries;
            assertTrue(saved > WRITES / 2, () -> "only %d entries were saved".formatted(saved));
            SortedMap<Long, ClusterState> states = agreed(cluster, new TreeMap<>());
            assertEquals(states.lastKey() - states.firstKey() + 1, states.size(), "indexes are consecutive");
            assertEquals(
                    WRITES + 1,
                    states.values().stream()
                            .map(ClusterState::revision)
                            .distinct()
                            .count(),
                    "every revision has an index");

            cluster.stop();
            StoppedLog.Contents stored = StoppedLog.read(leader.settings()).orElseThrow();
            assertEquals(WRITES, stored.last().revision());
            assertTrue(stored.index() >= states.lastKey(), "a recovered cluster continues after the published indexes");

            cluster.open().commit(TestCluster.segment(WRITES + 1));
            awaitRevision(cluster, WRITES + 1);
            assertTrue(advances(leader).getFirst().state().revision() > 0, "the node started from a snapshot");
            assertTrue(agreed(cluster, states).lastKey() > states.lastKey());
        }
    }

    @Test
    void writesAreAppliedOnceAndInOrderWhenTheLeaderIsLost(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TUNING).open()) {
            cluster.commit(new Command.SetFeatureLevel(FeatureLevel.known()));
            TestNode leader = cluster.leader();
            List<Command> writes = creates(1, WRITES);
            var first = new ArrayList<>(propose(leader, writes.subList(0, WRITES / 2)));
            first.getFirst().get();
            first.addAll(propose(leader, writes.subList(WRITES / 2, WRITES)));
            leader.close();

            assertEquals(
                    IntStream.rangeClosed(1, WRITES)
                            .mapToObj(number -> new Outcome.Done(number, number))
                            .toList(),
                    retry(cluster, writes, first));
            SortedMap<Long, ClusterState> states = agreed(cluster, new TreeMap<>());
            leader.open();
            awaitRevision(cluster, WRITES);
            agreed(cluster, states);
        }
    }
}
