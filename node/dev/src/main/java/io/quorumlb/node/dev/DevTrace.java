package io.quorumlb.node.dev;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.PacketPath;
import io.quorumlb.ovs.pipeline.PipelineTable;
import io.quorumlb.ovs.pipeline.SourceNatFlows;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import io.quorumlb.ovs.pipeline.TraceReader;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;

/** Traces a client's packet through a simulated switch. */
final class DevTrace {
    private DevTrace() {}

    /**
     * Returns the packet's path through the switch's flows.
     *
     * @throws DatapathException if the switch is disconnected
     */
    static PacketPath of(DevSwitch devSwitch, SwitchIntent intent, Tuple tuple) throws DatapathException {
        if (!devSwitch.connected()) {
            throw new DatapathException(DatapathException.Outcome.UNREACHABLE, "the switch does not respond");
        }
        // Like a trace in Open vSwitch, the packet is not passed on to a peer.
        Packet packet = packet(intent, tuple).with(SourceNatFlows.STAGE, SourceNatFlows.TRACED);
        var end = new AtomicReference<>(packet);
        Verdict verdict = devSwitch.trace(packet, end::set);
        // A rejected client gets a pool but no slot: it skips the slot function, or ends there.
        boolean hashed = verdict.path().stream().anyMatch(flow -> flow.table() == PipelineTable.SLOT_FUNCTION.id())
                && verdict.path().getLast().table() != PipelineTable.SLOT_FUNCTION.id();
        return new PacketPath(
                register(end.get(), Field.REG3),
                register(end.get(), Field.REG0),
                hashed ? OptionalInt.of(slot(verdict, end.get())) : OptionalInt.empty(),
                register(end.get(), Field.REG2),
                verdict instanceof Verdict.Sent sent
                        ? OptionalInt.of(sent.first().port())
                        : OptionalInt.empty(),
                verdict instanceof Verdict.Sent sent
                        ? Optional.of(sent.first().packet().destinationMac())
                        : Optional.empty(),
                verdict instanceof Verdict.Dropped dropped ? drop(devSwitch, dropped) : "",
                PacketPath.Source.TRACED);
    }

    /** Reads the slot from the matched flow, because later tables, such as the handover's, reuse its register. */
    private static int slot(Verdict verdict, Packet end) {
        return verdict.path().stream()
                .filter(flow -> flow.table() == PipelineTable.SLOTS.id())
                .flatMap(flow -> flow.match().term(Field.REG1).stream())
                .mapToInt(slot -> (int) slot.value())
                .findFirst()
                .orElseGet(() -> (int) end.get(Field.REG1));
    }

    private static String drop(DevSwitch devSwitch, Verdict.Dropped dropped) {
        Optional<Flow> last = dropped.path().isEmpty() || dropped.cause() == Verdict.Cause.NO_FLOW
                ? Optional.empty()
                : devSwitch.flow(dropped.path().getLast());
        return last.map(flow -> TraceReader.dropReason(flow.key().table(), flow.cookie()))
                .orElseGet(() -> "dropped by table %d: no flow matches the packet".formatted(dropped.table()));
    }

    private static OptionalInt register(Packet packet, Field field) {
        int value = (int) packet.get(field);
        return value == 0 ? OptionalInt.empty() : OptionalInt.of(value);
    }

    private static Packet packet(SwitchIntent intent, Tuple tuple) {
        SwitchIntent.Port port = intent.portOf(tuple.destination());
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
