package io.quorumlb.simulated.ovs;

import io.quorumlb.linux.conntrack.ConntrackEntry;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Ports;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.openflow.IncomingFrame;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.openflow.PacketInResponse;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A simulated switch as one controller's source NAT uses it. Unlike the real one, it is not thread-safe. */
final class SimulatedNatSwitch implements NatSwitch {
    private static final int QUEUE_MAX = 20_000;

    private final SimulatedSwitch model;
    private final SimulatedConnectionTable.Access access;
    private final SimulatedClientTable clients;
    private final Queue<IncomingFrame> packets = new ArrayDeque<>();
    private Runnable onPacket = () -> {};
    private long session;
    private long losses;

    SimulatedNatSwitch(SimulatedSwitch model, SimulatedConnectionTable.Access access) {
        this.model = model;
        this.access = access;
        clients = new SimulatedClientTable(model, access);
    }

    /** Returns true if the packet-ins of a flow with this cookie are for source NAT. */
    static boolean receives(long cookie) {
        return Cookie.isKind(cookie, Cookie.Kind.REPORT)
                || Cookie.isKind(cookie, Cookie.Kind.RELEASE)
                || Cookie.isKind(cookie, Cookie.Kind.NO_CONNECTION);
    }

    void onConnect() {
        session++;
    }

    /** Queues a packet with its registers, unless the queue is full or the packet is to be lost. */
    void onPacketIn(long cookie, Packet packet, BooleanSupplier lost) {
        if (!receives(cookie) || !packet.hasPorts()) {
            return;
        }
        if (packets.size() >= QUEUE_MAX || lost.getAsBoolean()) {
            losses++;
            return;
        }
        long[] words = packet.values();
        List<Match.Term> registers = Classifier.REGISTERS.stream()
                .filter(field -> field != Field.TCP_FLAGS
                        && (words[FieldIndex.of(field)] != 0 || words[FieldIndex.high(field)] != 0))
                .map(field -> field.bits() > Long.SIZE
                        ? Match.Term.wide(field, words[FieldIndex.high(field)], words[FieldIndex.of(field)])
                        : new Match.Term(field, words[FieldIndex.of(field)], field.fullMask()))
                .toList();
        packets.add(new IncomingFrame(cookie, packet.inPort(), new Match(registers, ""), packet.frame()));
        onPacket.run();
    }

    @Override
    public void onPacket(Runnable action) {
        onPacket = action;
    }

    @Override
    public Optional<IncomingFrame> poll() {
        return Optional.ofNullable(packets.poll());
    }

    @Override
    public long session() {
        return session;
    }

    @Override
    public long losses() throws DatapathException {
        access.require();
        return losses;
    }

    @Override
    public void execute(List<? extends PacketInResponse> requests) throws DatapathException {
        for (PacketInResponse request : requests) {
            access.require();
            switch (request) {
                case OutgoingFrame frame -> execute(Ports.controller(), frame);
                case PacketInResponse.Reinject(int port, OutgoingFrame frame) -> execute(port, frame);
                case PacketInResponse.FlushConnection(
                        int zone,
                        IpAddress source,
                        IpAddress destination,
                        int protocol,
                        int sourcePort,
                        int destinationPort) ->
                    model.conntrack()
                            .delete(zone, new Tuple(source, destination, protocol, sourcePort, destinationPort));
            }
        }
    }

    private void execute(int port, OutgoingFrame frame) {
        model.execute(Packet.parse(port, frame.bytes()), frame.actions());
    }

    @Override
    public long room(List<Integer> zones) throws DatapathException {
        access.require();
        return zones.stream().mapToLong(model.conntrack()::room).min().orElse(Long.MAX_VALUE);
    }

    @Override
    public SimulatedClientTable clients() {
        return clients;
    }

    @Override
    public void list(int zone, Consumer<ConntrackEntry> consumer) throws DatapathException {
        access.require();
        model.conntrack().list(zone).forEach(consumer);
    }
}
