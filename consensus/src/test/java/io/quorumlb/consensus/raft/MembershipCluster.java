package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Real Ratis servers whose membership changes. Like production nodes they share a port, so each has its own loopback address. */
final class MembershipCluster implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofSeconds(90);
    private static final AtomicInteger SUBNETS = new AtomicInteger(20);

    private final Path directory;
    private final int level;
    private final int port = FreePorts.next();
    private final int subnet = SUBNETS.incrementAndGet();
    private final ConditionSignal bell = new ConditionSignal();
    private final List<TestNode> all = new ArrayList<>();
    private final SortedMap<NodeId, TestNode> current = new TreeMap<>();
    private int requests;
    private int admissions;

    MembershipCluster(Path directory, int level) {
        this.directory = directory;
        this.level = level;
    }

    /** Starts the voters n1 to n{@code count} and commits them. */
    void found(int count) throws Exception {
        List<ClusterNode> founders = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            founders.add(new ClusterNode(new NodeId("n" + i), address(i), VotingRole.VOTER, "founder " + i));
        }
        for (ClusterNode founder : founders) {
            create(founder, founders, LogStart.FOUND).open();
        }
        while (!(leader().propose(new Command.SetFeatureLevel(level)) instanceof ProposeOutcome.Committed)) {
            Thread.onSpinWait();
        }
        commit(new Command.BootstrapCluster(founders));
    }

    /** Commits a node as {@code node add} or {@code node replace} does, then its data directory. Does not start it. */
    TestNode admit(NodeId id, int host, VotingRole role) throws Exception {
        admissions++;
        Enrollment enrollment = level > 1 ? Enrollment.of(admissions) : Enrollment.NONE;
        var awaited = new ClusterNode(id, address(host), role, "", enrollment);
        commit(new Command.SetNode(committed(id), awaited));
        ClusterNode seen = awaited.withDisk(enrollment.stamp("joiner " + admissions));
        commit(new Command.SetNode(Optional.of(awaited), seen));
        return create(seen, List.of(seen), LogStart.JOIN);
    }

    /** Admits a node, starts it and waits until Ratis has it as a listener. */
    TestNode join(NodeId id, int host) throws Exception {
        TestNode node = admit(id, host, VotingRole.JOINING);
        node.open();
        awaitConfiguration();
        return node;
    }

    void setRole(NodeId id, VotingRole role) throws Exception {
        Optional<ClusterNode> before = committed(id);
        commit(new Command.SetNode(before, before.orElseThrow().with(role)));
    }

    private Optional<ClusterNode> committed(NodeId id) {
        return Optional.ofNullable(leader().state().nodes().members().get(id));
    }

    private IpAddress address(int host) {
        return IpAddress.parse("127.0.%d.%d".formatted(subnet, host));
    }

    private TestNode create(ClusterNode self, List<ClusterNode> known, LogStart start) {
        SortedMap<NodeId, String> peers = new TreeMap<>();
        known.forEach(node -> peers.put(node.id(), node.address() + ":" + port));
        RaftSettings settings = new RaftSettings(
                        self.id(),
                        peers,
                        "test",
                        directory.resolve("data-" + all.size()),
                        "",
                        Duration.ofMillis(500),
                        Duration.ofMillis(1000),
                        start)
                .withDisk(self.disk());
        var node = new TestNode(settings, TestCluster.SMALL, bell);
        all.add(node);
        current.put(self.id(), node);
        return node;
    }

    TestNode node(NodeId id) {
        return Objects.requireNonNull(current.get(id));
    }

    TestNode leader() {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            Optional<TestNode> leader = leading();
            if (leader.isPresent()) {
                return leader.get();
            }
            pause(end, "a leader");
        }
    }

    private Optional<TestNode> leading() {
        return all.stream()
                .filter(node -> node.running() && !node.failed() && node.leads())
                .findFirst();
    }

    /** Returns a running node other than the leader. */
    TestNode follower() {
        TestNode leader = leader();
        return current.values().stream()
                .filter(node -> node.running() && node != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Commits a command exactly once, whatever happens to the leader meanwhile. */
    void commit(Command command) throws Exception {
        requests++;
        var origin = new Origin(
                new RequestId("r" + requests), "", 0, OptionalLong.empty(), OptionalLong.empty(), Optional.empty());
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            if (leader().propose(new Command.Requested(origin, command))
                    instanceof ProposeOutcome.Committed(var outcome)) {
                assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
                return;
            }
            pause(end, "a commit of " + command);
        }
    }

    /** Commits a write and waits until the given nodes have applied it. */
    void writeAndAwait(TestNode... nodes) throws Exception {
        commit(TestCluster.segment(requests));
        ClusterState state = leader().state();
        for (TestNode node : nodes) {
            await(node.id() + " applies a write", () -> node.state().equals(state));
        }
    }

    /** Waits until the leader's Ratis configuration is stable and equals the committed nodes. */
    void awaitConfiguration() {
        await(
                "the Ratis configuration equals the committed nodes",
                () -> leading().filter(MembershipCluster::isConfigured).isPresent());
    }

    private static boolean isConfigured(TestNode leader) {
        var configuration = division(leader).getRaftConf();
        return configuration.getPreviousPeers().isEmpty()
                && division(leader).getRaftLog().getLastCommittedIndex() >= configuration.getLogEntryIndex()
                && peers(leader, RaftPeerRole.FOLLOWER).equals(desired(leader, role -> role == VotingRole.VOTER))
                && peers(leader, RaftPeerRole.LISTENER).equals(desired(leader, role -> role != VotingRole.VOTER));
    }

    static Set<RaftPeerId> peers(TestNode node, RaftPeerRole role) {
        return division(node).getRaftConf().getCurrentPeers(role).stream()
                .map(RaftPeer::getId)
                .collect(Collectors.toSet());
    }

    private static Set<RaftPeerId> desired(TestNode leader, Predicate<VotingRole> role) {
        return leader.state().nodes().members().values().stream()
                .filter(node -> role.test(node.role()))
                .map(PeerIds::of)
                .collect(Collectors.toSet());
    }

    /** Returns true while the leader tries to send the Raft log to the node. */
    boolean leaderSendsTo(TestNode node) {
        return division(leader()).getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .anyMatch(
                        follower -> RaftPeerId.valueOf(follower.getId().getId()).equals(PeerIds.of(node.settings())));
    }

    static RaftServer.Division division(TestNode node) {
        try {
            return node.log().division();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Polls, because Ratis has no events for its roles and log appenders. */
    void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            pause(end, what);
        }
    }

    private void pause(long end, String what) {
        if (System.nanoTime() > end) {
            throw new AssertionError("not within %s: %s; %s"
                    .formatted(
                            DEADLINE,
                            what,
                            all.stream()
                                    .filter(TestNode::running)
                                    .map(node ->
                                            "%s %s failed=%s".formatted(node.id(), node.leadership(), node.failed()))
                                    .toList()));
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }

    @Override
    public void close() {
        TestCluster.stop(all);
    }
}
