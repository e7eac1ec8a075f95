package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;

/** Predicts the path of a client's packet from the slot formula and the intent's tables. */
final class PathPrediction {
    private static final int ICMP = 1;
    private static final int ICMPV6 = 58;

    private PathPrediction() {}

    static PacketPath of(SwitchIntent intent, Tuple tuple) {
        Optional<ServedListener> match = intent.listeners().stream()
                .filter(listener -> matches(listener, tuple))
                .min(Comparator.comparingInt(listener -> width(listener.traffic())));
        if (match.isEmpty()) {
            return dropped(OptionalInt.empty(), OptionalInt.empty(), "no listener matches the packet");
        }
        ServedListener listener = match.get();
        int set = SlotSets.activeSet(intent, listener);
        if (SlotSets.nextTable(set) == PipelineTable.SLOTS) {
            return dropped(
                    OptionalInt.of(listener.id()),
                    OptionalInt.of(set),
                    "the pool is empty and the listener rejects the client");
        }
        return intent.pool(SlotSets.poolOf(set))
                .flatMap(pool ->
                        SlotSets.table(pool, set).map(table -> pathThrough(intent, listener, pool, set, table, tuple)))
                .orElseGet(() -> dropped(
                        OptionalInt.of(listener.id()), OptionalInt.of(set), "the pool's slot table is not installed"));
    }

    private static PacketPath pathThrough(
            SwitchIntent intent, ServedListener listener, ServedPool pool, int set, SlotTable table, Tuple tuple) {
        int slot = SlotFormula.slot(
                intent.slotFunction(),
                listener.hash(),
                tuple,
                pool.id(),
                pool.table().slots());
        int owner = previousOwner(pool, set, slot, tuple).orElse(table.owner(slot));
        Optional<ServedMember> member = pool.members().stream()
                .filter(known -> known.id() == owner)
                .filter(known -> intent.segments().containsKey(known.segment()))
                .findFirst();
        Optional<ServedMember> reached =
                member.filter(known -> known.mac().isPresent() && hasSource(intent, pool, known));
        return new PacketPath(
                OptionalInt.of(listener.id()),
                OptionalInt.of(set),
                OptionalInt.of(slot),
                owner == SlotTable.NO_OWNER ? OptionalInt.empty() : OptionalInt.of(owner),
                reached.map(known -> port(intent, known)).orElseGet(OptionalInt::empty),
                reached.flatMap(ServedMember::mac),
                reached.isPresent() ? "" : dropReason(intent, pool, owner, member),
                PacketPath.Source.PREDICTED);
    }

    /** Just after a slot has moved, a UDP flow that the switch does not know goes to the previous owner. */
    private static Optional<Integer> previousOwner(ServedPool pool, int set, int slot, Tuple tuple) {
        if (tuple.protocol() != Tuple.UDP || set != pool.id() || pool.table().owner(slot) == SlotTable.NO_OWNER) {
            return Optional.empty();
        }
        return pool.slotHandover()
                .filter(Handover::learning)
                .map(handover -> handover.previousOwner(slot))
                .filter(previous -> previous != SlotTable.NO_OWNER);
    }

    private static OptionalInt port(SwitchIntent intent, ServedMember member) {
        SegmentPort segment = intent.segments().get(member.segment());
        return segment == null
                ? OptionalInt.empty()
                : OptionalInt.of(segment.port().number());
    }

    private static boolean hasSource(SwitchIntent intent, ServedPool pool, ServedMember member) {
        SegmentPort segment = intent.segments().get(member.segment());
        return pool.forwarding() != Forwarding.SOURCE_NAT
                || (segment != null
                        && segment.sources().stream()
                                .anyMatch(source ->
                                        source.family() == member.address().family()));
    }

    private static String dropReason(SwitchIntent intent, ServedPool pool, int owner, Optional<ServedMember> member) {
        if (owner == SlotTable.NO_OWNER) {
            return "the slot has no owner";
        }
        if (member.isEmpty()) {
            return "this node has no port in the member's segment";
        }
        return hasSource(intent, pool, member.get())
                ? "the member's MAC address is unresolved"
                : "this node has no source address in the member's segment";
    }

    private static PacketPath dropped(OptionalInt listener, OptionalInt slotSet, String reason) {
        return new PacketPath(
                listener,
                slotSet,
                OptionalInt.empty(),
                OptionalInt.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                reason,
                PacketPath.Source.PREDICTED);
    }

    private static boolean matches(ServedListener listener, Tuple tuple) {
        if (!listener.vip().equals(tuple.destination()) || isNeverForwarded(tuple)) {
            return false;
        }
        return switch (listener.traffic()) {
            case Traffic.Ports(var transport, PortRange(int first, int last), var _) ->
                transport.number() == tuple.protocol()
                        && first <= tuple.destinationPort()
                        && tuple.destinationPort() <= last;
            case Traffic.AllPorts(var transport) -> transport.number() == tuple.protocol();
            case Traffic.Everything() -> true;
        };
    }

    /** Port 0 is malformed, and the node handles ICMP itself. */
    private static boolean isNeverForwarded(Tuple tuple) {
        return switch (tuple.protocol()) {
            case Tuple.TCP, Tuple.UDP -> tuple.destinationPort() == 0;
            case ICMP -> tuple.destination().family() == IpFamily.IPV4;
            case ICMPV6 -> tuple.destination().family() == IpFamily.IPV6;
            default -> false;
        };
    }

    /** Returns the width of a listener's match. The narrowest listener wins. */
    static int width(Traffic traffic) {
        return switch (traffic) {
            case Traffic.Ports ports -> ports.ports().last() - ports.ports().first();
            case Traffic.AllPorts _ -> PortRange.PORT_MAX;
            case Traffic.Everything _ -> PortRange.PORT_MAX + 1;
        };
    }
}
