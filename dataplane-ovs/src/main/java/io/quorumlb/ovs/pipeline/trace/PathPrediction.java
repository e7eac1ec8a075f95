package io.quorumlb.ovs.pipeline.trace;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.filter.SourceFilterFlows;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.listener.ListenerFlows;
import io.quorumlb.ovs.pipeline.listener.ListenerSelection;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import io.quorumlb.ovs.pipeline.tunnel.TunnelFlows;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;

/** Predicts the path of a client's packet from the slot formula and the intent's tables. */
final class PathPrediction {
    private PathPrediction() {}

    /** @param traced the member that the switch chose, which only matters with client affinity */
    static PacketPath of(SwitchIntent intent, Tuple tuple, OptionalInt traced) {
        return ListenerSelection.of(intent, tuple)
                .map(listener -> of(intent, listener, tuple, traced))
                .orElseGet(() -> dropped(OptionalInt.empty(), OptionalInt.empty(), "no listener matches the packet"));
    }

    /** Returns the members that a connection can have if it has no entry in the connection table. */
    static SortedSet<Integer> candidates(SwitchIntent intent, Tuple tuple) {
        SortedSet<Integer> members = new TreeSet<>();
        ListenerSelection.of(intent, tuple)
                .map(listener -> SlotChoice.of(intent, listener, tuple))
                .ifPresent(choice -> Collections.addAll(members, choice.owner(), choice.previous()));
        members.remove(SlotTable.NO_OWNER);
        return members;
    }

    private static PacketPath of(SwitchIntent intent, ServedListener listener, Tuple tuple, OptionalInt traced) {
        Optional<Cookie.Kind> filtered = SourceFilterFlows.predictDrop(intent, listener, tuple.source());
        if (filtered.isPresent()) {
            return dropped(OptionalInt.of(listener.id()), OptionalInt.empty(), TraceReader.describe(filtered.get()));
        }
        int set = SlotSets.activeSet(intent, listener);
        SlotChoice choice = SlotChoice.of(intent, listener, tuple);
        boolean udp = tuple.protocol() == Tuple.UDP;
        boolean filling = udp
                && intent.replication().filter(Replication::filling).isPresent()
                && tracksUdp(intent, listener, choice);
        // Just after a change, a UDP flow that the switch does not know goes to the previous owner.
        int chosen = udp && !filling && choice.learning() && keepsUdp(intent, listener, choice.previous())
                ? choice.previous()
                : choice.owner();
        if (traced.isPresent() && affinityAllows(intent, set, choice, traced.getAsInt())) {
            chosen = traced.getAsInt();
        }
        if (choice.slot().isEmpty() && chosen == SlotTable.NO_OWNER) {
            return dropped(
                    OptionalInt.of(listener.id()),
                    OptionalInt.of(set),
                    SlotSets.nextTable(set) == PipelineTable.SLOTS
                            ? "the pool is empty and the listener rejects the client"
                            : "the pool's slot table is not installed");
        }
        Optional<ServedMember> member = member(intent, listener, chosen);
        Forwarding mode = listener.pools().stream()
                .flatMap(id -> intent.pool(id).stream())
                .filter(pool -> member.filter(pool.members()::contains).isPresent())
                .map(ServedPool::forwarding)
                .findFirst()
                .orElse(intent.forwardingOf(listener));
        Optional<ServedMember> reached =
                member.filter(known -> known.mac().isPresent() && hasSource(intent, mode, known));
        var path = new PacketPath(
                OptionalInt.of(listener.id()),
                OptionalInt.of(set),
                choice.slot(),
                chosen == SlotTable.NO_OWNER ? OptionalInt.empty() : OptionalInt.of(chosen),
                reached.map(known -> port(intent, known)).orElseGet(OptionalInt::empty),
                reached.flatMap(ServedMember::mac),
                reached.isPresent() ? "" : dropReason(intent, mode, chosen, member),
                PacketPath.Source.PREDICTED);
        return filling ? path.dropped(TraceReader.FILLING) : path;
    }

    /** Only the switch knows a client's recorded member. It follows that record where the connection is tracked. */
    private static boolean affinityAllows(SwitchIntent intent, int set, SlotChoice choice, int member) {
        return intent.pool(SlotSets.poolOf(set))
                .filter(pool -> pool.forwarding() == Forwarding.SOURCE_NAT || choice.previous() != SlotTable.NO_OWNER)
                .flatMap(ServedPool::affinity)
                .filter(affinity ->
                        member == choice.owner() || affinity.members().contains(member))
                .isPresent();
    }

    private static boolean tracksUdp(SwitchIntent intent, ServedListener listener, SlotChoice choice) {
        return intent.pool(SlotSets.poolOf(SlotSets.activeSet(intent, listener)))
                        .flatMap(ServedPool::slotTracking)
                        .isPresent()
                && (choice.previous() != SlotTable.NO_OWNER
                        || ListenerFlows.flags(intent, listener).isPresent());
    }

    private static boolean keepsUdp(SwitchIntent intent, ServedListener listener, int member) {
        return intent.forwardingOf(listener) != Forwarding.SOURCE_NAT
                && member(intent, listener, member).isPresent()
                && intent.pools().stream()
                        .flatMap(pool -> pool.slotTracking().stream())
                        .noneMatch(tracking -> tracking.lostUdp().contains(member));
    }

    /** Returns a member that the listener reaches through one of this node's ports. */
    private static Optional<ServedMember> member(SwitchIntent intent, ServedListener listener, int id) {
        return intent.pools().stream()
                .filter(pool -> listener.reaches(pool.id()))
                .flatMap(pool -> pool.members().stream())
                .filter(known -> known.id() == id && intent.segments().containsKey(known.segment()))
                .findFirst();
    }

    private static OptionalInt port(SwitchIntent intent, ServedMember member) {
        SegmentPort segment = intent.segments().get(member.segment());
        return segment == null
                ? OptionalInt.empty()
                : OptionalInt.of(segment.port().number());
    }

    private static boolean hasSource(SwitchIntent intent, Forwarding mode, ServedMember member) {
        SegmentPort segment = intent.segments().get(member.segment());
        if (mode == Forwarding.TUNNEL) {
            return member.mac().isEmpty()
                    || TunnelFlows.endpoint(intent, member).isPresent();
        }
        return mode != Forwarding.SOURCE_NAT
                || (segment != null
                        && segment.sources().stream()
                                .anyMatch(source ->
                                        source.family() == member.address().family()));
    }

    private static String dropReason(SwitchIntent intent, Forwarding mode, int owner, Optional<ServedMember> member) {
        if (owner == SlotTable.NO_OWNER) {
            return "the slot has no owner";
        }
        if (member.isEmpty()) {
            return "this node has no port in the member's segment";
        }
        if (mode == Forwarding.TUNNEL && member.get().mac().isPresent()) {
            return TraceReader.NO_TUNNEL;
        }
        return hasSource(intent, mode, member.get())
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
}
