package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.simulation.ClientConnection.Fate;
import io.quorumlb.simulation.Condition.OfNode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Decides whether one connection may break. The risk to a packet ends once a later one has passed without any. */
final class BreakExcuses {
    /** A controller may ask its peers and probe both ends before it resets a connection. */
    private static final Duration REACTION = Duration.ofSeconds(3);

    /** A handover takes a UDP flow that is silent for longer for a new one. */
    private static final Duration UDP_LEARNING = Duration.ofSeconds(9);

    /** A source NAT flow's entry outlasts the idle timeout by at least this. That of a TCP connection outlasts a run. */
    private static final Duration ENTRY_MARGIN = Duration.ofSeconds(10);

    private final World world;
    private final Timeline timeline;
    private final ClientConnection connection;
    private final SimNode opener;
    private final long openedAt;
    private final boolean relays;
    private final boolean relaysRequests;
    /** True if it may have got its member from the table of a lone survivor. */
    private final boolean openedAlone;

    private final CommittedEnds ends;
    private final List<?> mapping;
    private Optional<ExpectedCopies> copies = Optional.empty();

    /** The entry of its client's affinity, which alone keeps a UDP flow on its member when the slot moves. */
    private Optional<ExpectedCopies> clientEntry = Optional.empty();

    private Optional<Excuse> risk = Optional.empty();
    private Optional<Excuse> firstRisk = Optional.empty();
    private long riskAt;
    private long deliveredAt;

    /**
     * Starts when the connection's first packet has reached a member.
     *
     * @param unambiguous true if no other node can have an entry for the client's port
     */
    BreakExcuses(World world, ClientConnection connection, boolean unambiguous) {
        this.world = world;
        this.connection = connection;
        timeline = world.timeline;
        // A node that cannot copy its connections may have no lease either.
        relays = connection.hasSourceNat() && !connection.pool(world.latest()).singlePrimary();
        relaysRequests = unambiguous && connection.isTcp();
        ends = new CommittedEnds(world, connection, oldestState(world, connection.translator()), !connection.isTcp());
        mapping = mapping(world.latest());
        opener = connection.translator();
        openedAt = world.now();
        openedAlone = !connection.hasSourceNat() && mayServeAlone(opener) && !connection.ownsSlot(world.latest());
        deliveredAt = world.now();
        if (connection.isTracked()) {
            expectCopies();
        } else if (!connection.isTcp()
                && connection.pool(world.latest()).affinityTimeout().isPresent()) {
            clientEntry = Optional.of(new ExpectedCopies(world, opener, false));
            world.faults.copies.add(clientEntry.get());
        }
    }

    /** Returns the time of the oldest state that a node's switch may have. */
    static long oldestState(World world, SimNode node) {
        return Math.max(
                world.timeline.last(OfNode.CURRENT.of(node)),
                world.timeline.start(OfNode.STALE.of(node), FaultRecorder.CATCH_UP)
                        - FaultRecorder.INSTALLATION.toNanos());
    }

    /** Returns the reason for which the connection may break now. */
    Optional<Excuse> find() {
        return ends.find()
                .or(() -> risk)
                .or(() -> copies.filter(ExpectedCopies::isLost).map(_ -> Excuse.NO_COPY));
    }

    /** Returns a reason that has applied at any time. */
    Optional<Excuse> findAny() {
        return find().or(() -> firstRisk);
    }

    /** Returns true if no fault has put the connection at risk. */
    boolean wasSafe() {
        return firstRisk.isEmpty() && copies.filter(ExpectedCopies::isLost).isEmpty();
    }

    /** The entry is copied from the end of the handshake on, by the node that has seen all of it. */
    void onHandshake() {
        if (copies.isPresent()
                && connection.isTcp()
                && connection.isAtNodeOfSyn()
                && !copies.get().isLost()) {
            expectCopies();
        }
    }

    /** Examines the path of the latest packet. */
    void onPacket(boolean request, Fate fate) {
        Optional<Excuse> found = connection.path().stream()
                .filter(node -> node.ovs.forwards())
                .flatMap(node -> riskAt(node, request).stream())
                .findFirst()
                .or(() -> Optional.of(Excuse.IDLE_TIMEOUT).filter(_ -> hasTimedOut()));
        if (found.isPresent()) {
            risk = found;
            riskAt = world.now();
            firstRisk = firstRisk.or(() -> found);
        }
        if (request && fate instanceof Fate.Delivered) {
            deliveredAt = world.now();
            risk = risk.filter(_ -> world.now() - riskAt < REACTION.toNanos());
            if (!connection.isTcp() && connection.isTracked()) {
                copies.ifPresentOrElse(
                        expected -> expected.expire(
                                connection.translator(),
                                connection.idleTimeout().dividedBy(2)),
                        this::expectCopies);
            }
        }
    }

    /** A node without the entry cannot know that the port is in use, and its new connection replaces all copies. */
    void onSourcePortTaken(SimNode node) {
        copies.filter(expected -> !expected.isAt(node) && !expected.canBeFetchedBy(node))
                .ifPresent(ExpectedCopies::lose);
    }

    void close() {
        copies.ifPresent(world.faults.copies::remove);
        clientEntry.ifPresent(world.faults.copies::remove);
    }

    private void expectCopies() {
        close();
        copies = Optional.of(new ExpectedCopies(world, connection.translator(), connection.hasSourceNat()));
        world.faults.copies.add(copies.get());
    }

    /** Outside source NAT a silence matters only after the slot has moved, and for TCP once that handover has ended. */
    private boolean hasTimedOut() {
        var silence = Duration.ofNanos(world.now() - deliveredAt);
        if (connection.hasSourceNat()) {
            return !connection.isTcp()
                    && silence.compareTo(connection.idleTimeout().plus(ENTRY_MARGIN)) > 0;
        }
        if (!connection.isTcp()) {
            return silence.compareTo(UDP_LEARNING) > 0
                    && (copies.isEmpty() || silence.compareTo(connection.idleTimeout()) > 0)
                    && !leadsToMember(world.latest())
                    && !connection.passesWithoutEntry(connection.translator())
                    && !isStillLearned();
        }
        return silence.compareTo(connection.idleTimeout()) > 0
                && timeline.commitsSince(deliveredAt).values().stream()
                        .anyMatch(state ->
                                !state.isInHandover(connection.pool(state).id()) && !leadsToMember(state));
    }

    /** A slot that has moved only just now still takes an unknown flow for an old one. */
    private boolean isStillLearned() {
        return copies.isEmpty()
                && leadsToMember(timeline.commitsSince(world.now() - UDP_LEARNING.toNanos())
                        .firstEntry()
                        .getValue())
                && !timeline.since(Condition.OfCluster.FAULT, deliveredAt);
    }

    /** Returns true if a node of a routed segment may use an emergency table, which it keeps until the leader's agrees. */
    private boolean mayServeAlone(SimNode node) {
        return world.topology.hasRacks()
                && timeline.within(Condition.OfCluster.NO_QUORUM, OutageExcuses.FAILOVER_MAX)
                && node.state()
                        .takeover()
                        .emergency()
                        .covers(connection.pool(world.latest()).id());
    }

    private Optional<Excuse> riskAt(SimNode node, boolean request) {
        if (request && openedAlone && !mayServeAlone(node) && !connection.passesWithoutEntry(node)) {
            return Optional.of(Excuse.EMERGENCY_TABLE);
        }
        // UDP has no first packet, so a flow from before the emergency looks new.
        if (request
                && !connection.isTcp()
                && !connection.hasSourceNat()
                && mayServeAlone(node)
                && !connection.passesWithoutEntry(node)) {
            return Optional.of(Excuse.EMERGENCY_TABLE);
        }
        if (timeline.within(OfNode.ALTERED.of(node), FaultRecorder.CATCH_UP)
                && timeline.since(OfNode.ALTERED.of(node), timeline.last(OfNode.CURRENT.of(node)))
                && node.ovs.hasAltered(connection.flows(request))) {
            return Optional.of(Excuse.ALTERED_FLOW);
        }
        if (hasMissedAChange(node) && dependsOnState(node, request)) {
            return Optional.of(Excuse.STALE_NODE);
        }
        if (request && copies.isEmpty() && ends.hasMovedSlotInRefill() && !connection.passesWithoutEntry(node)) {
            return Optional.of(Excuse.POOL_REFILLED);
        }
        if (request
                && copies.isEmpty()
                && clientEntry
                        .filter(entry -> !entry.isAt(node) && !entry.canBeFetchedBy(node))
                        .isPresent()
                && !leadsToMember(world.latest())) {
            return Optional.of(Excuse.NO_COPY);
        }
        boolean relayed = relays && (!request || relaysRequests);
        return copies.filter(expected -> !expected.isAt(node)
                        && !expected.canBeFetchedBy(node)
                        && !(relayed && expected.canBeRelayedBy(node, request))
                        && needsEntry(node, request))
                .map(_ -> Excuse.NO_COPY);
    }

    /** Without source NAT, a request needs it only in a slot that has moved, and a reply only from a shared port. */
    private boolean needsEntry(SimNode node, boolean request) {
        if (connection.hasSourceNat()) {
            return true;
        }
        return request
                ? !leadsToMember(world.latest()) || !connection.passesWithoutEntry(node)
                : world.settings.has(Trait.SECOND_VIP) || world.settings.has(Trait.SPARE_POOL);
    }

    /** Returns true if the node may lack a commit that concerns this connection, and may still get traffic. */
    private boolean hasMissedAChange(SimNode node) {
        if (!timeline.within(OfNode.STALE.of(node), FaultRecorder.CATCH_UP)) {
            return false;
        }
        long oldest = oldestState(world, node);
        if (openedAt < oldest && (connection.isTcp() || connection.hasSourceNat())) {
            // Every state that the node may have keeps the connection.
            return false;
        }
        Collection<ClusterState> states = timeline.commitsSince(oldest).values();
        return states.stream()
                        .anyMatch(state ->
                                OutageExcuses.forwardsDifferently(state, world.latest()) && !leadsToMember(state))
                && OutageExcuses.mayKeepTraffic(world, node);
    }

    /** A switch without a controller only relays new source NAT connections, and one that agrees on the slot needs no entry. */
    private boolean dependsOnState(SimNode node, boolean request) {
        boolean sameMapping = timeline.commitsSince(oldestState(world, node)).values().stream()
                .allMatch(state -> connection.pool(state).id()
                                == connection.pool(world.latest()).id()
                        && connection.pool(state).forwarding()
                                == connection.pool(world.latest()).forwarding());
        if (connection.hasSourceNat()) {
            return !node.equals(opener) && (!sameMapping || (request && node.acting()));
        }
        return request && (!sameMapping || !connection.passesWithoutEntry(node));
    }

    private boolean leadsToMember(ClusterState state) {
        if (!mapping(state).equals(mapping)) {
            return false;
        }
        if (!connection.hasSourceNat()) {
            return connection.ownsSlot(state);
        }
        PoolGeneration generation =
                state.generation(connection.pool(state).id()).orElseThrow();
        return connection.hasSourceAddressIn(state)
                && generation.members().stream()
                        .anyMatch(member -> member.key().equals(world.topology.key(connection.host()))
                                && generation.keepsConnections(member.id()));
    }

    /** Returns the settings that determine the connection's pool and, without source NAT, its slot. */
    private List<?> mapping(ClusterState state) {
        if (connection.listener(state).isEmpty()) {
            return List.of();
        }
        Pool pool = connection.pool(state);
        return connection.hasSourceNat()
                ? List.of(pool.id(), pool.forwarding())
                : List.of(
                        pool.id(),
                        pool.forwarding(),
                        state.empty(pool.id()),
                        state.generation(pool.id()).map(PoolGeneration::slots),
                        state.slotFunction(),
                        connection.listener(state).orElseThrow().hash(),
                        state.handovers().listeners());
    }
}
