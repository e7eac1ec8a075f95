package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Match;
import java.util.ArrayList;
import java.util.List;

/** Decodes flow dumps: flow descriptions with OXS statistics (OpenFlow 1.5.1, 7.3.5.2 and 7.2.4). */
final class FlowDescriptionDecoder {
    private static final int FIXED_LENGTH = 24;
    private static final int STATS_HEADER_LENGTH = 4;
    private static final int OFPXSC_OPENFLOW_BASIC = 0x8002;
    private static final int OFPXST_OFB_PACKET_COUNT = 4;
    private static final int OFPXST_OFB_BYTE_COUNT = 5;
    private static final int COUNTER_LENGTH = 8;

    private FlowDescriptionDecoder() {}

    /** Reads entries until the end of the buffer. */
    static List<InstalledFlow> decodeAll(ByteBuf in) {
        var flows = new ArrayList<InstalledFlow>();
        while (in.isReadable()) {
            int length = in.readableBytes() < 2 ? 0 : in.getUnsignedShort(in.readerIndex());
            if (length < FIXED_LENGTH) {
                throw new MalformedMessageException(
                        "flow description length must be at least " + FIXED_LENGTH + ", got " + length);
            }
            flows.add(decode(Wire.slice(in, length, "flow description")));
        }
        return flows;
    }

    private static InstalledFlow decode(ByteBuf in) {
        in.skipBytes(4);
        int table = in.readUnsignedByte();
        in.skipBytes(1);
        int priority = in.readUnsignedShort();
        var lifetime = new Flow.Lifetime(in.readUnsignedShort(), in.readUnsignedShort());
        in.skipBytes(4); // flags and importance do not change how packets are treated
        long cookie = in.readLong();
        Match match = OxmCodec.decodeMatch(in);
        Stats stats = Stats.decode(in);
        var key = new FlowKey(table, priority, match);
        var flow = new Flow(key, cookie, InstructionCodec.decodeAll(in), lifetime);
        return new InstalledFlow(flow, stats.packets, stats.bytes);
    }

    private record Stats(long packets, long bytes) {
        static Stats decode(ByteBuf in) {
            ByteBuf stats = Wire.sliceTlv(in, STATS_HEADER_LENGTH, "flow statistics");
            Wire.slice(in, Wire.padded(stats.readableBytes()) - stats.readableBytes(), "padding of statistics");
            stats.skipBytes(STATS_HEADER_LENGTH);
            long packets = 0;
            long bytes = 0;
            while (stats.isReadable()) {
                int oxsClass = stats.readUnsignedShort();
                int number = stats.readUnsignedByte() >>> 1;
                int length = stats.readUnsignedByte();
                if (oxsClass != OFPXSC_OPENFLOW_BASIC || length != COUNTER_LENGTH || length > stats.readableBytes()) {
                    Wire.slice(stats, length, "statistics field");
                    continue;
                }
                switch (number) {
                    case OFPXST_OFB_PACKET_COUNT -> packets = stats.readLong();
                    case OFPXST_OFB_BYTE_COUNT -> bytes = stats.readLong();
                    // Times and the flow count are not used.
                    default -> stats.skipBytes(length);
                }
            }
            return new Stats(packets, bytes);
        }
    }
}
