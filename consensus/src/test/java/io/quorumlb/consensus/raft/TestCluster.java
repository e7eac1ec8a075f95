package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;

/** Three real servers in this JVM, on loopback ports. */
final class TestCluster implements AutoCloseable {
    static final RaftTuning SMALL = new RaftTuning(20, 4096);
    private static final int NODES = 3;
    private static final String CLUSTER_ID = "test";

    private final ConditionSignal bell = new ConditionSignal();
    private final List<TestNode> nodes = new ArrayList<>();
    private int writes;

    TestCluster(Path directory, RaftTuning tuning) throws IOException {
        this(directory, tuning, CLUSTER_ID);
    }

    /** Makes the cluster with an id, of which the directories may have a log already. */
    TestCluster(Path directory, RaftTuning tuning, String clusterId) throws IOException {
        SortedMap<NodeId, String> peers = freePorts();
        for (NodeId id : peers.keySet()) {
            nodes.add(new TestNode(settings(id, peers, directory.resolve(id.value()), clusterId), tuning, bell));
        }
    }

    /** Makes the cluster of nodes with these settings. */
    TestCluster(RaftTuning tuning, List<RaftSettings> settings) {
        settings.forEach(of -> nodes.add(new TestNode(of, tuning, bell)));
    }

    /** Returns a cluster whose leader outlasts a short stall of the host. */
    static TestCluster withSlowElections(Path directory) {
        SortedMap<NodeId, String> peers = freePorts();
        return new TestCluster(
                RaftTuning.DEFAULT,
                peers.keySet().stream()
                        .map(id -> new RaftSettings(
                                id,
                                peers,
                                CLUSTER_ID,
                                directory.resolve(id.value()),
                                "",
                                Duration.ofSeconds(3),
                                Duration.ofSeconds(6),
                                LogStart.FOUND))
                        .toList());
    }

    static RaftSettings settings(NodeId self, SortedMap<NodeId, String> peers, Path directory) {
        return settings(self, peers, directory, CLUSTER_ID);
    }

    private static RaftSettings settings(
            NodeId self, SortedMap<NodeId, String> peers, Path directory, String clusterId) {
        return new RaftSettings(
                self, peers, clusterId, directory, "", Duration.ofMillis(300), Duration.ofMillis(600), LogStart.FOUND);
    }

    /** Returns n1 to n3 with ports that nobody listens at. */
    static SortedMap<NodeId, String> freePorts() {
        SortedMap<NodeId, String> peers = new TreeMap<>();
        for (int i = 1; i <= NODES; i++) {
            peers.put(new NodeId("n" + i), "127.0.0.1:" + FreePorts.next());
        }
        return peers;
    }

    TestCluster open() throws RaftStartException {
        for (TestNode node : nodes) {
            if (!node.running()) {
                node.open();
            }
        }
        return this;
    }

    List<TestNode> nodes() {
        return nodes;
    }

    List<TestNode> running() {
        return nodes.stream().filter(TestNode::running).toList();
    }

    List<TestNode> followers() throws InterruptedException {
        TestNode leader = leader();
        return running().stream().filter(node -> node != leader).toList();
    }

    /** Waits until all running nodes agree who leads, but for those whose log has failed. */
    TestNode leader() throws InterruptedException {
        bell.await(
                () -> agreed().isPresent(),
                () -> "common leader; "
                        + running().stream().map(TestNode::leadership).toList() + "; failures: "
                        + running().stream()
                                .flatMap(node -> node.events().stream())
                                .filter(LogEvent.Failed.class::isInstance)
                                .toList());
        return agreed().orElseGet(() -> running().getFirst());
    }

    void elect(TestNode node) throws Exception {
        while (leader() != node) {
            leader().handOver(Optional.of(node.id()));
        }
    }

    private Optional<TestNode> agreed() {
        List<TestNode> healthy =
                running().stream().filter(node -> !node.failed()).toList();
        return healthy.stream()
                .filter(candidate -> candidate.leadership() instanceof Leadership.Leading(long term)
                        && healthy.stream().allMatch(node -> node == candidate || follows(node, candidate, term)))
                .findFirst();
    }

    private static boolean follows(TestNode node, TestNode leader, long term) {
        return node.leadership().equals(new Leadership.Following(term, leader.id()));
    }

    /**
     * Commits at the leader; asks again while nobody leads, and where a busy machine has changed the leader meanwhile. A write says
     * who it is, so it is done once all the same.
     */
    Outcome commit(Command command) throws Exception {
        writes++;
        boolean reported = command instanceof Command.Edit || command instanceof Command.Batch;
        Command write = reported ? new Command.Requested(origin(writes), command) : command;
        while (true) {
            switch (leader().propose(write)) {
                case ProposeOutcome.Committed(var outcome) -> {
                    return outcome;
                }
                case ProposeOutcome.NotLeader _ -> Thread.onSpinWait();
                case ProposeOutcome.TooNew tooNew -> throw new AssertionError(tooNew);
                case ProposeOutcome.Unknown(String reason) -> {
                    // A level that is there already changes nothing.
                    if (!(write instanceof Command.Requested || write instanceof Command.SetFeatureLevel)) {
                        throw new AssertionError(reason);
                    }
                }
            }
        }
    }

    static Origin origin(int number) {
        return new Origin(
                new RequestId("write-" + number), "", 0, OptionalLong.empty(), OptionalLong.empty(), Optional.empty());
    }

    static Command segment(int number) {
        return new Command.CreateSegment(new Segment(
                0,
                "s" + number,
                IpPrefix.parse("10.%d.%d.0/24".formatted(number / 256, number % 256)),
                new TreeMap<>()));
    }

    /** Stops all nodes at once; they can be opened again. */
    void stop() {
        stop(nodes);
    }

    static void stop(List<TestNode> nodes) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            nodes.forEach(node -> threads.execute(node::close));
        }
    }

    @Override
    public void close() {
        stop();
    }
}
