package io.quorumlb.ovs.pipeline.trace;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The path of a client's packet through a switch, up to the point where it leaves or is dropped.
 *
 * @param listener the matching listener
 * @param slotSet the slot set: a pool ID, or the number of a pool's fail-open set
 * @param slot the packet's slot, of the larger slot count while a handover reduces it
 * @param member the receiving member: the slot's owner, or its previous owner during a handover
 * @param port OpenFlow output port; empty if the packet is dropped
 * @param mac Ethernet destination on output; empty if the packet is dropped
 * @param drop readable reason for the drop; empty if the packet is forwarded
 * @param source the method that determined the slot
 */
public record PacketPath(
        OptionalInt listener,
        OptionalInt slotSet,
        OptionalInt slot,
        OptionalInt member,
        OptionalInt port,
        Optional<MacAddress> mac,
        String drop,
        Source source) {
    /** The method that determined a slot. */
    public enum Source {
        /** Computed from the formula and the committed table. */
        PREDICTED,
        /** Traced by the switch. */
        TRACED,
        /** Measured with a real packet. */
        SENT
    }

    /** Predicts the path from the formula and the intent's tables. */
    public static PacketPath predicted(SwitchIntent intent, Tuple tuple) {
        return PathPrediction.of(intent, tuple, OptionalInt.empty());
    }

    /** Predicts the path for comparison with a trace, whose member it accepts if client affinity can explain it. */
    public static PacketPath predicted(SwitchIntent intent, Tuple tuple, PacketPath traced) {
        return PathPrediction.of(intent, tuple, traced.member());
    }

    /** Returns the members that a connection can have without an entry: the slot's owner and the previous owner. */
    public static SortedSet<Integer> candidates(SwitchIntent intent, Tuple tuple) {
        return PathPrediction.candidates(intent, tuple);
    }

    /** Returns the pool that the packet's slot belongs to. */
    public OptionalInt pool() {
        return slotSet.isPresent() ? OptionalInt.of(SlotSets.poolOf(slotSet.getAsInt())) : OptionalInt.empty();
    }

    /** Returns true if the slot is in the fail-open set, which is used when the pool has no eligible member. */
    public boolean failsOpen() {
        return !slotSet.equals(pool());
    }

    /** Returns this path as dropped for the given reason. */
    public PacketPath dropped(String reason) {
        return new PacketPath(listener, slotSet, slot, member, OptionalInt.empty(), Optional.empty(), reason, source);
    }

    /**
     * Continues a trace that ends at the lease gate, which the switch cannot see.
     *
     * @param leased tests whether the node has a lease for the path's listener
     */
    public PacketPath pastLeaseGate(SwitchIntent intent, IntPredicate leased) {
        if (port.isEmpty() || !intent.links().leasePort().equals(Optional.of(port.getAsInt()))) {
            return this;
        }
        return intent.pool(pool().orElse(0)).filter(_ -> listener.stream().anyMatch(leased)).stream()
                .flatMap(served -> served.members().stream())
                .filter(served -> member.equals(OptionalInt.of(served.id())))
                .flatMap(served -> Stream.ofNullable(intent.segments().get(served.segment())))
                .map(segment -> new PacketPath(
                        listener,
                        slotSet,
                        slot,
                        member,
                        OptionalInt.of(segment.port().number()),
                        mac,
                        drop,
                        source))
                .findFirst()
                .orElseGet(() -> dropped(TraceReader.describe(Cookie.Kind.NO_LEASE)));
    }

    /** Returns true if both paths have the same listener, slot, member and output, regardless of their source. */
    public boolean agrees(PacketPath other) {
        return listener.equals(other.listener)
                && slotSet.equals(other.slotSet)
                && slot.equals(other.slot)
                && member.equals(other.member)
                && port.equals(other.port)
                && mac.equals(other.mac);
    }
}
