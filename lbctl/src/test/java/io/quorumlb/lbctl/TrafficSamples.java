package io.quorumlb.lbctl;

import io.quorumlb.proto.v1.Count;
import io.quorumlb.proto.v1.DropCause;
import io.quorumlb.proto.v1.DropCounters;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GetCountersResponse;
import io.quorumlb.proto.v1.ListenerCounters;
import io.quorumlb.proto.v1.MemberCounters;
import io.quorumlb.proto.v1.NodeCounters;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.PacketWay;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.SlotSource;
import io.quorumlb.proto.v1.TracePacketResponse;
import io.quorumlb.proto.v1.VipCounters;

/** Sample counters and packet traces. */
final class TrafficSamples {
    private TrafficSamples() {}

    private static Count count(long packets, double perSecond) {
        return Count.newBuilder()
                .setPackets(packets)
                .setBytes(packets * 74)
                .setPacketsPerSecond(perSecond)
                .setBytesPerSecond(perSecond * 74)
                .build();
    }

    private static NodeCounters.Builder counters(String node, int factor) {
        return NodeCounters.newBuilder()
                .setNode(node)
                .setAnswered(true)
                .setAgeMillis(900)
                .addListeners(ListenerCounters.newBuilder()
                        .setListenerId(1)
                        .setListener("web-http")
                        .setVip("10.99.0.10")
                        .setProtocol(Protocol.PROTOCOL_TCP)
                        .setPorts("80")
                        .setReceived(count(factor * 600L, factor * 12.25))
                        .setReturned(count(factor * 500L, factor * 10)))
                .addVips(VipCounters.newBuilder()
                        .setVip("10.99.0.10")
                        .setReceived(count(factor * 600L, factor * 12.25))
                        .setReturned(count(factor * 500L, factor * 10)))
                .addMembers(MemberCounters.newBuilder()
                        .setListenerId(1)
                        .setListener("web-http")
                        .setPool("web")
                        .setMemberId(1)
                        .setMember("be1")
                        .setAddress("10.20.0.2:8080")
                        .setForwarded(count(factor * 600L, factor * 12.25))
                        .setReturned(count(factor * 500L, factor * 10)))
                .setEchoed(count(factor, 0));
    }

    private static DropCounters dropped(DropCause cause, int table, long packets) {
        return DropCounters.newBuilder()
                .setCause(cause)
                .setTable(table)
                .setDropped(count(packets, 0))
                .build();
    }

    /** Two nodes that counted, one of which dropped something, and one that did not answer. */
    static GetCountersResponse counters() {
        DropCounters unknown = dropped(DropCause.DROP_CAUSE_UNKNOWN_PORT, 8, 7);
        DropCounters noMac = dropped(DropCause.DROP_CAUSE_NO_MAC, 21, 2).toBuilder()
                .setPool("web")
                .setMember("be1")
                .build();
        DropCounters never = dropped(DropCause.DROP_CAUSE_TTL, 20, 0);
        return GetCountersResponse.newBuilder()
                .setAnsweredBy("n1")
                .addNodes(counters("n1", 1).addDrops(unknown).addDrops(noMac).addDrops(never))
                .addNodes(counters("n2", 2).addDrops(never))
                .addNodes(NodeCounters.newBuilder().setNode("n3").setReason("no answer in time"))
                .setSum(counters("", 3).addDrops(unknown).addDrops(noMac).addDrops(never))
                .build();
    }

    private static PacketWay.Builder way(int member, SlotSource source) {
        return PacketWay.newBuilder()
                .setListenerId(1)
                .setPoolId(1)
                .setSlot(345)
                .setMemberId(member)
                .setPort(5)
                .setMac("02:00:00:00:14:02")
                .setSource(source);
    }

    private static NodeTrace.Builder trace(String node, int member, SlotSource source) {
        return NodeTrace.newBuilder()
                .setNode(node)
                .setGeneration(5)
                .setPredicted(way(1, SlotSource.SLOT_SOURCE_PREDICTED))
                .setFound(way(member, source))
                .setListener("web-http")
                .setPool("web")
                .setMember("be" + member)
                .setSegment("p2");
    }

    /** All nodes do the same. */
    static TracePacketResponse traced() {
        return TracePacketResponse.newBuilder()
                .setAnsweredBy("n1")
                .addTraces(trace("n1", 1, SlotSource.SLOT_SOURCE_TRACED))
                .addTraces(trace("n2", 1, SlotSource.SLOT_SOURCE_SENT))
                .build();
    }

    /** A source NAT pool behind an owned VIP. The second node has an additional source address. */
    static TracePacketResponse translated() {
        var response = traced().toBuilder();
        response.getTracesBuilderList()
                .forEach(trace ->
                        trace.setForwarding(Forwarding.FORWARDING_SOURCE_NAT).setVipOwner("n2"));
        response.getTracesBuilder(0).addSourceAddresses("10.20.0.251");
        response.getTracesBuilder(1).addSourceAddresses("10.20.0.202").addSourceAddresses("10.20.0.252");
        return response.build();
    }

    /** One node's switch would send it elsewhere, and one drops it. */
    static TracePacketResponse disagreeing() {
        return traced().toBuilder()
                .addTraces(trace("n3", 2, SlotSource.SLOT_SOURCE_TRACED))
                .addTraces(NodeTrace.newBuilder()
                        .setNode("n4")
                        .setFound(
                                PacketWay.newBuilder().setDrop("dropped by table 8: no listener of the VIP takes it")))
                .addDisagreements("n1 and n3: slot 345, member 1; slot 345, member 2")
                .addDisagreements("n1 and n4: slot 345, member 1; slot none, member none")
                .build();
    }

    /** One node cannot ask its switch, and one does not answer. */
    static TracePacketResponse halfTraced() {
        return TracePacketResponse.newBuilder()
                .setAnsweredBy("n1")
                .addTraces(trace("n1", 1, SlotSource.SLOT_SOURCE_TRACED))
                .addTraces(trace("n2", 1, SlotSource.SLOT_SOURCE_TRACED)
                        .clearFound()
                        .setTrouble("2 traces are under way, the most this node makes at once"))
                .addTraces(NodeTrace.newBuilder().setNode("n3").setTrouble("no answer in time"))
                .build();
    }
}
