package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.simulated.ovs.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Delivers the controllers' probes and resets to the source NAT connections, and checks those periodically. */
final class SourceNatChecks {
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration FIRST_LISTING = Duration.ofSeconds(1);

    /** A first source NAT listener makes the controller start to copy. */
    private static final Duration UNKNOWN_MAX = Duration.ofSeconds(3);

    private static final Duration PASS_ON_MAX = Duration.ofMillis(100);

    private final World world;
    private final Map<Integer, Runnable> droppedSyns = new HashMap<>();
    /** The last time at which a node's number of unprotected connections was known, or did not have to be. */
    private final Map<NodeId, Long> knownAt = new HashMap<>();

    private final Map<Integer, Long> refusedAt = new HashMap<>();
    private final Map<String, Long> fillingAt = new HashMap<>();
    private final List<SourceNatConnection> connections = new ArrayList<>();
    private final List<BiConsumer<SimNode, Verdict.Departure>> listeners = new ArrayList<>();
    /** The requests of the connections that have closed too early to be copied. */
    private final Set<Tuple> closedEarly = new HashSet<>();
    /** The requests of the connections that a peer has asked for, which are copied at any age. */
    private final Set<Tuple> wanted = new HashSet<>();

    SourceNatChecks(World world) {
        this.world = world;
    }

    /** Checks the connections and the nodes' status from now on. */
    void watch() {
        world.scheduler.after(PERIOD, () -> {
            connections.removeIf(SourceNatConnection::isOver);

            connections.forEach(SourceNatConnection::check);
            world.forwarders().stream()
                    .filter(node -> node.running()
                            && node.state().datapath().table().report().status() == TableStatus.FILLING)
                    .forEach(node -> fillingAt.put(node.id.value(), world.now()));
            world.forwarders().stream()
                    .filter(node -> !world.faults.isUndisturbedSince(world.now())
                            || node.sourceNat()
                                    .filter(SimSourceNat::isActive)
                                    .flatMap(it -> it.replicator.status().unknown())
                                    .isEmpty())
                    .forEach(node -> knownAt.put(node.id, world.now()));
            if (world.faults.isUndisturbedSince(world.now()) && !hasChangedMode()) {
                world.forwarders()
                        .forEach(node -> node.sourceNat().ifPresent(it -> check(node, it.replicator.status())));
            }
            watch();
        });
    }

    private boolean hasChangedMode() {
        return world.timeline.commitsSince(world.now() - FaultRecorder.CATCH_UP.toNanos()).values().stream()
                        .map(state -> state.model().poolsWithListeners().stream()
                                .map(Pool::forwarding)
                                .toList())
                        .distinct()
                        .count()
                > 1;
    }

    private void check(SimNode node, NatStatus status) {

        if (status.peers().keySet().stream()
                .anyMatch(peer -> world.find(new NodeId(peer)).isEmpty())) {
            // API clients add a node that never starts.
            return;
        }
        if (status.unprotected() > 0
                || world.now() - knownAt.getOrDefault(node.id, world.now()) > UNKNOWN_MAX.toNanos()
                || status.peers().entrySet().stream()
                        .anyMatch(peer -> peer.getValue().behind() && !wasFilling(peer.getKey()))) {
            throw new InvariantViolation(
                    Invariant.CONNECTIONS_BECOME_PROTECTED,
                    "%s reports %s at %d ms, although no node has a fault"
                            .formatted(node.id, status, world.now() / 1_000_000));
        }
    }

    /** A node gets no listing while it fills its table, which takes one transfer per peer if none is complete. */
    private boolean wasFilling(String node) {
        Long at = fillingAt.get(node);
        return at != null && world.now() - at < FIRST_LISTING.multipliedBy(2).toNanos();
    }

    /** Notes the source port that a node has given to a new connection. */
    void onTranslated(SimNode node, ClientConnection opened) {
        Tuple reply = opened.replyTuple();

        connections.forEach(connection -> connection.onTranslated(node, reply));
    }

    void add(SourceNatConnection connection) {
        connections.add(connection);
    }

    /** Notes a connection's first packet. An earlier connection with the same ports is gone by then. */
    void onOpen(Tuple request) {
        closedEarly.remove(request);
        wanted.remove(request);
    }

    void onWanted(NatCopy copy) {
        wanted.add(copy.request());
    }

    void onClosedEarly(Tuple request) {
        closedEarly.add(request);
    }

    void onCopy(NatCopy copy) {
        if (closedEarly.contains(copy.request()) && !wanted.contains(copy.request())) {
            throw new InvariantViolation(
                    Invariant.SHORT_CONNECTIONS_ARE_NOT_COPIED,
                    "%s is sent at %d ms".formatted(copy, world.now() / 1_000_000));
        }
    }

    /** Shows the controllers' packets to a listener, until the result is run. */
    Runnable listen(BiConsumer<SimNode, Verdict.Departure> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Requires that no controller resets a member that has just sent a SYN-ACK, while it waits for the client. */
    void onSynAck(ClientConnection connection, Duration roundTrip) {
        world.scheduler.after(roundTrip, listen((from, departure) -> {
            if (departure.packet().tcpHeader().equals(new TcpHeader(connection.clientSequence(), 0, TcpHeader.RST))
                    && connection.socket().isPresent()
                    && connection.reachesMember(departure)) {
                throw new InvariantViolation(
                        Invariant.ESTABLISHED_CONNECTIONS_SURVIVE,
                        "%s resets the handshake of %s; last packets: %s"
                                .formatted(from.id, connection.tuple, connection.history()));
            }
        }));
    }

    /** Passes a packet that a controller has sent to the end that it reaches, if any. */
    void onPacket(SimNode from, Verdict.Departure departure) {
        List.copyOf(listeners).forEach(listener -> listener.accept(from, departure));
        List.copyOf(connections).forEach(connection -> connection.onPacket(from, departure));
        TcpHeader header = departure.packet().tcpHeader();
        if (header.flags() == TcpHeader.SYN) {
            Optional.ofNullable(droppedSyns.remove(header.sequence())).ifPresent(Runnable::run);
        }
    }

    /** Runs the action if a controller passes on a SYN that its switch has just kept from a failed member. */
    void onSynDropped(ClientConnection connection, Runnable ifPassedOn) {
        droppedSyns.put(connection.synSequence(), ifPassedOn);
        world.scheduler.after(PASS_ON_MAX, () -> droppedSyns.remove(connection.synSequence()));
    }

    void onRefusal(int host) {
        refusedAt.put(host, world.now());
    }

    /** Returns the hosts that have refused a SYN since a time. */
    List<Integer> refusingSince(long time) {
        return refusedAt.entrySet().stream()
                .filter(refusal -> refusal.getValue() >= time)
                .map(Map.Entry::getKey)
                .toList();
    }
}
