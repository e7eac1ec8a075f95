package io.quorumlb.node.wire;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.install.TrafficCounting;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.dataplane.RatedCount;
import io.quorumlb.node.core.state.dataplane.TrafficView;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.DropCause;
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
     * @param wanted the pool and listener to filter by; empty or unknown names are not an error
     */
    public static NodeCounters toWire(NodeState state, GetCountersRequest wanted, MonotonicTime now) {
        var counters = NodeCounters.newBuilder()
                .setNode(state.settings().self().value())
                .setAnswered(true);
        Optional<TrafficView> view = TrafficCounting.view(state, now);
        if (view.isEmpty()) {
            return counters.setReason("the switch has not been read yet").build();
        }
        Model model = state.cluster().model();
        TrafficView traffic = view.get();
        counters.setAgeMillis(WireField.millis(traffic.age())).setEchoed(toWire(traffic.echoed()));
        traffic.listeners().stream()
                .filter(of -> isWanted(wanted.getListener(), of.listener().name()))
                .forEach(of -> counters.addListeners(toWire(of, model)));
        traffic.vips()
                .forEach((vip, of) -> counters.addVips(VipCounters.newBuilder()
                        .setVip(vip.toString())
                        .setReceived(toWire(of.received()))
                        .setReturned(toWire(of.returned()))));
        if (wanted.getListenersOnly()) {
            return counters.build();
        }
        traffic.members().stream()
                .filter(of -> isWanted(wanted.getListener(), of.listener().name()))
                .filter(of -> isWanted(wanted.getPool(), name(model, of.member().poolId())))
                .forEach(of -> counters.addMembers(toWire(of, model)));
        traffic.drops().forEach(of -> counters.addDrops(toWire(of)));
        traffic.leaving().stream()
                .filter(of -> isWanted(wanted.getPool(), name(model, of.member().poolId())))
                .forEach(of -> counters.addLeaving(LeavingMember.newBuilder()
                        .setPool(name(model, of.member().poolId()))
                        .setMemberId(of.member().id())
                        .setMember(of.member().name())
                        .setConnections(of.connections())));
        return counters.build();
    }

    private static boolean isWanted(String wanted, String name) {
        return wanted.isEmpty() || wanted.equals(name);
    }

    private static ListenerCounters toWire(TrafficView.OfListener of, Model model) {
        Listener listener = of.listener();
        return ListenerCounters.newBuilder()
                .setListenerId(listener.id())
                .setListener(listener.name())
                .setVip(listener.vip().toString())
                .setProtocol(ModelCodec.toWire(listener, model).getProtocol())
                .setPorts(ports(listener.traffic()))
                .setReceived(toWire(of.received()))
                .setReturned(toWire(of.returned()))
                .build();
    }

    /** Formats a listener's ports: {@code 80}, {@code 9000-9100} or {@code all}. */
    private static String ports(Traffic traffic) {
        return switch (traffic) {
            case Traffic.Ports(var _, PortRange ports, var _) -> ports.toString();
            case Traffic.AllPorts _, Traffic.Everything _ -> "all";
        };
    }

    private static MemberCounters toWire(TrafficView.OfMember of, Model model) {
        return MemberCounters.newBuilder()
                .setListenerId(of.listener().id())
                .setListener(of.listener().name())
                .setPool(name(model, of.member().poolId()))
                .setMemberId(of.member().id())
                .setMember(of.member().name())
                .setAddress(of.member().key().toString())
                .setForwarded(toWire(of.forwarded()))
                .setReturned(toWire(of.returned()))
                .build();
    }

    private static DropCounters toWire(TrafficView.OfDrop of) {
        return DropCounters.newBuilder()
                .setCause(DROP_CAUSE.toWire(of.drop().cause()))
                .setTable(of.drop().table())
                .setPool(of.pool())
                .setMember(of.member())
                .setDropped(toWire(of.dropped()))
                .build();
    }

    private static String name(Model model, int poolId) {
        return model.pools().find(poolId).map(Pool::name).orElse("");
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
