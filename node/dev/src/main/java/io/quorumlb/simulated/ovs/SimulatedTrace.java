package io.quorumlb.simulated.ovs;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.pipeline.trace.TraceReader;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;

/** Traces a client's packet through a simulated switch. */
public final class SimulatedTrace {
    private static final int SLOT_MASK = 0xffff;

    private SimulatedTrace() {}

    /** Returns the packet's path through the switch's flows. */
    public static PacketPath of(SimulatedSwitch model, SwitchIntent intent, Tuple tuple) {
        // Like a trace in Open vSwitch, the packet is not passed on to a peer.
        Packet packet = packet(intent, tuple);
        var end = new AtomicReference<>(packet);
        Verdict verdict = model.trace(packet, end::set);
        Optional<Verdict.Departure> departure = verdict instanceof Verdict.Sent sent
                ? Optional.of(sent.first()).filter(first -> !first.packet().isCopy())
                : Optional.empty();
        return new PacketPath(
                register(end.get(), Field.REG3),
                register(end.get(), Field.REG0),
                slot(verdict.path(), end.get()),
                register(end.get(), Field.REG2),
                departure.map(sent -> OptionalInt.of(sent.port())).orElseGet(OptionalInt::empty),
                departure.map(sent -> sent.packet().destinationMac()),
                departure.isPresent() ? "" : drop(model, verdict),
                PacketPath.Source.TRACED);
    }

    /**
     * Reads the slot from the matched flow, because later tables reuse its register. In a listener's handover the packet
     * finds two slots, and the second one counts.
     */
    private static OptionalInt slot(List<FlowKey> path, Packet end) {
        int hashed = path.stream().map(FlowKey::table).toList().lastIndexOf(PipelineTable.SLOT_FUNCTION.id());
        int set = (int) end.get(Field.REG0);
        // A rejected client gets a pool but no slot.
        if (hashed < 0 || hashed == path.size() - 1 || set == SlotSets.reject(SlotSets.poolOf(set))) {
            return OptionalInt.empty();
        }
        long slot = path.get(hashed + 1)
                .match()
                .term(Field.REG1)
                .map(Match.Term::value)
                .orElse(end.get(Field.REG1));
        return OptionalInt.of((int) slot & SLOT_MASK);
    }

    private static String drop(SimulatedSwitch model, Verdict verdict) {
        if (verdict instanceof Verdict.Dropped(int table, Verdict.Cause cause, List<FlowKey> path)
                && (path.isEmpty() || cause == Verdict.Cause.NO_FLOW)) {
            return "dropped by table %d: no flow matches the packet".formatted(table);
        }
        FlowKey last = verdict.path().getLast();
        return model.flows().stream()
                .filter(flow -> flow.key().equals(last))
                .map(flow -> TraceReader.dropReason(last.table(), flow.cookie()))
                .findFirst()
                .orElse("dropped by table " + last.table());
    }

    private static OptionalInt register(Packet packet, Field field) {
        int value = (int) packet.get(field);
        return value == 0 ? OptionalInt.empty() : OptionalInt.of(value);
    }

    private static Packet packet(SwitchIntent intent, Tuple tuple) {
        Port port = intent.portOf(tuple.destination());
        MacAddress local = port.mac();
        MacAddress router = intent.nextHop(tuple.source().family()).orElse(local);
        Packet packet = Packet.ip(port.number(), router, local, tuple.source(), tuple.destination(), tuple.protocol());
        return switch (tuple.protocol()) {
            case Tuple.TCP ->
                packet.with(Field.TCP_SRC, tuple.sourcePort()).with(Field.TCP_DST, tuple.destinationPort());
            case Tuple.UDP ->
                packet.with(Field.UDP_SRC, tuple.sourcePort()).with(Field.UDP_DST, tuple.destinationPort());
            default -> packet;
        };
    }
}
