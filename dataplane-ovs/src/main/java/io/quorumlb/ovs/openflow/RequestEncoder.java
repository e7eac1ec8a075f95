package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.util.List;

/** Encodes requests, appending each to a buffer. Flow-mods are in {@link FlowModEncoder}. */
final class RequestEncoder {
    private static final Match FROM_CONTROLLER =
            Match.of().with(Field.IN_PORT, Integer.toUnsignedLong(Wire.OFPP_CONTROLLER));
    private static final int OFPBF_ATOMIC = 1;
    private static final int OFPBF_ORDERED = 2;
    private static final int BUNDLE_FLAGS = OFPBF_ATOMIC | OFPBF_ORDERED;

    private static final int NXT_CT_FLUSH_ZONE = 29;
    private static final int NXT_CT_FLUSH = 32;
    private static final int NXT_CT_ORIG_TUPLE = 0;
    private static final int NXT_CT_ZONE_ID = 2;
    private static final int NXT_CT_TUPLE_SRC = 0;
    private static final int NXT_CT_TUPLE_DST = 1;
    private static final int NXT_CT_TUPLE_SRC_PORT = 2;
    private static final int NXT_CT_TUPLE_DST_PORT = 3;
    /** A header of 8 bytes, two addresses of 24 and two ports of 8. */
    private static final int CT_TUPLE_LENGTH = 72;

    private static final int OFPFMF_ADD = 1 << 1;
    private static final int OFPFMF_REMOVED = 1 << 2;
    private static final int OFPFMF_MODIFY = 1 << 3;
    private static final int OFPFMC_ADD = 0;

    private RequestEncoder() {}

    /** Writes a hello that offers only version 1.5. */
    static void hello(int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_HELLO, xid);
        out.writeShort(1).writeShort(8).writeInt(1 << Wire.VERSION);
        Wire.finish(out, start);
    }

    static void echoRequest(int xid, ByteBuf out) {
        Wire.finish(out, Wire.begin(out, Wire.OFPT_ECHO_REQUEST, xid));
    }

    static void echoReply(Message.EchoRequest request, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_ECHO_REPLY, request.xid());
        out.writeBytes(ByteBufUtil.decodeHexDump(request.payload()));
        Wire.finish(out, start);
    }

    static void featuresRequest(int xid, ByteBuf out) {
        Wire.finish(out, Wire.begin(out, Wire.OFPT_FEATURES_REQUEST, xid));
    }

    static void barrierRequest(int xid, ByteBuf out) {
        Wire.finish(out, Wire.begin(out, Wire.OFPT_BARRIER_REQUEST, xid));
    }

    /** Writes a packet-out to a port, bypassing all tables. */
    static void packetOut(int port, byte[] frame, int xid, ByteBuf out) {
        packetOut(frame, List.of(new Action.Output(port)), xid, out);
    }

    /** Requests all ports. */
    static void portsRequest(int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_MULTIPART_REQUEST, xid);
        out.writeShort(Wire.OFPMP_PORT_DESC).writeShort(0).writeZero(4);
        out.writeInt(Wire.OFPP_ANY).writeZero(4);
        Wire.finish(out, start);
    }

    /** Requests the selected flows, with their counters. */
    static void flowsRequest(int xid, FlowFilter filter, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_MULTIPART_REQUEST, xid);
        out.writeShort(Wire.OFPMP_FLOW_DESC).writeShort(0).writeZero(4);
        out.writeByte(filter.table()).writeZero(3);
        out.writeInt(Wire.OFPP_ANY).writeInt(Wire.OFPG_ANY).writeZero(4);
        out.writeLong(filter.value()).writeLong(filter.mask());
        OxmCodec.encode(filter.match(), out);
        Wire.finish(out, start);
    }

    /** Subscribes to flow changes in the filters' tables, without an initial dump. A monitor's ID is its table. */
    static void flowMonitorRequest(int xid, List<FlowFilter> filters, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_MULTIPART_REQUEST, xid);
        out.writeShort(Wire.OFPMP_FLOW_MONITOR).writeShort(0).writeZero(4);
        for (FlowFilter filter : filters) {
            out.writeInt(filter.table()).writeInt(Wire.OFPP_ANY).writeInt(Wire.OFPG_ANY);
            out.writeShort(OFPFMF_ADD | OFPFMF_REMOVED | OFPFMF_MODIFY);
            out.writeByte(filter.table()).writeByte(OFPFMC_ADD);
            out.writeShort(Wire.OFPMT_OXM).writeShort(4).writeZero(4);
        }
        Wire.finish(out, start);
    }

    /** Requests the statistics of all tables. */
    static void tablesRequest(int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_MULTIPART_REQUEST, xid);
        out.writeShort(Wire.OFPMP_TABLE_STATS).writeShort(0).writeZero(4);
        Wire.finish(out, start);
    }

    /** Requests all groups. */
    static void groupsRequest(int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_MULTIPART_REQUEST, xid);
        out.writeShort(Wire.OFPMP_GROUP_DESC).writeShort(0).writeZero(4);
        out.writeInt(Wire.OFPG_ALL).writeZero(4);
        Wire.finish(out, start);
    }

    /** Subscribes this connection to untruncated packet-ins. */
    static void subscribePacketIns(int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_SET_CONFIG, xid);
        out.writeShort(0).writeShort(0xffff);
        Wire.finish(out, start);
    }

    /** Flushes a conntrack zone in the bridge's datapath. */
    static void flushZone(int zone, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_EXPERIMENTER, xid);
        out.writeInt(Wire.NX_VENDOR_ID).writeInt(NXT_CT_FLUSH_ZONE);
        out.writeZero(6).writeShort(zone);
        Wire.finish(out, start);
    }

    /** Deletes one conntrack entry. Open vSwitch supports this from version 3.1. */
    static void flushConnection(PacketInResponse.FlushConnection flush, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_EXPERIMENTER, xid);
        out.writeInt(Wire.NX_VENDOR_ID).writeInt(NXT_CT_FLUSH);
        out.writeByte(flush.protocol()).writeZero(7);
        out.writeShort(NXT_CT_ORIG_TUPLE).writeShort(CT_TUPLE_LENGTH).writeZero(4);
        addressProperty(NXT_CT_TUPLE_SRC, flush.source(), out);
        addressProperty(NXT_CT_TUPLE_DST, flush.destination(), out);
        shortProperty(NXT_CT_TUPLE_SRC_PORT, flush.sourcePort(), out);
        shortProperty(NXT_CT_TUPLE_DST_PORT, flush.destinationPort(), out);
        shortProperty(NXT_CT_ZONE_ID, flush.zone(), out);
        Wire.finish(out, start);
    }

    /** Writes an IPv6 address, or an IPv4 address mapped to one. */
    private static void addressProperty(int type, IpAddress address, ByteBuf out) {
        out.writeShort(type).writeShort(20);
        if (address.family() == IpFamily.IPV4) {
            out.writeZero(10).writeShort(0xffff);
        }
        out.writeBytes(address.bytes()).writeZero(4);
    }

    private static void shortProperty(int type, int value, ByteBuf out) {
        out.writeShort(type).writeShort(8).writeShort(value).writeZero(2);
    }

    /** Writes a packet-out with the given actions. */
    static void packetOut(byte[] frame, List<Action> actions, int xid, ByteBuf out) {
        packetOut(FROM_CONTROLLER, frame, actions, xid, out);
    }

    /** Writes a packet-out whose packet has the given pipeline fields, such as an input port. */
    static void packetOut(Match fields, byte[] frame, List<Action> actions, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_PACKET_OUT, xid);
        out.writeInt(Wire.OFP_NO_BUFFER).writeShort(0).writeZero(2);
        OxmCodec.encode(fields, out);
        int begin = out.writerIndex();
        actions.forEach(action -> ActionCodec.encode(action, out));
        out.setShort(start + Wire.HEADER_LENGTH + 4, out.writerIndex() - begin);
        out.writeBytes(frame);
        Wire.finish(out, start);
    }

    /** Writes a control message for an atomic, ordered bundle. */
    static void bundleControl(int bundle, BundleStep step, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_BUNDLE_CONTROL, xid);
        out.writeInt(bundle).writeShort(step.number()).writeShort(BUNDLE_FLAGS);
        Wire.finish(out, start);
    }

    /** Starts a bundle-add message that wraps the next message written; {@link Wire#finish} ends it. */
    static int beginBundleAdd(int bundle, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_BUNDLE_ADD_MESSAGE, xid);
        out.writeInt(bundle).writeZero(2).writeShort(BUNDLE_FLAGS);
        return start;
    }
}
