package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.simulation.ClientConnection.Fate;
import io.quorumlb.simulation.Condition.OfCluster;
import io.quorumlb.simulation.Condition.OfHost;
import io.quorumlb.simulation.Condition.OfNode;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a client's packet may go without a response; see {@link Invariant#BEST_NODE_SERVES}. */
final class OutageExcuses {
    static final Duration FAILOVER_MAX = Duration.ofSeconds(10);

    private final World world;
    private final Timeline timeline;
    private final ClientConnection connection;

    OutageExcuses(World world, ClientConnection connection) {
        this.world = world;
        this.connection = connection;
        timeline = world.timeline;
    }

    /**
     * Returns the excuse for the latest packet.
     *
     * @param established true if the connection is bound to its member
     */
    Optional<Excuse> find(Fate fate, boolean established) {
        if (fate instanceof Fate.Banned || fate instanceof Fate.TooLarge) {
            return new PathExcuses(world, connection).find(fate, established);
        }
        if (fate instanceof Fate.NoResponse && mayReachDeadServer(established)) {
            return Optional.of(Excuse.SERVER_DOWN);
        }
        if (!established && connection.hasSourceNat() && !connection.hasSourceAddressOfItsNode()) {
            return Optional.of(Excuse.CUT_BY_OPERATOR);
        }
        if (recentStates().anyMatch(state -> isEmpty(state, established))) {
            return Optional.of(Excuse.POOL_EMPTY);
        }
        if (world.nodes().stream().noneMatch(node -> mayInterrupt(node, established) && mayKeepTraffic(world, node))) {
            return Optional.empty();
        }
        return Optional.of(timeline.holds(OfCluster.UNABLE) ? Excuse.NO_ABLE_NODE : Excuse.FAILOVER);
    }

    /** Returns true if a fault of the node can stop the latest packet. */
    private boolean mayInterrupt(SimNode node, boolean established) {
        if (connection.path().isEmpty()) {
            return timeline.within(OfNode.TROUBLED.of(node), FAILOVER_MAX);
        }
        boolean stale = timeline.within(OfNode.STALE.of(node), FaultRecorder.CATCH_UP);
        boolean leased = connection.pool(world.latest()).singlePrimary();
        if (!connection.path().contains(node) && (established || !stale || !connection.sentSynThrough(node))) {
            return leased && stale && timeline.within(OfCluster.UNABLE, FaultRecorder.CATCH_UP);
        }
        return timeline.since(
                        OfNode.DISCONNECTED.of(node),
                        BreakExcuses.oldestState(world, node) - FaultRecorder.INSTALLATION.toNanos())
                || (timeline.within(OfNode.TROUBLED.of(node), FAILOVER_MAX) && node.ovs.isFilling())
                || ((connection.socket().isEmpty() || !connection.isTcp()) && node.ovs.losesReports())
                || startedEmptyWithoutQuorum(node)
                || !world.lan.reachesClients(node.id)
                || connection
                        .socket()
                        .filter(socket -> !world.reaches(node, socket.host()))
                        .isPresent()
                || (stale
                        && (leased
                                || timeline.commitsSince(BreakExcuses.oldestState(world, node)).values().stream()
                                        .anyMatch(state -> forwardsDifferently(state, world.latest()))));
    }

    /** A controller installs nothing before it has caught up with the Raft log. */
    private boolean startedEmptyWithoutQuorum(SimNode node) {
        return timeline.holds(OfCluster.NO_QUORUM)
                && timeline.since(
                        OfNode.SWITCH_STOPPED.of(node), timeline.start(OfCluster.NO_QUORUM, FaultRecorder.CATCH_UP))
                && !node.state().log().caughtUp();
    }

    /** Returns true unless a better node has had the time to take over. A stale node is worse only from its first missed change on. */
    static boolean mayKeepTraffic(World world, SimNode node) {
        if (isFailingOver(world.timeline, FAILOVER_MAX)) {
            return true;
        }
        ClusterState installed = world.timeline
                .commitsSince(world.timeline.start(OfNode.STALE.of(node), FaultRecorder.CATCH_UP))
                .firstEntry()
                .getValue();
        ClusterState due = world.timeline
                .commitsSince(world.now() - FAILOVER_MAX.toNanos())
                .firstEntry()
                .getValue();
        return world.timeline.holds(OfNode.STALE.of(node))
                && node.acting()
                && node.ovs.forwards()
                && !forwardsDifferently(installed, due)
                && forwardsDifferently(installed, world.latest());
    }

    static boolean forwardsDifferently(ClusterState one, ClusterState other) {
        return one.revision() != other.revision()
                || !one.history().equals(other.history())
                || !one.handovers().equals(other.handovers())
                || one.slotFunction() != other.slotFunction()
                || !one.vipOwners().equals(other.vipOwners());
    }

    private static boolean isFailingOver(Timeline timeline, Duration time) {
        return timeline.within(OfCluster.FAULT_CHANGES, time) || timeline.within(OfCluster.UNABLE, time);
    }

    private Stream<ClusterState> recentStates() {
        return timeline.commitsSince(world.now() - FaultRecorder.INSTALLATION.toNanos()).values().stream();
    }

    /** Only the withdrawal of its VIP interrupts an established connection. */
    private boolean isEmpty(ClusterState state, boolean established) {
        return connection.listener(state).isEmpty()
                || (state.empty(connection.pool(state).id()) && !established)
                || connection.isWithdrawn(state);
    }

    private boolean mayReachDeadServer(boolean established) {
        int host = connection.host();
        if (recentStates().anyMatch(this::ignoresHealth)) {
            return true;
        }
        Duration verdict = world.settings.checkTime().plus(FaultRecorder.INSTALLATION);
        if (timeline.holds(OfHost.SERVING.of(host))) {
            // The node is at fault. Its rank counts only the eligible members.
            return timeline.commitsSince(world.now() - FAILOVER_MAX.toNanos()).values().stream()
                    .anyMatch(state -> !isEligible(state));
        }
        Pool pool = connection.pool(world.latest());
        boolean pinned = pool.singlePrimary()
                || !connection.isTcp()
                || pool.affinityTimeout().isPresent();
        return (established && connection.isTcp())
                || (pinned && SharedOutage.mayDelayConfirmation(world, host))
                || timeline.within(OfHost.SERVING.of(host), verdict)
                || timeline.within(OfCluster.FEW_OBSERVERS, FAILOVER_MAX.plus(verdict))
                || isFailingOver(timeline, FAILOVER_MAX.plus(verdict));
    }

    private boolean isEligible(ClusterState state) {
        return state.generation(connection.pool(state).id()).orElseThrow().eligible().stream()
                .anyMatch(member -> member.key().equals(world.topology.key(connection.host())));
    }

    /** Returns true if the operator's settings send clients to the member whatever its health. */
    private boolean ignoresHealth(ClusterState state) {
        // While a handover learns the UDP flows, new ones still go to the listener's previous pool.
        Optional<Pool> previous = connection
                .listener(state)
                .filter(_ -> !connection.isTcp())
                .flatMap(listener -> state.handovers().listeners().find(listener.id()))
                .flatMap(change -> state.model().pools().find(change.previous().pool()))
                .filter(pool -> !state.empty(pool.id()));
        return Stream.concat(Stream.of(connection.pool(state)), previous.stream())
                .anyMatch(pool -> ignoresHealth(state, pool));
    }

    private boolean ignoresHealth(ClusterState state, Pool pool) {
        return !pool.monitor().sendsProbes()
                || pool.monitorUntried()
                || state.empty(pool.id())
                || state.generation(pool.id()).orElseThrow().cause() == GenerationCause.PANIC
                || state.model().presentMembersOf(pool.id()).stream()
                        .anyMatch(member -> member.key().equals(world.topology.key(connection.host()))
                                && state.heldHealth(member.id()).equals(Optional.of(Health.UP)));
    }
}
