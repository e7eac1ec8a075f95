package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.RST;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.simulated.ovs.Verdict;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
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

    /** Less than the time for which the copy of a UDP flow outlasts a missed refresh. */
    private static final Duration UDP_REFRESH_GAP = Duration.ofSeconds(20);

    private final World world;
    private final ConnectionTraffic traffic;
    private final ConnectionScript script;
    private final ClientConnection connection;
    private final Tuple request;
    private final Tuple reply;
    private final SimNode opener;
    private final int member;
    private final boolean unambiguous;
    private long handshakeAt;
    private SimNode carrier;
    private boolean hasMoved;
    private boolean movedWithoutCopy;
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
    SourceNatConnection(
            World world,
            ConnectionTraffic traffic,
            ConnectionScript script,
            ClientConnection connection,
            boolean unambiguous) {
        this.world = world;
        this.traffic = traffic;
        this.script = script;
        this.connection = connection;
        this.unambiguous = unambiguous;
        request = connection.requestTuple();
        reply = connection.replyTuple();
        opener = connection.translator();
        carrier = opener;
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
        return handshakeAt + ConnectionScript.COPY_TIME.toNanos();
    }

    /** Returns true if the guarantee covers the connection before its copy exists, because no node has a fault. */
    boolean isCoveredWhileYoung() {
        return isTcp() && unambiguous && traffic.exclusions.isUndisturbedSince(handshakeAt);
    }

    /** Returns true if a fault has kept the copy from a node that needed it. */
    boolean wasUnprotected() {
        return movedWithoutCopy || traffic.exclusions.wasLostBeforeReplicating(opener, handshakeAt, copiedAt());
    }

    boolean hasLostItsListener() {
        return listener(world.checks.canon.latest()).isEmpty();
    }

    /** Notes the node that has received a request. It relays neither a datagram nor a packet that matches an old entry. */
    void onRequest(SimNode node) {
        if (node != opener && !hasMoved && world.now() < copiedAt() && isCoveredWhileYoung()) {
            world.coverage.count(Measure.MOVED_WHILE_YOUNG);
        }
        hasMoved |= node != opener;
        if (!(isTcp() && unambiguous) && node != carrier) {
            long since = Math.max(copiedAt(), world.now() - UDP_REFRESH_GAP.toNanos());
            movedWithoutCopy |= !traffic.exclusions.hasReplicatedSince(node, since)
                    || !traffic.exclusions.hasReplicatedSince(carrier, since);
        }
        carrier = node;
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
    void onPacket(Verdict.Departure departure) {
        if (isOver() || !isTcp()) {
            return;
        }
        TcpHeader header = departure.packet().tcpHeader();
        if (!clientReset && connection.reachesClient(departure)) {
            if (!header.has(RST)) {
                probed = true;
                // With another forwarding mode the ACK reaches a host without the socket, which resets it.
                if (script.request(ACK) instanceof Fate.Misdelivered) {
                    onReset(true);
                }
            } else if (header.sequence() == connection.memberSequence()) {
                onReset(true);
            }
        } else if (!memberReset && connection.reachesMember(departure) && memberResponds()) {
            if (!header.has(RST)) {
                probed = true;
                var _ = connection.reply(ACK);
            } else if (header.sequence() == connection.clientSequence()) {
                onReset(false);
            }
        }
    }

    private boolean memberResponds() {
        int host = connection.socket().orElseThrow().host();
        return world.nodes().stream().allMatch(node -> world.hosts.responds(node.id, host, world.settings.monitor()));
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
        if (isEnded(world.checks.canon.latest())) {
            endedAt = OptionalLong.of(endedAt.orElse(world.now()));
            if (isTcp() && world.now() - endedAt.getAsLong() >= RESET_MAX.toNanos()) {
                requireReset();
                closed = script.isOver();
            }
            return;
        }
        endedAt = OptionalLong.empty();
        if (script.isOver()) {
            close();
        } else if (world.now() >= copiedAt()
                && traffic.exclusions.isUndisturbedSince(world.now())
                && script.isCovered()) {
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
                || sourceNatPools(world.checks.canon.latest()).findAny().isEmpty()
                || traffic.exclusions.wasSilentSince(
                        connection.socket().orElseThrow().host(), since);
        if ((!clientReset || !memberDone)
                && traffic.exclusions.isSettledSince(since)
                && !traffic.exclusions.hadSecondFailureSince(handshakeAt)
                && !wasUnprotected()
                && !connection.passedCutOffNode()) {
            throw new InvariantViolation(
                    Invariant.ENDED_CONNECTIONS_ARE_RESET,
                    "the cluster has ended a connection by %d ms without resetting its %s: %s"
                            .formatted(since / 1_000_000, clientReset ? "member" : "client", describe()));
        }
    }

    private String describe() {
        return "%s with replies %s, opened by %s at %d ms, at %d ms; last packets: %s"
                .formatted(
                        request,
                        reply,
                        opener.id,
                        handshakeAt / 1_000_000,
                        world.now() / 1_000_000,
                        connection.history());
    }

    /** Returns true if the committed state no longer allows the connection. */
    private boolean isEnded(ClusterState state) {
        Optional<Listener> listener = listener(state);
        return listener.isEmpty()
                || state.model().segments().values().stream()
                        .noneMatch(segment -> segment.allSources().contains(reply.destination()))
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

    private Optional<Listener> listener(ClusterState state) {
        return state.model().listeners().values().stream()
                .filter(it -> it.vip().equals(request.destination())
                        && it.traffic().transport().equals(Optional.of(isTcp() ? Protocol.TCP : Protocol.UDP)))
                .findFirst();
    }
}
