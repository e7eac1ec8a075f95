package io.quorumlb.ovs.install;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows;
import io.quorumlb.ovs.unixctl.LongOutput;
import io.quorumlb.ovs.unixctl.UnixControl;
import io.quorumlb.ovs.unixctl.UnixControlException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The part of an Open vSwitch bridge that the controller of source NAT uses. */
final class OvsNatSwitch implements NatSwitch {
    /** The bytes of the queued packets, each with {@link #PACKET_OVERHEAD}. */
    private static final int QUEUE_BYTES_MAX = 24 << 20;

    private static final int PACKET_OVERHEAD = 1024;

    /** The switch sends nothing until it has formatted the whole zone. */
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(30);

    /** Count the overflows of the switch's two queues: from the forwarding threads, and to the controller. */
    private static final List<String> LOSS_COUNTERS = List.of("packet_in_overflow", "rconn_overflow");

    /** Reads the number of packets that a meter has dropped. */
    @FunctionalInterface
    interface Meters {
        long drops(int meter) throws DatapathException;
    }

    private final OvsBridge bridge;
    private final OvsConnectionTable.Requests requests;
    private final Consumer<List<? extends PacketInResponse>> unconfirmed;
    private final Meters meters;
    private final ClientTable clients;
    private final Queue<IncomingFrame> packets = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong overflows = new AtomicLong();
    private final AtomicLong session = new AtomicLong();
    private final AtomicLong listings = new AtomicLong();
    private volatile Runnable onPacket = () -> {};

    OvsNatSwitch(
            OvsBridge bridge,
            OvsConnectionTable.Requests requests,
            Consumer<List<? extends PacketInResponse>> unconfirmed,
            Meters meters,
            ClientTable clients) {
        this.bridge = bridge;
        this.requests = requests;
        this.unconfirmed = unconfirmed;
        this.meters = meters;
        this.clients = clients;
    }

    void onConnect() {
        session.incrementAndGet();
    }

    void onPacketIn(IncomingFrame packet) {
        if (queuedBytes.get() > QUEUE_BYTES_MAX) {
            overflows.incrementAndGet();
            return;
        }
        queuedBytes.addAndGet(size(packet));
        packets.add(packet);
        onPacket.run();
    }

    private static long size(IncomingFrame packet) {
        return (long) packet.length() + PACKET_OVERHEAD;
    }

    @Override
    public void onPacket(Runnable action) {
        onPacket = action;
    }

    @Override
    public Optional<IncomingFrame> poll() {
        Optional<IncomingFrame> next = Optional.ofNullable(packets.poll());
        next.ifPresent(packet -> queuedBytes.addAndGet(-size(packet)));
        return next;
    }

    @Override
    public long session() {
        return session.get();
    }

    @Override
    public long losses() throws DatapathException {
        long metered = ShieldedCall.run(() -> meters.drops(SourceNatFlows.REPORT_METER.id()));
        try (var control = UnixControl.open(bridge.controlSocket(), bridge.timeout())) {
            long lost = overflows.get() + metered;
            for (String counter : LOSS_COUNTERS) {
                lost += Long.parseLong(
                        control.call("coverage/read-counter", counter).strip());
            }
            return lost;
        } catch (UnixControlException | NumberFormatException failed) {
            throw failure("count the lost packet-ins", failed);
        }
    }

    @Override
    public void execute(List<? extends PacketInResponse> batch) throws DatapathException {
        if (!batch.isEmpty()) {
            var _ = ShieldedCall.run(() -> {
                requests.execute(batch);
                return batch;
            });
        }
    }

    @Override
    public void send(List<? extends PacketInResponse> batch) {
        unconfirmed.accept(batch);
    }

    @Override
    public long room(List<Integer> zones) throws DatapathException {
        try (var control = UnixControl.open(bridge.controlSocket(), bridge.timeout())) {
            String selection = zones.stream().map(String::valueOf).collect(Collectors.joining(",", "zone=", ""));
            return TrackedConnections.parseRoom(control.call("dpctl/ct-get-limits", "netdev@ovs-netdev", selection));
        } catch (UnixControlException failed) {
            throw failure("count the conntrack entries", failed);
        }
    }

    @Override
    public ClientTable clients() {
        return clients;
    }

    @Override
    public void list(int zone, Consumer<ConntrackEntry> consumer) throws DatapathException {
        listings.incrementAndGet();
        try {
            LongOutput.read(
                    bridge.controlSocket(),
                    LISTING_TIMEOUT,
                    line -> ConntrackLines.parse(zone, line).ifPresent(consumer),
                    "dpctl/dump-conntrack",
                    "-s",
                    "netdev@ovs-netdev",
                    "zone=" + zone);
        } catch (UnixControlException | IllegalArgumentException failed) {
            throw failure("list conntrack zone " + zone, failed);
        } finally {
            listings.decrementAndGet();
        }
    }

    /** Returns true while the switch lists a zone. */
    boolean isListing() {
        return listings.get() > 0;
    }

    private DatapathException failure(String verb, Exception cause) {
        return new DatapathException(
                DatapathException.Outcome.UNREACHABLE,
                "cannot %s of bridge %s: %s".formatted(verb, bridge.name(), cause.getMessage()),
                cause);
    }
}
