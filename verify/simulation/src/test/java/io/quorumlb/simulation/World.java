package io.quorumlb.simulation;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** All parts of one run: nodes, network, Raft log, hosts, operators, faults and checks. */
final class World {
    private static final Duration STALLS_COUNT_FOR = Duration.ofSeconds(10);

    private record Stall(NodeId node, long endedAt, long nanos) {}

    final WorldSettings settings;
    final Coverage coverage = new Coverage();
    final SimTopology topology;
    final SimDns dns = new SimDns();
    final SimLan lan = new SimLan(this);
    final SimRacks racks = new SimRacks(this);
    final Scheduler scheduler = new Scheduler();
    final Timeline timeline = new Timeline(scheduler);
    final FaultRecorder faults = new FaultRecorder(this);
    final Operators operators = new Operators(this);
    final SimNetwork gossip;
    final SimNetwork logLinks;
    final SimPeerPorts peerPorts = new SimPeerPorts(this);
    /** Impairs only the calls between the controllers of source NAT, which also share the links of gossip. */
    final SimNetwork sourceNatLinks;

    final SourceNatChecks sourceNat = new SourceNatChecks(this);
    final MemberHosts hosts;
    final SimPorts ports;
    final SimBans bans = new SimBans(this);
    final SimSynLimits synLimits = new SimSynLimits(this);
    final SimNodeLoad nodeLoad;
    final ArpOracle arp = new ArpOracle(this);
    final ReportingHosts weights;

    final WebhookReceivers webhooks;
    final BugInjector mischief;
    final SimLog log;
    final InvariantChecker checks;
    final LoadMeasurement load = new LoadMeasurement(this);
    final StatusChecks status = new StatusChecks(this);
    private final Transcript transcript;
    private final Deque<Stall> stalls = new ArrayDeque<>();
    private final SortedMap<String, Integer> logged = new TreeMap<>();
    private final SortedMap<NodeId, SimNode> nodes = new TreeMap<>();

    private final List<Runnable> commitListeners = new ArrayList<>();
    private Optional<ApiClients> api = Optional.empty();
    private long origin;

    /** True from the start of a node's removal until it has joined again. */
    boolean changesMembership;

    /** Decides whether a node's controller crashes before the next bundle of a split change. */
    Predicate<SimNode> crashesBetweenBundles = _ -> false;

    /** Runs just before a node's proposal reaches its Raft log. */
    BiConsumer<SimNode, Command> beforeProposal = (_, _) -> {};

    World(WorldSettings settings, PlantedBug planted, Transcript transcript) {
        var dice = new SeededRandom(settings.seed());
        this.settings = settings;
        this.topology = new SimTopology(settings);
        this.transcript = transcript;
        this.ports = new SimPorts(this, dice.fork("ports"));
        this.nodeLoad = new SimNodeLoad(this, dice.fork("node load"));
        this.gossip = new SimNetwork(dice.fork("gossip"), ports::losesSegment);
        this.logLinks = new SimNetwork(dice.fork("log links"), ports::losesSegment);
        this.sourceNatLinks = new SimNetwork(dice.fork("source NAT links"), (_, _) -> false);
        this.hosts = new MemberHosts(dice.fork("hosts"), settings.network().nodeHosts());
        this.weights = new ReportingHosts(this, new SeededRandom(settings.seed()).fork("reported weights"));

        this.mischief = new BugInjector(this, planted);
        this.webhooks = new WebhookReceivers(this, dice.fork("webhooks"));
        this.log = new SimLog(this, dice.fork("log"));
        this.checks = new InvariantChecker(this);
        for (NodeId id : SimTopology.nodes(settings.nodes())) {
            int level = settings.has(Trait.OLD_NODES) ? FeatureLevel.known() - 1 : FeatureLevel.known();
            nodes.put(id, new SimNode(this, id, level, dice.fork("node " + id)));
        }
        status.watch();
        if (settings.network().ownedVip()) {
            checks.vips.watch();
        }
    }

    List<SimNode> nodes() {
        return Collections.unmodifiableList(new ArrayList<>(nodes.values()));
    }

    /** Returns the nodes that have a switch. */
    List<SimNode> forwarders() {
        return nodes().subList(0, settings.forwarders());
    }

    List<SimNode> voters() {
        return SimTopology.nodes(settings.voters()).stream().map(this::node).toList();
    }

    /** Returns the node with an ID; empty for one that was added and never started. */
    Optional<SimNode> find(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    SimNode node(NodeId id) {
        SimNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("no node " + id);
        }
        return node;
    }

    Optional<SimNode> leader() {
        return nodes().stream()
                .filter(node -> node.acting() && node.state().leadership() instanceof Leadership.Leading)
                .findFirst();
    }

    /** Returns the latest committed state. */
    ClusterState latest() {
        return checks.canon.latest();
    }

    Pool pool(String name) {
        return latest().model().pool(name).orElseThrow();
    }

    /** Returns true if packets pass between a node and a member's host. */
    boolean reaches(SimNode node, int host) {
        return lan.isAttached(node.id, topology.segmentOf(host))
                && (!topology.isRouted(host) || lan.reachesRouter(node.id))
                && hosts.responds(node.id, host, settings.monitor());
    }

    ApiClients api() {
        api = api.or(() -> Optional.of(new ApiClients(this)));
        return api.orElseThrow();
    }

    /** Runs an action whenever an entry is applied for the first time. It must not start or stop a node. */
    void onCommit(Runnable action) {
        commitListeners.add(action);
    }

    void committed() {
        commitListeners.forEach(Runnable::run);
    }

    /** Begins a step such as {@code switch-dead n1} now. */
    RunningStep begin(String step) {
        return RunningStep.begin(this, PlanStep.parse("0 " + step, settings));
    }

    /** Makes the transcript and the messages count their times from now on, as the plan does. */
    void startPlan() {
        origin = now();
    }

    long millis(long time) {
        return (time - origin) / 1_000_000;
    }

    void every(Duration period, Runnable action) {
        scheduler.after(period, () -> {
            action.run();
            every(period, action);
        });
    }

    /** Runs until no obstacle is left, and throws a violation with the last one if that takes too long. */
    void await(Invariant invariant, Duration limit, Supplier<Optional<String>> obstacle) {
        long end = now() + limit.toNanos();
        for (Optional<String> left = obstacle.get(); left.isPresent(); left = obstacle.get()) {
            if (now() > end) {
                throw new InvariantViolation(invariant, "after %d ms: %s".formatted(limit.toMillis(), left.get()));
            }
            run(Duration.ofMillis(200));
        }
    }

    int majority() {
        return settings.voters() / 2 + 1;
    }

    long now() {
        return scheduler.nowNanos();
    }

    /** Runs all events up to the time. */
    void runUntil(long end) {
        while (scheduler.next(end)) {
            // Each event checks what it touches.
        }
    }

    void run(Duration time) {
        runUntil(now() + time.toNanos());
    }

    void thawed(NodeId node, long nanos) {
        stalls.addLast(new Stall(node, now(), nanos));
    }

    /** Returns the longest recent pause of either of two nodes. Messages waited that long in its inbox. */
    Duration recentStall(NodeId one, NodeId other) {
        long since = now() - STALLS_COUNT_FOR.toNanos();
        return Duration.ofNanos(stalls.stream()
                .filter(stall -> stall.endedAt >= since && (stall.node.equals(one) || stall.node.equals(other)))
                .mapToLong(Stall::nanos)
                .max()
                .orElse(0));
    }

    /** Returns true if some node could commit now: it acts and exchanges log messages with enough others that act. */
    boolean majorityCanTalk() {
        List<SimNode> voters = voters();
        return voters.stream()
                .filter(SimNode::acting)
                .anyMatch(leader -> voters.stream()
                                .filter(SimNode::acting)
                                .filter(other -> other == leader
                                        || (!logLinks.cut(leader.id, other.id) && !logLinks.cut(other.id, leader.id)))
                                .count()
                        >= majority());
    }

    /** Returns how often each kind of event was told to operators. */
    SortedMap<String, Integer> logged() {
        return Collections.unmodifiableSortedMap(logged);
    }

    void note(SimNode node, Supplier<String> what) {
        transcript.add(now() - origin, node.id.value(), what);
    }

    void note(Supplier<String> what) {
        transcript.add(now() - origin, "", what);
    }

    /** Counts an occurrence for {@link #logged}. */
    void count(String name) {
        logged.merge(name, 1, Integer::sum);
    }

    void noteEvents(SimNode node, List<NodeEvent> events) {
        transcript.events(now() - origin, node, events);
    }

    void noteEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.LogEvent event) {
            count(event.code());
        }
        load.count(node, effect);
        transcript.effect(now() - origin, node, effect);
    }
}
