package io.quorumlb.node.core;

import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.ClusterMembership;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** The fixture's nodes on one virtual clock. */
final class SimCluster {
    private static final Duration TICK = Duration.ofMillis(20);

    /** All tests that begin with a converged site have one of their own, which takes seconds to converge only once. */
    private static final SimCluster CONVERGED = converge();

    final FakeLog log;

    /** Links that carry no gossip, written {@code n1-n2}, smaller name first. */
    final SortedSet<String> cut = new TreeSet<>();

    /** Feature levels of nodes that start as another version than this. */
    final SortedMap<NodeId, Integer> featureLevels = new TreeMap<>();

    /** What tells the folders of nodes that start from any other; the nodes of a cluster are committed once all have one. */
    final SortedMap<NodeId, String> disks = new TreeMap<>();

    private final SortedMap<NodeId, NodeDriver> nodes = new TreeMap<>();
    private MonotonicTime now = new MonotonicTime(7_000_000_000L);
    private long incarnation;

    /** Changes the settings of the nodes that start. */
    UnaryOperator<NodeSettings> customize = UnaryOperator.identity();

    private SimCluster(FakeLog log) {
        this.log = log;
    }

    /** Starts the nodes of the site; nothing is configured and nobody leads. */
    static SimCluster started() {
        return started(TestStates.latest());
    }

    /** Like {@link #started()}, from one of the {@link TestStates}. */
    static SimCluster started(ClusterState initial) {
        var cluster = new SimCluster(new FakeLog(initial));
        ClusterFixture.NODES.forEach(id -> cluster.start(id, new FakeSwitch(ClusterFixture.PORTS)));
        return cluster;
    }

    /** Returns the configured site with all members up, converged, led by n1; effects so far are forgotten. */
    static SimCluster converged() {
        return CONVERGED.copy();
    }

    /** Returns a cluster of its own that is as far, for tests that share a long beginning. */
    SimCluster copy() {
        var copy = new SimCluster(log.copy());
        copy.now = now;
        copy.incarnation = incarnation;
        nodes().forEach(node -> copy.connect(node.copy(copy.log, now)));
        return copy;
    }

    private static SimCluster converge() {
        // As in a new cluster, the leader raises the feature level.
        var cluster = started(TestStates.atLevel(0));
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(ClusterFixture.N1);
        cluster.until(
                () -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3)
                        && cluster.nodes().stream()
                                .allMatch(node -> node.report().announced()),
                Duration.ofSeconds(5));
        cluster.run(Duration.ofSeconds(1));
        assert cluster.log.state().featureLevel() == FeatureLevel.known();
        cluster.forget();
        return cluster;
    }

    private void start(NodeId id, FakeSwitch ovs) {
        incarnation++;
        NodeSettings settings = ClusterFixture.settings(id, incarnation)
                .withMembership(ClusterMembership.configured(ClusterFixture.controlAddresses()))
                .withRandomTag(TestStates.TAG)
                .withDisk(disks.getOrDefault(id, ""));

        int level = featureLevels.getOrDefault(id, settings.featureLevel());
        connect(new NodeDriver(customize.apply(settings).withFeatureLevel(level), ovs, log, now));
    }

    private void connect(NodeDriver driver) {
        NodeId id = driver.self;
        driver.gossip = (to, message) -> {
            if (!cut.contains(link(id, to))) {
                Optional.ofNullable(nodes.get(to))
                        .ifPresent(node -> node.deliver(new NodeEvent.GossipReceived(id, message)));
            }
        };
        nodes.put(id, driver);
    }

    private static String link(NodeId one, NodeId other) {
        return one.compareTo(other) < 0 ? one + "-" + other : other + "-" + one;
    }

    /** Starts the controllers again; switches and log stay. */
    void restartControllers(NodeId... ids) {
        for (NodeId id : ids) {
            start(id, node(id).ovs);
        }
    }

    NodeDriver node(NodeId id) {
        return Optional.ofNullable(nodes.get(id)).orElseThrow();
    }

    List<NodeDriver> nodes() {
        return new ArrayList<>(nodes.values());
    }

    MonotonicTime now() {
        return now;
    }

    void forget() {
        nodes.values().forEach(NodeDriver::forget);
    }

    void tick(Duration step) {
        now = now.plus(step);
        nodes.values().forEach(node -> node.step(now));
    }

    /** Advances the clock, and steps only the nodes that have an event or have reached their deadline. */
    void tickDueNodes(Duration step) {
        now = now.plus(step);
        nodes.values().forEach(node -> node.stepIfDue(now));
    }

    void run(Duration time) {
        MonotonicTime end = now.plus(time);
        while (!now.reached(end)) {
            tickDueNodes(TICK);
        }
    }

    /** Runs until the condition holds and returns how long that took; fails after the limit. */
    Duration until(BooleanSupplier condition, Duration limit) {
        MonotonicTime start = now;
        while (!condition.getAsBoolean()) {
            if (now.since(start).compareTo(limit) > 0) {
                throw new AssertionError("does not hold after %s: %s"
                        .formatted(
                                limit,
                                nodes.values().stream()
                                        .map(node -> node.self + " " + node.report())
                                        .toList()));
            }
            tickDueNodes(TICK);
        }
        return now.since(start);
    }

    /** Returns true if each of the nodes has verified a generation with this digest. */
    boolean verified(String digest, NodeId... ids) {
        for (NodeId id : ids) {
            boolean verified = node(id).report().pools().stream()
                    .anyMatch(pool -> pool.state() == InstallState.CONVERGED
                            && pool.installed().map(Object::toString).equals(Optional.of(digest)));
            if (!verified) {
                return false;
            }
        }
        return true;
    }

    /** Makes a member answer nobody, or everybody again. */
    void answers(int member, boolean yes) {
        nodes.values().forEach(node -> {
            if (yes) {
                node.answering.add(member);
            } else {
                node.answering.remove(member);
            }
        });
    }

    /** Makes a member take every connection and answer none, or answer again. */
    void silent(int member, boolean yes) {
        nodes.values().forEach(node -> {
            if (yes) {
                node.silent.add(member);
            } else {
                node.silent.remove(member);
            }
        });
    }

    /** Takes a member out in one generation. A drain has its slots tracked first. */
    void holdDown(String member) {
        log.operator(new Command.HoldMember("web", member, Health.DOWN, 600_000, ""));
    }

    void admin(String member, AdminState state) {
        log.operator(Command.setMemberAdmin("web", member, state));
    }

    long generation() {
        return log.state().generationNumber(ClusterFixture.WEB);
    }
}
