package io.quorumlb.node.api.event;

import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.state.ClusterChange;
import io.quorumlb.consensus.wire.LoadBalancerCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.NodesCodec;
import io.quorumlb.consensus.wire.PrefixListCodec;
import io.quorumlb.consensus.wire.TimersCodec;
import io.quorumlb.consensus.wire.WireEnum;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.ClusterNodeEvent;
import io.quorumlb.proto.v1.EmptinessEvent;
import io.quorumlb.proto.v1.GatewayEvent;
import io.quorumlb.proto.v1.GenerationEvent;
import io.quorumlb.proto.v1.ListenerEvent;
import io.quorumlb.proto.v1.LoadBalancerEvent;
import io.quorumlb.proto.v1.MaintenanceEvent;
import io.quorumlb.proto.v1.MemberEvent;
import io.quorumlb.proto.v1.PoolEvent;
import io.quorumlb.proto.v1.PrefixListEvent;
import io.quorumlb.proto.v1.SegmentEvent;
import io.quorumlb.proto.v1.ServiceEvent;
import io.quorumlb.proto.v1.TimedMember;
import io.quorumlb.proto.v1.VipEvent;
import io.quorumlb.proto.v1.WatchResponse;

/** Converts committed changes to watch responses. */
final class WatchCodec {
    private static final WireEnum<ClusterChange.Kind, ChangeKind> KIND =
            WireEnum.of(ClusterChange.Kind.class, ChangeKind.class, "a kind of change");

    private WatchCodec() {}

    static WatchResponse toWire(ChangeJournal.Entry entry) {
        var response = WatchResponse.newBuilder().setIndex(entry.index()).setRevision(entry.revision());
        entry.changes().forEach(change -> response.addEvents(toWire(change)));
        return response.build();
    }

    private static ClusterEvent toWire(ClusterChange change) {
        var event = ClusterEvent.newBuilder();
        var filled = switch (change) {
            case ClusterChange.SegmentChanged(var kind, var segment) ->
                event.setSegment(
                        SegmentEvent.newBuilder().setKind(KIND.toWire(kind)).setSegment(ModelCodec.toWire(segment)));
            case ClusterChange.PoolChanged(var kind, var pool) ->
                event.setPool(PoolEvent.newBuilder()
                        .setKind(KIND.toWire(kind))
                        .setPool(ProbeSecrets.masked(ModelCodec.toResponse(pool))));
            case ClusterChange.MemberChanged(var kind, var member, String pool, String segment) ->
                event.setMember(MemberEvent.newBuilder()
                        .setKind(KIND.toWire(kind))
                        .setMember(ModelCodec.toWire(member, pool, segment)));
            case ClusterChange.ListenerChanged(var kind, var listener, String pool) ->
                event.setListener(ListenerEvent.newBuilder()
                        .setKind(KIND.toWire(kind))
                        .setListener(ModelCodec.toWire(listener, pool)));
            case ClusterChange.PrefixListChanged(var kind, var list) ->
                event.setPrefixList(PrefixListEvent.newBuilder()
                        .setKind(KIND.toWire(kind))
                        .setPrefixList(PrefixListCodec.toWire(list)));
            case ClusterChange.LoadBalancerChanged(var kind, var owner) ->
                event.setLoadBalancer(LoadBalancerEvent.newBuilder()
                        .setKind(KIND.toWire(kind))
                        .setLoadBalancer(LoadBalancerCodec.toWire(owner)));
            case ClusterChange.GenerationChanged(var generation, String pool) ->
                event.setGeneration(GenerationEvent.newBuilder()
                        .setPool(pool)
                        .setNumber(generation.number())
                        .setCause(WireEnums.GENERATION_CAUSE.toWire(generation.cause()))
                        .setReason(generation.reason())
                        .setExpectedDigest(generation.expected().hex())
                        .setEligible(generation.eligible().size())
                        .setMembers(generation.memberCount())
                        .setCommittedMillis(generation.committedMillis()));
            case ClusterChange.EmptinessChanged(String pool, boolean empty) ->
                event.setEmptiness(EmptinessEvent.newBuilder().setPool(pool).setEmpty(empty));
            case ClusterChange.ServiceChanged(var node, Service service, String reason) ->
                event.setService(ServiceEvent.newBuilder()
                        .setNode(node.value())
                        .setInService(service == Service.IN)
                        .setReason(reason));
            case ClusterChange.NodeChanged(var kind, var node) ->
                event.setNode(
                        ClusterNodeEvent.newBuilder().setKind(KIND.toWire(kind)).setNode(NodesCodec.toWire(node)));
            case ClusterChange.MaintenanceChanged(var node, var maintenance) -> {
                var maintenanceEvent = MaintenanceEvent.newBuilder().setNode(node.value());
                maintenance.ifPresent(details -> maintenanceEvent.setMaintenance(NodesCodec.toWire(node, details)));
                yield event.setMaintenance(maintenanceEvent);
            }
            case ClusterChange.GatewayChanged(var gateway, var owner) ->
                event.setGateway(GatewayEvent.newBuilder()
                        .setSegmentId(gateway.segmentId())
                        .setHome(gateway.home().value())
                        .setOwner(owner.value()));
            case ClusterChange.VipChanged(var vip, var ownership) -> {
                var vipEvent = VipEvent.newBuilder().setAddress(vip.toString());
                ownership.ifPresent(
                        owner -> vipEvent.setOwner(owner.node().value()).setRevision(owner.revision()));
                yield event.setVip(vipEvent);
            }
            case ClusterChange.SlotFunctionChanged(var function) ->
                event.setSlotFunction(WireEnums.SLOT_FUNCTION.toWire(function));
            case ClusterChange.ProvisionalTakeoverChanged(boolean enabled) -> event.setProvisionalTakeover(enabled);
            case ClusterChange.FailoverTimeChanged(var time) -> event.setFailoverTimeMillis(time.millis());
            case ClusterChange.FeatureLevelChanged(int level) -> event.setFeatureLevel(level);
            case ClusterChange.TimersChanged(String pool, String member, var timers) ->
                event.setTimers(
                        TimedMember.newBuilder().setPool(pool).setMember(member).setTimers(TimersCodec.toWire(timers)));
        };
        return filled.build();
    }
}
