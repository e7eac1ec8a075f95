package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.quorumlb.ovs.flow.Meter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes meters (OpenFlow 1.5.1, 7.3.4.5 and the multipart types METER_STATS and METER_DESC). */
final class MeterCodec {
    private static final int OFPMC_ADD = 0;
    private static final int OFPMC_MODIFY = 1;
    private static final int OFPMC_DELETE = 2;
    private static final int OFPMF_PKTPS = 1 << 1;
    private static final int OFPMF_BURST = 1 << 2;
    private static final int FLAGS = OFPMF_PKTPS | OFPMF_BURST;
    private static final int OFPMBT_DROP = 1;
    private static final int OFPM_ALL = 0xffff_ffff;
    private static final int DROP_BAND_LENGTH = 16;
    private static final int DESCRIPTION_FIXED_LENGTH = 8;
    private static final int STATISTICS_FIXED_LENGTH = 40;
    private static final int BAND_STATISTICS_LENGTH = 16;

    private MeterCodec() {}

    /** Adds a meter. The switch rejects the request if the ID exists. */
    static void add(Meter meter, int xid, ByteBuf out) {
        write(OFPMC_ADD, meter, xid, out);
    }

    /** Modifies a meter. The switch rejects the request if the ID does not exist. */
    static void modify(Meter meter, int xid, ByteBuf out) {
        write(OFPMC_MODIFY, meter, xid, out);
    }

    private static void write(int command, Meter meter, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_METER_MOD, xid);
        out.writeShort(command).writeShort(FLAGS).writeInt(meter.id());
        out.writeShort(OFPMBT_DROP).writeShort(DROP_BAND_LENGTH);
        out.writeInt(meter.rate()).writeInt(meter.burst()).writeZero(4);
        Wire.finish(out, start);
    }

    /** Deletes a meter, and with it all flows that use it. A missing meter is not an error. */
    static void delete(int id, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_METER_MOD, xid);
        out.writeShort(OFPMC_DELETE).writeShort(0).writeInt(id);
        Wire.finish(out, start);
    }

    /** Requests the descriptions or the statistics of all meters. */
    static void request(int multipartType, int xid, ByteBuf out) {
        int start = Wire.begin(out, Wire.OFPT_MULTIPART_REQUEST, xid);
        out.writeShort(multipartType).writeShort(0).writeZero(4);
        out.writeInt(OFPM_ALL).writeZero(4);
        Wire.finish(out, start);
    }

    /**
     * A meter's configuration.
     *
     * @param meter empty if it has a form that this program never writes
     */
    record Description(int id, Optional<Meter> meter) {}

    /** The packets that a meter's first band has dropped. */
    record Drops(int id, long packets, long bytes) {}

    /**
     * Reads meter descriptions until the end of the buffer.
     *
     * @throws MalformedMessageException if a length is wrong
     */
    static List<Description> decodeDescriptions(ByteBuf in) {
        List<Description> descriptions = new ArrayList<>();
        while (in.isReadable()) {
            ByteBuf entry = entry(in, 0, DESCRIPTION_FIXED_LENGTH, "meter description");
            int flags = entry.skipBytes(2).readUnsignedShort();
            int id = entry.readInt();
            descriptions.add(new Description(id, flags == FLAGS ? dropBand(id, entry) : Optional.empty()));
        }
        return descriptions;
    }

    private static Optional<Meter> dropBand(int id, ByteBuf bands) {
        if (bands.readableBytes() != DROP_BAND_LENGTH || bands.readUnsignedShort() != OFPMBT_DROP) {
            return Optional.empty();
        }
        int rate = bands.skipBytes(2).readInt();
        int burst = bands.readInt();
        return id > 0 && rate > 0 && burst > 0 ? Optional.of(new Meter(id, rate, burst)) : Optional.empty();
    }

    /**
     * Reads meter statistics until the end of the buffer.
     *
     * @throws MalformedMessageException if a length is wrong
     */
    static List<Drops> decodeStatistics(ByteBuf in) {
        List<Drops> drops = new ArrayList<>();
        while (in.isReadable()) {
            ByteBuf entry = entry(in, Integer.BYTES, STATISTICS_FIXED_LENGTH, "meter statistics");
            int id = entry.getInt(entry.readerIndex());
            if (entry.skipBytes(STATISTICS_FIXED_LENGTH).readableBytes() >= BAND_STATISTICS_LENGTH) {
                drops.add(new Drops(id, entry.readLong(), entry.readLong()));
            }
        }
        return drops;
    }

    private static ByteBuf entry(ByteBuf in, int lengthAt, int lengthMin, String name) {
        int length = in.readableBytes() < lengthAt + 2 ? 0 : in.getUnsignedShort(in.readerIndex() + lengthAt);
        if (length < lengthMin) {
            throw new MalformedMessageException(name + " length must be at least " + lengthMin + ", got " + length);
        }
        return Wire.slice(in, length, name);
    }
}
