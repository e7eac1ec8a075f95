package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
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
    final Scheduler scheduler = new Scheduler();
    final SimNetwork gossip;
    final SimNetwork logLinks;
    final SimPeerPorts peerPorts = new SimPeerPorts(this);
    /** Impairs only the calls between the controllers of source NAT, which also share the links of gossip. */
    final SimNetwork sourceNatLinks;

    final SourceNatChecks sourceNat = new SourceNatChecks(this);
    final MemberHosts hosts;
    final ArpOracle arp = new ArpOracle(this);
    final ReportingHosts weights;
    final LoadScenario loadScenario;
    final WebhookReceivers webhooks;
    final BugInjector mischief;
    final SimLog log;
    final InvariantChecker checks;
    final LoadMeasurement load = new LoadMeasurement(this);
    private final Transcript transcript;
    private final Deque<Stall> stalls = new ArrayDeque<>();
    private final SortedMap<String, Integer> logged = new TreeMap<>();
    private final SortedMap<NodeId, SimNode> nodes = new TreeMap<>();

    /** Decides whether a node's controller crashes before the next bundle of a split change. */
    Predicate<SimNode> crashesBetweenBundles = _ -> false;

    /** Runs just before a node's proposal reaches its Raft log. */
    BiConsumer<SimNode, Command> beforeProposal = (_, _) -> {};

    World(WorldSettings settings, PlantedBug planted, Transcript transcript) {
        var dice = new SeededRandom(settings.seed());
        this.settings = settings;
        this.topology = new SimTopology(settings);
        this.transcript = transcript;
        this.gossip = new SimNetwork(dice.fork("gossip"));
        this.logLinks = new SimNetwork(dice.fork("log links"));
        this.sourceNatLinks = new SimNetwork(dice.fork("source NAT links"));
        this.hosts = new MemberHosts(dice.fork("hosts"), settings.network().nodeHosts());
        this.weights = new ReportingHosts(this, new SeededRandom(settings.seed()).fork("reported weights"));
        this.loadScenario = new LoadScenario(this);
        this.mischief = new BugInjector(this, planted);
        this.webhooks = new WebhookReceivers(this, dice.fork("webhooks"));
        this.log = new SimLog(this, dice.fork("log"));
        this.checks = new InvariantChecker(this);
        for (NodeId id : SimTopology.nodes(settings.nodes())) {
            int level = settings.upgrading() ? FeatureLevel.known() - 1 : FeatureLevel.known();
            nodes.put(id, new SimNode(this, id, level, dice.fork("node " + id)));
        }
        new StatusChecks(this).watch();
        if (settings.network().ownedVip()) {
            checks.vips.watch();
        }
        // The other kinds of run rely on undisturbed nodes that can take over traffic.
        if (settings.kind() == WorldSettings.Kind.ANYTHING) {
            SimBird.planSessionLosses(this, dice.fork("BGP sessions"));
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
        transcript.add(now(), node.id.value(), what);
    }

    void note(Supplier<String> what) {
        transcript.add(now(), "", what);
    }

    /** Counts an occurrence for {@link #logged}. */
    void count(String name) {
        logged.merge(name, 1, Integer::sum);
    }

    void noteEvents(SimNode node, List<NodeEvent> events) {
        transcript.events(now(), node, events);
    }

    void noteEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.LogEvent event) {
            count(event.code());
        }
        load.count(node, effect);
        transcript.effect(now(), node, effect);
    }
}
