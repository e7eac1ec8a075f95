package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.RST;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.simulated.ovs.Verdict;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The source NAT part of a {@link ConnectionScript}, from its handshake on: two TCP ends that respond to probes and
 * accept exact resets, and the checks of its copies.
 */
final class SourceNatConnection {
    /** Below the half second after which a connection is copied, by more than any clock's drift. */
    private static final Duration SHORT = Duration.ofMillis(450);

    /** The installation, two probes, and the period of the checks. */
    static final Duration RESET_MAX = Duration.ofSeconds(3);

    /** The time in which the other nodes take over the addresses of a stopped switch. */
    private static final Duration FAILOVER = Duration.ofSeconds(5);

    private final World world;

    private final ConnectionScript script;
    private final ClientConnection connection;
    private final Tuple request;
    private final Tuple reply;
    private final SimNode opener;
    private final int member;
    private final boolean unambiguous;
    private long handshakeAt;

    private boolean hasMoved;

    private boolean probed;
    private boolean clientReset;
    private boolean memberReset;
    private boolean closed;
    private OptionalLong endedAt = OptionalLong.empty();

    /**
     * Starts when the client receives its first reply.
     *
     * @param unambiguous true if no other node can have an entry for the client's port
     */
    SourceNatConnection(World world, ConnectionScript script, ClientConnection connection, boolean unambiguous) {

        this.world = world;

        this.script = script;
        this.connection = connection;
        this.unambiguous = unambiguous;
        request = connection.requestTuple();
        reply = connection.replyTuple();
        opener = connection.translator();

        member = opener.ovs.sourceNatMember(request, reply).orElse(0);
        handshakeAt = world.now();
    }

    /** Notes the last packet of the handshake, from which on the ends respond to the controllers. */
    void onHandshake() {
        handshakeAt = world.now();
        world.sourceNat.add(this);
    }

    private boolean isTcp() {
        return request.protocol() == Tuple.TCP;
    }

    /** Returns the time from which a node that replicates must have the copy. */
    private long copiedAt() {
        return handshakeAt + ExpectedCopies.COPY_TIME.toNanos();
    }

    /** Returns true if the guarantee covers the connection before its copy exists, because no node has a fault. */
    boolean isCoveredWhileYoung() {
        return isTcp()
                && unambiguous
                && connection.hasSourceAddressOfItsNode()
                && !world.timeline.since(Condition.OfCluster.FAULT, handshakeAt - FaultRecorder.RECOVERY.toNanos());
    }

    /** Notes the node that has received a request.  */
    void onRequest(SimNode node) {
        if (node != opener && !hasMoved && world.now() < copiedAt() && isCoveredWhileYoung()) {
            world.coverage.count(Measure.MOVED_WHILE_YOUNG);
        }
        hasMoved |= node != opener;
    }

    void onTranslated(SimNode node, Tuple otherReply) {
        if (reply.equals(otherReply)) {
            script.onSourcePortTaken(node);
        }
    }

    /** Notes that both ends have seen the connection's end. */
    void onClosed() {
        if (!hasMoved && world.now() - handshakeAt < SHORT.toNanos() && isCoveredWhileYoung()) {
            world.coverage.count(Measure.NOT_COPIED);
            world.sourceNat.onClosedEarly(request);
        }
    }

    /** Silences both ends. */
    void close() {
        closed = true;
    }

    /** Returns true if the script has ended only because of a reset, so that the other end still needs one. */
    boolean isReset() {
        return clientReset || memberReset;
    }

    boolean isOver() {
        return closed || (clientReset && memberReset);
    }

    /** Handles a controller's packet, if it reaches one of the ends. */
    void onPacket(SimNode from, Verdict.Departure departure) {
        if (isOver() || !isTcp()) {
            return;
        }
        TcpHeader header = departure.packet().tcpHeader();
        if (!clientReset && connection.reachesClient(departure) && world.lan.reachesClients(from.id)) {
            if (!header.has(RST)) {
                probed = true;
                script.respond(true, () -> {
                    // With another forwarding mode the ACK reaches a host without the socket, which resets it.
                    if (!isOver() && script.request(ACK) instanceof Fate.Misdelivered) {
                        onReset(true);
                    }
                });
            } else if (header.sequence() == connection.memberSequence()) {
                onReset(true);
            }
        } else if (!memberReset && connection.reachesMember(departure) && world.reaches(from, connection.host())) {
            if (!header.has(RST)) {
                probed = true;
                script.respond(false, () -> {
                    if (!isOver()) {
                        var _ = script.reply(ACK);
                    }
                });
            } else if (header.sequence() == connection.clientSequence()) {
                onReset(false);
            }
        }
    }

    private void onReset(boolean client) {
        clientReset |= client;
        memberReset |= !client;
        if (clientReset && memberReset && probed) {
            world.coverage.count(Measure.RESET_BY_PROBE);
        }
        script.broken("the cluster resets the " + (client ? "client" : "member"));
    }

    /** Checks that an ended connection is reset, and that every switch has any other. */
    void check() {
        if (isEnded(world.latest())) {
            endedAt = OptionalLong.of(endedAt.orElse(world.now()));
            if (isTcp()
                    && world.now() - endedAt.getAsLong()
                            >= RESET_MAX.plus(Distance.longest(world)).toNanos()) {
                requireReset();
                closed = script.isOver();
            }
            return;
        }
        endedAt = OptionalLong.empty();
        if (script.isOver()) {
            close();
        } else if (world.now() >= copiedAt() && world.faults.isUndisturbedSince(world.now()) && script.isCovered()) {
            world.forwarders().forEach(this::requireCopy);
        }
    }

    private void requireCopy(SimNode node) {
        if (node.ovs.sourceNatMember(request, reply).isEmpty()) {
            throw new InvariantViolation(
                    Invariant.CONNECTIONS_BECOME_PROTECTED, "%s lacks %s".formatted(node.id, describe()));
        }
    }

    private void requireReset() {
        long since = endedAt.getAsLong();
        // Without a source NAT pool, no flow receives the member's response to the probe.
        boolean memberDone = memberReset
                || world.timeline.commitsSince(since - FaultRecorder.INSTALLATION.toNanos()).values().stream()
                        .anyMatch(state -> sourceNatPools(state).findAny().isEmpty())
                || world.timeline.since(
                        Condition.OfHost.SILENT.of(connection.host()), since - FaultRecorder.INSTALLATION.toNanos());
        // A client cannot respond to the probe of a withdrawn VIP. In another mode, a member sends the reset.
        boolean clientDone = clientReset
                || world.timeline.commitsSince(since - FaultRecorder.INSTALLATION.toNanos()).values().stream()
                        .anyMatch(state -> connection.isWithdrawn(state)
                                || (connection.pool(state).forwarding() != Forwarding.SOURCE_NAT
                                        && state.empty(connection.pool(state).id())));
        if ((!clientDone || !memberDone) && isSettledSince(since) && script.wasSafe()) {
            throw new InvariantViolation(
                    Invariant.ENDED_CONNECTIONS_ARE_RESET,
                    "the cluster has ended a connection by %d ms without resetting its %s: %s"
                            .formatted(world.millis(since), clientReset ? "member" : "client", describe()));
        }
    }

    /** Returns true if at most one node has had a fault, and it has recovered or failed over by a time. */
    private boolean isSettledSince(long time) {
        List<SimNode> troubled = world.faults.troubledSince(handshakeAt);
        return troubled.size() <= 1
                && (world.faults.isUndisturbedSince(time)
                        || (!world.timeline.since(Condition.OfCluster.UNABLE, time - FAILOVER.toNanos())
                                && troubled.stream()
                                        .allMatch(node -> world.timeline.start(
                                                        Condition.OfNode.SWITCH_STOPPED.of(node), Duration.ZERO)
                                                < time - FAILOVER.toNanos())));
    }

    private String describe() {
        return "%s with replies %s, opened by %s at %d ms, at %d ms; last packets: %s"
                .formatted(
                        request,
                        reply,
                        opener.id,
                        world.millis(handshakeAt),
                        world.millis(world.now()),
                        connection.history());
    }

    /** Returns true if the committed state no longer allows the connection. */
    private boolean isEnded(ClusterState state) {
        Optional<Listener> listener = connection.listener(state);
        return listener.isEmpty()
                || !connection.hasSourceAddressIn(state)
                || sourceNatPools(state).noneMatch(pool -> keepsMember(state, pool, listener.get()));
    }

    /** A deleted member can keep its connections after it has left the model. */
    private boolean keepsMember(ClusterState state, int pool, Listener listener) {
        return state.membersWithConnections(pool).contains(member)
                || (state.empty(pool)
                        && listener.whenEmpty() instanceof EmptyPolicy.FailOpen
                        && state.model()
                                .members()
                                .find(member)
                                .filter(it -> it.poolId() == pool)
                                .isPresent());
    }

    private static Stream<Integer> sourceNatPools(ClusterState state) {
        return state.model().pools().keySet().stream()
                .filter(pool -> state.model().forwardingOf(pool) == Forwarding.SOURCE_NAT);
    }
}
