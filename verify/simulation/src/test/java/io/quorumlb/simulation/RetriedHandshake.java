package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.RST;
import static io.quorumlb.simulation.ClientConnection.SYN;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.simulated.ovs.Verdict;
import io.quorumlb.simulation.ClientConnection.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The part of a TCP handshake that passes a controller: members respond to its trials, and the client gets what it passes
 * on. Checks {@link Invariant#HANDSHAKES_TRY_OTHER_MEMBERS} and {@link Invariant#ONE_MEMBER_ACCEPTS}.
 */
final class RetriedHandshake {
    /** The time for which a member's refusal of another client counts for this one too. */
    private static final Duration REFUSAL_LASTS = Duration.ofMillis(300);

    private static final Duration MEMBER_DELAY = Duration.ofNanos(500_000);

    /** Identifies a SYN-ACK by the node that has opened its handshake. */
    private record Offer(NodeId node, int sequence) {}

    private final World world;
    private final ClientConnection connection;
    private final SeededRandom jitter;
    private final BiConsumer<SimNode, Socket> onSynAck;
    private final long openedAt;
    private final Runnable stopListening;
    private final Map<Offer, Socket> offers = new HashMap<>();
    private final SortedSet<Integer> failedHosts = new TreeSet<>();
    private Optional<Integer> acceptedHost = Optional.empty();
    private boolean refused;
    private boolean everRefused;

    /**
     * Starts before the first SYN.
     *
     * @param onSynAck receives each SYN-ACK that a controller passes to the client, with the member's socket
     */
    RetriedHandshake(
            World world, ClientConnection connection, SeededRandom jitter, BiConsumer<SimNode, Socket> onSynAck) {
        this.world = world;
        this.connection = connection;
        this.jitter = jitter;
        this.onSynAck = onSynAck;
        openedAt = world.now();
        stopListening = world.sourceNat.listen(this::onPacket);
    }

    /** Notes that the client's own SYN has reached a server that accepts it. */
    void onAccepting() {
        Socket socket = connection.socket().orElseThrow();
        offers.put(new Offer(connection.translator().id, connection.memberSequence(socket)), socket);
    }

    /** Notes that the client's own SYN has failed at a host, and sends that host's reset. */
    void onFailed(boolean withReset) {
        failedHosts.add(connection.host());
        if (withReset) {
            world.sourceNat.onRefusal(connection.host());
            if (connection.respondFrom(connection.socket().orElseThrow(), RST | ACK)) {
                onRefused();
            }
        }
    }

    /** Notes the SYN-ACK that the client has acknowledged. */
    void onAccepted() {
        acceptedHost = Optional.of(connection.host());
    }

    /** Sends the SYN-ACK of a member that another has overtaken. */
    void sendLate(Socket socket) {
        if (connection.respondFrom(socket, SYN | ACK)) {
            requireAccepted(socket.host());
        }
    }

    /** Returns true if a reset has reached the client since the last call. */
    boolean takeRefusal() {
        boolean was = refused;
        refused = false;
        return was;
    }

    /** Notes that the client gives up. A distant member makes the controller wait longer for each trial. */
    void onTimeout() {
        if (offers.isEmpty() && !failedHosts.isEmpty() && !everRefused) {
            requireAttempts(failedHosts, world.settings.has(Trait.DISTANT) ? 1 : Integer.MAX_VALUE, "times out");
        }
    }

    /** Stops once the members' last responses have arrived. */
    void close() {
        world.scheduler.after(Distance.longest(world), stopListening);
    }

    private void onPacket(SimNode from, Verdict.Departure departure) {
        TcpHeader header = departure.packet().tcpHeader();
        if (header.flags() == SYN && header.sequence() == connection.synSequence()) {
            connection.socketOfTrial(from, departure).ifPresent(socket -> onTrial(from, socket));
        } else if (header.acknowledgement() == connection.clientSequence()
                && connection.reachesClient(departure)
                && world.lan.reachesClients(from.id)) {
            Socket socket = offers.get(new Offer(from.id, header.sequence()));
            if (header.flags() == (RST | ACK) && acceptedHost.isEmpty()) {
                onRefused();
            } else if (header.flags() == (SYN | ACK) && socket != null) {
                requireAccepted(socket.host());
                onSynAck.accept(from, socket);
            }
        }
    }

    private void onTrial(SimNode from, Socket socket) {
        int host = socket.host();
        var monitor = world.settings.monitor();
        Optional<SimBans.Rule> ban = world.bans
                .find(host, socket.peer())
                .or(() -> world.reaches(from, host) ? world.synLimits.onSyn(socket) : Optional.empty());
        Duration delay = MEMBER_DELAY.plus(Distance.ofMember(world, host).roundTrip(jitter));
        if (world.reaches(from, host) && ban.isEmpty() && world.hosts.accepts(from.id, host, monitor)) {
            offers.put(new Offer(from.id, connection.memberSequence(socket)), socket);
            world.scheduler.after(delay, () -> sendLate(socket));
            return;
        }
        failedHosts.add(host);
        if (world.reaches(from, host)
                && ban.map(SimBans.Rule::rejects).orElseGet(() -> world.hosts.responds(from.id, host, monitor))) {
            world.scheduler.after(delay, () -> {
                world.sourceNat.onRefusal(host);
                var _ = connection.respondFrom(socket, RST | ACK);
            });
        }
    }

    private void onRefused() {
        boolean repeated = everRefused;
        refused = true;
        everRefused = true;
        if (repeated || !offers.isEmpty()) {
            // A refusal is final, and so is the member whose SYN-ACK has passed the switch.
            return;
        }
        SortedSet<Integer> failed = new TreeSet<>(failedHosts);
        failed.addAll(world.sourceNat.refusingSince(world.now() - REFUSAL_LASTS.toNanos()));
        requireAttempts(failed, Integer.MAX_VALUE, "is refused");
    }

    private void requireAttempts(SortedSet<Integer> failed, int limit, String outcome) {
        ClusterState state = world.latest();
        Pool pool = connection.pool(state);
        int members = state.generation(pool.id())
                .map(table -> table.eligible().size())
                .orElse(0);
        if (isCovered()
                && mayRetry(state, pool)
                && failed.size() < Math.min(limit, Math.min(pool.connectAttempts(), members))) {
            throw new InvariantViolation(
                    Invariant.HANDSHAKES_TRY_OTHER_MEMBERS,
                    "%s %s at %d ms, although only hosts %s of %d have failed; last packets: %s"
                            .formatted(
                                    connection.tuple,
                                    outcome,
                                    world.millis(world.now()),
                                    failed,
                                    members,
                                    connection.history()));
        }
    }

    private void requireAccepted(int host) {
        if (isCovered() && acceptedHost.filter(other -> other != host).isPresent()) {
            throw new InvariantViolation(
                    Invariant.ONE_MEMBER_ACCEPTS,
                    "%s gets a SYN-ACK of host %d after that of host %d, at %d ms; last packets: %s"
                            .formatted(
                                    connection.tuple,
                                    host,
                                    acceptedHost.orElseThrow(),
                                    world.millis(world.now()),
                                    connection.history()));
        }
    }

    private boolean mayRetry(ClusterState state, Pool pool) {
        return pool.forwarding() == Forwarding.SOURCE_NAT
                && !world.settings.has(Trait.NO_RETRIES)
                && !pool.singlePrimary()
                && pool.affinityTimeout().isEmpty()
                && connection
                        .listener(state)
                        .filter(listener -> listener.hash() == HashFields.FIVE_TUPLE)
                        .isPresent();
    }

    /** Returns true if one sound node has had all of the handshake, under one configuration. */
    private boolean isCovered() {
        long since = openedAt - FaultRecorder.INSTALLATION.toNanos();
        return connection.hasOneHandshake()
                && (world.faults.isUndisturbedSince(since) || isAtSurvivorSince(since))
                && world.timeline.commitsSince(since).values().stream()
                        .noneMatch(state -> OutageExcuses.forwardsDifferently(state, world.latest()));
    }

    /** Returns true if all other faults are nodes that have long been switched off. Retries need no quorum. */
    private boolean isAtSurvivorSince(long time) {
        SimNode node = connection.translator();
        return !world.timeline.since(Condition.OfCluster.FAULT_CHANGES, time - FaultRecorder.RECOVERY.toNanos())
                && world.faults.troubledSince(time).stream()
                        .noneMatch(other -> other == node || other.running() || other.ovs.forwards())
                && connection
                        .socket()
                        .flatMap(socket ->
                                new SimRoutes(world).fromHost(socket.host(), socket.peer(), socket.peerPort()))
                        .equals(Optional.of(node));
    }
}
