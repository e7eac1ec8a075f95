package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.net.Protocol;
import io.quorumlb.simulation.ClientConnection.Fate;
import io.quorumlb.simulation.Condition.OfCluster;
import io.quorumlb.simulation.SimPorts.Port;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides whether a client's packet may meet a ban or a faulty port; see {@link Invariant#TRAFFIC_AVOIDS_BAD_PATHS}. */
final class PathExcuses {
    /** The time in which the traffic must avoid a ban or a small MTU. */
    static final Duration REROUTE_MAX = Duration.ofSeconds(15);

    private static final Duration LOSS_REROUTE_MAX = Duration.ofSeconds(60);
    private static final int LOSS_PERCENT_AVOIDED = 4;

    private final World world;
    private final ClientConnection connection;

    PathExcuses(World world, ClientConnection connection) {
        this.world = world;
        this.connection = connection;
    }

    /** Returns the excuse for a packet that a ban or an MTU has stopped. */
    Optional<Excuse> find(Fate fate, boolean established) {
        if (fate instanceof Fate.TooLarge(Port from, Port to)) {
            return isNarrowServer(from) || isNarrowServer(to)
                    ? Optional.of(Excuse.NO_BETTER_PATH)
                    : unlessRerouted(REROUTE_MAX, world.ports::isSound);
        }
        // A rate limit would follow the VIP to any node.
        if (world.synLimits.isLimited(connection.host())
                && world.bans
                        .find(
                                connection.host(),
                                connection.socket().orElseThrow().peer())
                        .isEmpty()) {
            return Optional.of(Excuse.NO_BETTER_PATH);
        }
        // A connection keeps its source address, and so does a UDP flow from its first datagram on.
        if (established
                || (!connection.isTcp()
                        && !connection.hasSourceAddressOf(connection.path().getFirst()))) {
            return Optional.of(Excuse.BANNED);
        }
        if (!bansEveryNode(connection.host())) {
            return unlessRerouted(REROUTE_MAX, this::passesOtherBans);
        }
        return canAvoidMember()
                ? unlessRerouted(REROUTE_MAX, this::passesOtherBans)
                : Optional.of(Excuse.NO_BETTER_PATH);
    }

    /** Returns true if the latest packet has entered the cluster at a lossy port that it had to avoid by now. */
    boolean meetsAvoidableLoss() {
        return !connection.path().isEmpty()
                && world.ports.lossPercent(SimPorts.of(connection.path().getFirst().id)) >= LOSS_PERCENT_AVOIDED
                && unlessRerouted(LOSS_REROUTE_MAX, world.ports::isSound).isEmpty();
    }

    private Optional<Excuse> unlessRerouted(Duration limit, Predicate<SimNode> better) {
        if (world.forwarders().stream().noneMatch(node -> better.test(node) && canTakeOver(node))
                || world.timeline.holds(OfCluster.UNABLE)
                || world.latest().featureLevel() < FeatureLevel.known()) {
            return Optional.of(Excuse.NO_BETTER_PATH);
        }
        return Optional.of(Excuse.REROUTING).filter(_ -> hasChangedWithin(limit));
    }

    /** One fault need not be exchanged for another. */
    private boolean canTakeOver(SimNode node) {
        return world.faults.canServe(node)
                && !world.timeline.holds(Condition.OfNode.STALE.of(node))
                && world.ports.isSound(node)
                && passesOtherBans(node);
    }

    private boolean hasChangedWithin(Duration time) {
        return world.timeline.within(OfCluster.FAULT_CHANGES, time)
                || world.timeline.within(OfCluster.UNABLE, time)
                || world.timeline.commitsSince(world.now() - time.toNanos()).values().stream()
                        .anyMatch(state -> !inputs(state).equals(inputs(world.latest())));
    }

    /** Returns the parts of a state that determine which paths are checked, and which nodes can take over. */
    private List<?> inputs(ClusterState state) {
        return List.of(
                state.featureLevel(),
                state.nodes().maintenance().keySet(),
                state.nodes().members().keySet(),
                connection.pool(state).id(),
                connection.pool(state).forwarding(),
                eligibleHosts(state).toList());
    }

    private boolean passesOtherBans(SimNode node) {
        return !connection.hasSourceNat()
                || eligibleHosts(world.latest())
                        .allMatch(host -> world.bans.find(host, node.id).isEmpty() || bansEveryNode(host));
    }

    /**
     * Returns true if the pool's settings and its mass-failure guard let it spare the members that ban every node. Path checks
     * show nothing about UDP, so a pool with such a listener keeps them. Without probes, a rejection may be a stopped server's.
     */
    private boolean canAvoidMember() {
        ClusterState state = world.latest();
        Pool pool = connection.pool(state);
        List<Integer> eligible = eligibleHosts(state).toList();
        long banning = 0;
        long others = 0;
        for (Member member : state.model().presentMembersOf(pool.id())) {
            int host = SimTopology.host(member.key().ipv4().orElseThrow());
            if (host == connection.host() && state.heldHealth(member.id()).isPresent()) {
                return false;
            }
            if (bansEveryNode(host)) {
                banning += member.weight();
            } else if (eligible.contains(host)) {
                others += member.weight();
            }
        }
        boolean looksStopped = !pool.monitor().sendsProbes()
                && world.forwarders().stream()
                        .flatMap(node -> world.bans.find(connection.host(), node.id).stream())
                        .anyMatch(SimBans.Rule::rejects);
        return !pool.singlePrimary()
                && !looksStopped
                && state.model().listenersReaching(pool.id()).stream()
                        .allMatch(listener -> listener.traffic().transport().equals(Optional.of(Protocol.TCP)))
                && others > 0
                && state.generation(pool.id()).orElseThrow().cause() != GenerationCause.PANIC
                && banning * 100 <= pool.guards().massFailure() * (banning + others);
    }

    private boolean bansEveryNode(int host) {
        return world.bans.bansEveryNode(host);
    }

    private boolean isNarrowServer(Port port) {
        return port instanceof Port.OfHost && world.ports.mtu(port) < SimPorts.MTU;
    }

    private Stream<Integer> eligibleHosts(ClusterState state) {
        return state.generation(connection.pool(state).id()).stream()
                .flatMap(generation -> generation.eligible().stream())
                .map(member -> SimTopology.host(member.key().ipv4().orElseThrow()));
    }
}
