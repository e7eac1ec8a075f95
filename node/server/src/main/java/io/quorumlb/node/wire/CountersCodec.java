package io.quorumlb.node.wire;

import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.install.state.RatedCount;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.proto.v1.Count;
import io.quorumlb.proto.v1.DropCounters;
import io.quorumlb.proto.v1.GetCountersRequest;
import io.quorumlb.proto.v1.LeavingMember;
import io.quorumlb.proto.v1.ListenerCounters;
import io.quorumlb.proto.v1.MemberCounters;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.VipCounters;
import java.util.Optional;

/**
 * Converts a node's switch counters to their wire form. There is no reverse conversion, because nodes relay other
 * nodes' counters unchanged.
 */
public final class CountersCodec {
    private static final WireEnum<DropCause, io.quorumlb.proto.v1.DropCause> DROP_CAUSE =
            WireEnum.of(DropCause.class, io.quorumlb.proto.v1.DropCause.class, "a drop cause");

    private CountersCodec() {}

    /**
     * Returns this node's switch counters, or only a reason if the switch has not been read yet.
     *
     * @param filter the pool and listener to filter by; empty or unknown names are not an error
     */
    public static NodeCounters toWire(NodeState state, GetCountersRequest filter, MonotonicTime now) {
        var counters = NodeCounters.newBuilder()
                .setNode(state.settings().self().value())
                .setAnswered(true);
        Optional<TrafficView> view = TrafficCounters.view(state, now);
        if (view.isEmpty()) {
            return counters.setReason("the switch has not been read yet").build();
        }
        Model model = state.cluster().model();
        TrafficView traffic = view.get();
        counters.setAgeMillis(WireField.millis(traffic.age())).setEchoed(toWire(traffic.echoed()));
        traffic.listeners().stream()
                .filter(entry -> matches(filter.getListener(), entry.listener().name()))
                .forEach(entry -> counters.addListeners(toWire(entry, model)));
        traffic.vips()
                .forEach((vip, entry) -> counters.addVips(VipCounters.newBuilder()
                        .setVip(vip.toString())
                        .setReceived(toWire(entry.received()))
                        .setReturned(toWire(entry.returned()))));
        if (filter.getListenersOnly()) {
            return counters.build();
        }
        var shown = new ShownObjects(model);
        traffic.members().stream()
                .filter(entry -> matches(filter.getListener(), entry.listener().name()))
                .filter(entry -> matches(filter.getPool(), poolName(model, entry.member(), filter)))
                .forEach(entry -> counters.addMembers(toWire(entry, model)
                        .setAddress(shown.address(entry.member()).toString())
                        .setPool(poolName(model, entry.member(), filter))));
        traffic.drops().forEach(entry -> counters.addDrops(toWire(entry)));
        traffic.leaving().stream()
                .filter(entry -> matches(filter.getPool(), poolName(model, entry.member(), filter)))
                .forEach(entry -> counters.addLeaving(LeavingMember.newBuilder()
                        .setPool(poolName(model, entry.member(), filter))
                        .setMemberId(entry.member().id())
                        .setMember(DepartingMembers.reference(entry.member()))
                        .setConnections(entry.connections())));
        return counters.build();
    }

    private static boolean matches(String filter, String name) {
        return filter.isEmpty() || filter.equals(name);
    }

    private static ListenerCounters toWire(TrafficView.OfListener entry, Model model) {
        Listener listener = entry.listener();
        var counters = ListenerCounters.newBuilder();
        if (listener.filtersSources()) {
            counters.setFiltered(toWire(entry.filtered()));
        }
        return counters.setListenerId(listener.id())
                .setListener(listener.name())
                .setVip(listener.vip().toString())
                .setProtocol(ModelCodec.toWire(listener, model).getProtocol())
                .setPorts(ports(listener.traffic()))
                .setForwarding(WireEnums.FORWARDING.toWire(model.forwardingOf(listener.poolId())))
                .setReceived(toWire(entry.received()))
                .setReturned(toWire(entry.returned()))
                .build();
    }

    /** Formats a listener's ports: {@code 80}, {@code 9000-9100} or {@code all}. */
    private static String ports(Traffic traffic) {
        return switch (traffic) {
            case Traffic.Ports(var _, PortRange ports, var _) -> ports.toString();
            case Traffic.AllPorts _, Traffic.Everything _ -> "all";
        };
    }

    private static MemberCounters.Builder toWire(TrafficView.OfMember entry, Model model) {
        return MemberCounters.newBuilder()
                .setListenerId(entry.listener().id())
                .setListener(entry.listener().name())
                .setMemberId(entry.member().id())
                .setMember(DepartingMembers.reference(entry.member()))
                .setForwarding(WireEnums.FORWARDING.toWire(
                        model.forwardingOf(entry.member().poolId())))
                .setForwarded(toWire(entry.forwarded()))
                .setReturned(toWire(entry.returned()));
    }

    private static DropCounters toWire(TrafficView.OfDrop entry) {
        return DropCounters.newBuilder()
                .setCause(DROP_CAUSE.toWire(entry.drop().cause()))
                .setTable(entry.drop().table())
                .setPool(entry.pool())
                .setMember(entry.member())
                .setDropped(toWire(entry.dropped()))
                .build();
    }

    /** A port pool goes by the name of its service, unless the request names it. */
    private static String poolName(Model model, Member member, GetCountersRequest filter) {
        return model.pools()
                .find(member.poolId())
                .map(pool -> pool.name().equals(filter.getPool()) ? pool.name() : pool.configuredName())
                .orElse("");
    }

    private static Count toWire(RatedCount rated) {
        return Count.newBuilder()
                .setPackets(rated.total().packets())
                .setBytes(rated.total().bytes())
                .setPacketsPerSecond(rated.packetsPerSecond())
                .setBytesPerSecond(rated.bytesPerSecond())
                .build();
    }
}
