package io.quorumlb.node.core.ranking;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Distinguishes a dead controller from a dead node. When a node's gossip stops, this node probes that node's datapath.
 * A response shows that its switch forwards, whatever the state of its controller.
 *
 * <p>On a shared link the host responds even if its switch is dead, and on any link the kernel datapath keeps forwarding
 * with its cached flows. In a segment that is shared or has owned VIPs, the probe is therefore an echo request that only
 * a running ovs-vswitchd with flows can answer. Elsewhere it is a TCP connection to the node's local address.
 */
public final class PeerPathProbe {
    /** A node that is not found dead counts as silent after this time, whatever the failover time. */
    private static final Duration SILENT = GossipState.PERIOD.plusMillis(100);

    /** The further silence that a busy host explains. */
    private static final Duration BUSY = Duration.ofMillis(200);

    /** A spoke needs the result only for its status and its copies. The hubs' probes decide about a failover. */
    private static final Duration SPOKE_WINDOW = Duration.ofSeconds(3);

    private PeerPathProbe() {}

    /** The source and target of a probe. */
    private record ProbePath(IpAddress source, NeighbourKey target) {}

    public static void onProbeResult(StepContext step, NodeId node, boolean responded) {
        Optional.ofNullable(step.gateways().paths().get(node))
                .ifPresent(pathState -> put(step, node, pathState.withResult(responded, step.now)));
    }

    public static void tick(StepContext step) {
        Hubs hubs = Hubs.of(step);
        for (NodeId node : step.settings().nodes()) {
            if (node.equals(step.settings().self())) {
                continue;
            }
            if (overdue(step, hubs, node).isNegative()) {
                forget(step, node);
            } else {
                probe(step, node);
            }
        }
    }

    /** Reports the time at which each peer is probed next. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        Hubs hubs = Hubs.of(step);
        for (NodeId node : step.settings().nodes()) {
            PeerPathState pathState = step.gateways().paths().get(node);
            if (pathState != null) {
                timer.accept(pathState.nextProbe());
            } else if (!node.equals(step.settings().self())) {
                timer.accept(step.now.plus(overdue(step, hubs, node).negated()));
            }
        }
    }

    /** Returns true if the heartbeat of a silent node has arrived. */
    public static boolean hasRecovered(StepContext step) {
        return !step.gateways().paths().isEmpty()
                && step.gateways().paths().keySet().stream()
                        .anyMatch(node -> step.settings().nodes().contains(node)
                                && overdue(step, Hubs.of(step), node).isNegative());
    }

    /** Returns the time since the node's switch should be probed; negative before that. */
    private static Duration overdue(StepContext step, Hubs hubs, NodeId node) {
        Duration silence = silence(step, node);
        Duration expected = Optional.ofNullable(step.gossip().peers().get(node))
                .filter(held -> held.silence(step.now).equals(Optional.of(silence)))
                .map(PeerRecord::expectedSilence)
                .orElse(GossipState.PERIOD);
        return silence.minus(expected).minus(TrafficTimers.of(step).overdue()).minus(hubs.relayDelay(node));
    }

    /**
     * Returns the time since the node's last heartbeat, direct or relayed, capped at the time since this node started
     * or resumed.
     */
    public static Duration silence(StepContext step, NodeId node) {
        Duration observedFor = step.now.since(step.gateways().observingSince());
        return Optional.ofNullable(step.gossip().peers().get(node))
                .flatMap(held -> held.silence(step.now))
                .filter(age -> age.compareTo(observedFor) < 0)
                .orElse(observedFor);
    }

    /** Returns true if the node has been silent for longer than a busy host explains. */
    public static boolean staysSilent(StepContext step, NodeId node) {
        return isSilentFor(step, node, SILENT.plus(BUSY));
    }

    /** Returns true if the node has missed a periodic heartbeat, or a later one and this node's probes. */
    public static boolean silent(StepContext step, NodeId node) {
        return isSilentFor(step, node, SILENT);
    }

    private static boolean isSilentFor(StepContext step, NodeId node, Duration time) {
        PeerPathState pathState = step.gateways().paths().get(node);
        return pathState != null
                && (pathState.result() == PeerPathState.Result.DEAD
                        || silence(step, node).compareTo(time.plus(Hubs.of(step).relayDelay(node))) >= 0);
    }

    /**
     * Returns the combined result of all nodes' probes. A response to any node outweighs a timeout here. A timeout
     * counts if a majority of the voters agrees, or all that this node hears.
     */
    public static PeerPathState.Result finding(StepContext step, NodeId node) {
        if (peerReports(step).anyMatch(report -> report.responding().contains(node))) {
            return PeerPathState.Result.ANSWERS;
        }
        PeerPathState.Result own = Optional.ofNullable(step.gateways().paths().get(node))
                .map(PeerPathState::result)
                .orElse(PeerPathState.Result.UNDECIDED);
        if (own != PeerPathState.Result.DEAD || !step.log().cluster().supports(Feature.FAILOVER_TIME)) {
            return own;
        }
        long heard = step.settings().voters().stream()
                .filter(voter -> !silent(step, voter))
                .count();
        return votes(step, node, _ -> true) >= Math.min(heard, step.settings().majority())
                ? own
                : PeerPathState.Result.UNDECIDED;
    }

    /** Returns true if the node is silent, and its datapath is {@linkplain #finding found} dead. */
    public static boolean isDead(StepContext step, NodeId node) {
        return silent(step, node) && finding(step, node) == PeerPathState.Result.DEAD;
    }

    /** Returns true if a majority of the voters has found that, and hears this node. They can then commit the failover. */
    public static boolean isDeadByMajority(StepContext step, NodeId node) {
        return isDead(step, node)
                && votes(
                                step,
                                node,
                                voter -> hasHeardThisNode(
                                        step, voter, suspectedSince(step, node).orElseThrow()))
                        >= step.settings().majority();
    }

    /** A follower's heartbeat lists no spokes. */
    private static boolean hasHeardThisNode(StepContext step, NodeId voter, MonotonicTime since) {
        NodeId self = step.settings().self();
        return Optional.ofNullable(step.gossip().peers().get(voter))
                        .flatMap(PeerRecord::covering)
                        .flatMap(received -> Optional.ofNullable(
                                        received.heartbeat().peers().get(self))
                                .map(age -> step.now.reached(since.plus(age)
                                        .plus(received.age(step.now).minus(received.queued())))))
                        .orElse(Hubs.of(step).isSpoke())
                && gatewayReport(step, voter)
                        .filter(report -> report.unresponsive().contains(self))
                        .isEmpty();
    }

    /** Counts the voters that have found a node dead, as this node has. */
    private static long votes(StepContext step, NodeId node, Predicate<NodeId> counts) {
        return step.settings().voters().stream()
                .filter(voter -> voter.equals(step.settings().self())
                        || (gatewayReport(step, voter)
                                        .filter(report -> report.unresponsive().contains(node))
                                        .isPresent()
                                && counts.test(voter)))
                .count();
    }

    /** Returns the time since which a node is probed; empty if it responds, or has missed only one probe. */
    public static Optional<MonotonicTime> suspectedSince(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gateways().paths().get(node))
                .filter(probes -> probes.result() == PeerPathState.Result.DEAD
                        || (probes.result() == PeerPathState.Result.UNDECIDED && probes.probesSent() > 1))
                .map(_ -> step.now.plus(overdue(step, Hubs.of(step), node).negated()));
    }

    static Stream<GatewayReport> peerReports(StepContext step) {
        return step.settings().forwarders().stream().flatMap(other -> gatewayReport(step, other).stream());
    }

    private static Optional<GatewayReport> gatewayReport(StepContext step, NodeId peer) {
        return Optional.ofNullable(step.gossip().peers().get(peer))
                .filter(_ -> !silent(step, peer))
                .flatMap(PeerRecord::report)
                .map(NodeReport::gateways);
    }

    /** Returns the probed nodes whose datapath responds to this node. A spoke reports none: its old result would delay a failover. */
    public static SortedSet<NodeId> answering(NodeState state) {
        return withResult(state, PeerPathState.Result.ANSWERS);
    }

    /** Returns the probed nodes whose datapath does not respond to this node. */
    public static SortedSet<NodeId> unresponsive(NodeState state) {
        return withResult(state, PeerPathState.Result.DEAD);
    }

    private static SortedSet<NodeId> withResult(NodeState state, PeerPathState.Result result) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        if (Hubs.of(state.settings()).isSpoke()) {
            return nodes;
        }
        for (var probed : List.of(state.gateways().paths(), state.gateways().suspects())) {
            probed.forEach((node, pathState) -> {
                if (pathState.reportedResult() == result) {
                    nodes.add(node);
                }
            });
        }
        return nodes;
    }

    /** Returns this node's local addresses by segment name. */
    public static SortedMap<String, IpAddress> localAddresses(NodeSettings settings, Optional<NetworkView> network) {
        SortedMap<String, IpAddress> addresses = new TreeMap<>();
        settings.segments()
                .forEach((segment, attachment) -> network.map(
                                view -> view.interfaces().get(attachment.interfaceName()))
                        .ifPresent(own -> addresses.put(segment, own.primary())));
        return addresses;
    }

    /** A node that misses the heartbeats too adopts a peer's result. A witness has no other, because it cannot probe. */
    private static void probe(StepContext step, NodeId node) {
        PeerPathState pathState = step.gateways()
                .paths()
                .getOrDefault(node, PeerPathState.first(step.now))
                .withAdopted(peerReports(step)
                        .anyMatch(report -> report.unresponsive().contains(node)));
        if (step.now.reached(pathState.nextProbe())) {
            List<NodeEffect.ProbePeerPath> echoes = echoProbes(step, node);
            pathState = send(
                    step,
                    echoes.isEmpty() ? tcpProbes(step, node, pathState) : echoes,
                    pathState,
                    Hubs.of(step).isSpoke()
                            ? SPOKE_WINDOW
                            : TrafficTimers.of(step).deadWindow());
        }
        put(step, node, pathState);
    }

    /** Sends one of the probes. They take turns, so that one broken link is not mistaken for a dead node. */
    static PeerPathState send(
            StepContext step, List<NodeEffect.ProbePeerPath> probes, PeerPathState pathState, Duration window) {
        if (probes.isEmpty()) {
            return pathState;
        }
        step.emit(probes.get(Math.floorMod(pathState.probesSent(), probes.size()))
                .withTimeout(pathState.timeout(window)));
        return pathState.probeSent(step.now, window);
    }

    /** Returns one probe for each segment in which the node's switch responds to echo requests for its own gateway. */
    static List<NodeEffect.ProbePeerPath> echoProbes(StepContext step, NodeId node) {
        Model model = step.log().cluster().model();
        List<NodeEffect.ProbePeerPath> probes = new ArrayList<>();
        step.log()
                .cluster()
                .nodeLinks()
                .getOrDefault(node, new TreeMap<>())
                .forEach((name, link) -> model.segment(name)
                        .filter(segment -> link.shared()
                                || segment.routed()
                                || model.ownedVips().containsValue(segment))
                        .flatMap(segment -> echoProbe(step, node, segment, link.mac()))
                        .ifPresent(probes::add));
        return probes;
    }

    /** In a routed segment, a node that gets the request in place of its target relays it. */
    private static Optional<NodeEffect.ProbePeerPath> echoProbe(
            StepContext step, NodeId node, Segment segment, MacAddress mac) {
        Attachment link = step.settings().segments().get(segment.name());
        if (link == null) {
            return Optional.empty();
        }
        String name = link.interfaceName();
        return segment.gateways(node).stream()
                .flatMap(gateway -> NeighbourResolution.request(step, new NeighbourKey(name, gateway)).stream())
                .findFirst()
                .flatMap(route -> (segment.routed()
                                ? NeighbourResolution.nextHopMac(
                                        step, route.target().family())
                                : Optional.of(mac))
                        .map(hop -> new NodeEffect.ProbePeerPath(
                                node,
                                route.source(),
                                route.target(),
                                Optional.of(new NodeEffect.ProbePeerPath.Echo(name, route.mac(), hop)),
                                Duration.ZERO)));
    }

    private static List<NodeEffect.ProbePeerPath> tcpProbes(StepContext step, NodeId node, PeerPathState pathState) {
        List<ProbePath> paths = probePaths(step, node);
        if (pathState.probesSent() == 0 && !paths.isEmpty()) {
            refreshMacs(step, paths);
        }
        return paths.stream()
                .map(path -> new NodeEffect.ProbePeerPath(
                        node, path.source(), path.target().address(), Optional.empty(), Duration.ZERO))
                .toList();
    }

    /**
     * The kernel may have cached the peer's MAC address from before its switch took over the interface, and would need
     * seconds to notice. The ARP or ND response corrects it.
     */
    private static void refreshMacs(StepContext step, List<ProbePath> paths) {
        step.emit(new NodeEffect.ResolveNeighbours(paths.stream()
                .flatMap(path -> NeighbourResolution.request(step, path.target()).stream())
                .toList()));
    }

    private static List<ProbePath> probePaths(StepContext step, NodeId node) {
        SortedMap<String, IpAddress> own =
                localAddresses(step.settings(), step.network().view());
        List<ProbePath> paths = new ArrayList<>();
        Optional.ofNullable(step.gossip().peers().get(node))
                .flatMap(PeerRecord::report)
                .ifPresent(report -> report.gateways().addresses().forEach((segment, target) -> {
                    IpAddress source = own.get(segment);
                    Attachment attachment = step.settings().segments().get(segment);
                    // The host on a shared link responds whatever the state of its switch.
                    boolean shared = Optional.ofNullable(
                                    report.gateways().links().get(segment))
                            .filter(NodeLink::shared)
                            .isPresent();
                    if (source != null && attachment != null && !shared) {
                        paths.add(new ProbePath(source, new NeighbourKey(attachment.interfaceName(), target)));
                    }
                }));
        return paths;
    }

    private static void forget(StepContext step, NodeId node) {
        PeerPathState pathState = step.gateways().paths().get(node);
        if (pathState != null) {
            SortedMap<NodeId, PeerPathState> paths =
                    new TreeMap<>(step.gateways().paths());
            paths.remove(node);
            step.setPeerPaths(paths);
            onChanged(step, pathState, PeerPathState.first(step.now));
        }
    }

    private static void put(StepContext step, NodeId node, PeerPathState pathState) {
        if (pathState.equals(step.gateways().paths().get(node))) {
            return;
        }
        SortedMap<NodeId, PeerPathState> paths = new TreeMap<>(step.gateways().paths());
        PeerPathState before = paths.put(node, pathState);
        step.setPeerPaths(paths);
        onChanged(step, before == null ? PeerPathState.first(step.now) : before, pathState);
    }

    /** A datapath that dies or returns is a change. A response shows only that a heartbeat is late. */
    private static void onChanged(StepContext step, PeerPathState before, PeerPathState after) {
        step.markDirtyIf(
                (before.result() == PeerPathState.Result.DEAD) != (after.result() == PeerPathState.Result.DEAD));
        if (before.reportedResult() != after.reportedResult()) {
            step.markReportChanged();
        }
    }
}
