package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Encodes and decodes match fields: OXM headers, values and masks (OpenFlow 1.5.1, 7.2.3). */
final class OxmCodec {
    private static final int MATCH_HEADER_LENGTH = 4;
    private static final int OXM_HEADER_LENGTH = 4;
    private static final int HAS_MASK = 1 << 8;
    private static final int OFPXMC_PACKET_REGS = 0x8001;
    private static final int OFPXMC_EXPERIMENTER = 0xffff;
    /** The only experimenter whose fields this program uses. Its ID follows the header and counts as payload. */
    private static final int NSH_EXPERIMENTER = 0x005a_d650;

    private static final int REGISTERS_CLASS = Field.REG0.oxmClass();
    private static final int REGISTER_BYTES = 4;
    /** Number of registers. Higher numbers in the same OXM class are other fields. */
    private static final int REGISTERS = 16;

    private static final Map<Integer, Field> FIELDS = new HashMap<>();

    static {
        for (Field field : Field.values()) {
            FIELDS.put(header(field), field);
        }
        // Open vSwitch dumps push and pop with the older Nicira names of these fields.
        FIELDS.putAll(Map.of(
                0x0000_0e04,
                Field.IPV4_SRC,
                0x0000_1004,
                Field.IPV4_DST,
                0x0000_1202,
                Field.TCP_SRC,
                0x0000_1402,
                Field.TCP_DST,
                0x0000_1602,
                Field.UDP_SRC,
                0x0000_1802,
                Field.UDP_DST,
                0x0001_2610,
                Field.IPV6_SRC,
                0x0001_2810,
                Field.IPV6_DST));
    }

    private OxmCodec() {}

    /** Returns the four-byte header of an unmasked field; it also names the field in copy_field and multipath. */
    static int header(Field field) {
        return (field.oxmClass() << 16) | (field.number() << 9) | (field.bytes() + idBytes(field.oxmClass()));
    }

    private static int idBytes(int oxmClass) {
        return oxmClass == OFPXMC_EXPERIMENTER ? Integer.BYTES : 0;
    }

    /** Writes the name of a field: its unmasked header and, if it has one, the experimenter ID. */
    static void encodeName(Field field, ByteBuf out) {
        encodeHeader(header(field), out);
    }

    private static void encodeHeader(int header, ByteBuf out) {
        out.writeInt(header);
        if (header >>> 16 == OFPXMC_EXPERIMENTER) {
            out.writeInt(NSH_EXPERIMENTER);
        }
    }

    /** Reads the name of a field; empty if this program does not use the field. */
    static Optional<Field> decodeName(ByteBuf in) {
        int header = in.readInt();
        return skipKnownId(header, in) ? field(header) : Optional.empty();
    }

    private static boolean skipKnownId(int header, ByteBuf in) {
        return header >>> 16 != OFPXMC_EXPERIMENTER
                || (in.isReadable(Integer.BYTES) && in.readInt() == NSH_EXPERIMENTER);
    }

    /** Returns the field for an unmasked header, or empty if this program does not use the field. */
    static Optional<Field> field(int header) {
        return Optional.ofNullable(FIELDS.get(header));
    }

    /** Writes one field with its value and, unless it covers the whole field, its mask. */
    static void encode(Match.Term term, ByteBuf out) {
        Field field = term.field();
        if (term.isExact()) {
            encodeName(field, out);
            encodeWords(term.high(), term.value(), field, out);
        } else {
            encodeHeader((header(field) | HAS_MASK) + field.bytes(), out);
            encodeWords(term.high(), term.value(), field, out);
            encodeWords(term.maskHigh(), term.mask(), field, out);
        }
    }

    private static void encodeWords(long high, long low, Field field, ByteBuf out) {
        int lowBytes = Math.min(field.bytes(), Long.BYTES);
        Wire.writeUnsigned(out, high, field.bytes() - lowBytes);
        Wire.writeUnsigned(out, low, lowBytes);
    }

    /** Writes a match with its header and padding. */
    static void encode(Match match, ByteBuf out) {
        int start = out.writerIndex();
        out.writeShort(Wire.OFPMT_OXM).writeShort(0);
        for (Match.Term term : match.terms()) {
            encode(term, out);
        }
        out.writeBytes(ByteBufUtil.decodeHexDump(match.unrecognised()));
        out.setShort(start + 2, out.writerIndex() - start);
        Wire.pad(out, start);
    }

    /**
     * Reads a match with its header and padding. Unknown fields are preserved as bytes.
     *
     * @throws MalformedMessageException if the match is malformed
     */
    static Match decodeMatch(ByteBuf in) {
        int type = in.getUnsignedShort(in.readerIndex());
        if (type != Wire.OFPMT_OXM) {
            throw new MalformedMessageException("match type must be 1 (OXM), got " + type);
        }
        ByteBuf oxms = Wire.sliceTlv(in, MATCH_HEADER_LENGTH, "match");
        Wire.slice(in, Wire.padded(oxms.readableBytes()) - oxms.readableBytes(), "match padding");
        oxms.skipBytes(MATCH_HEADER_LENGTH);
        var terms = new ArrayList<Match.Term>();
        var unrecognised = new StringBuilder();
        while (oxms.isReadable()) {
            ByteBuf oxm = oxm(oxms);
            int start = oxm.readerIndex();
            int length = oxm.readableBytes();
            if (!decodeRegisterPair(oxm, terms)) {
                oxm.readerIndex(start);
                decode(oxm)
                        .ifPresentOrElse(
                                terms::add, () -> unrecognised.append(ByteBufUtil.hexDump(oxm, start, length)));
            }
        }
        return new Match(terms, unrecognised.toString());
    }

    /**
     * Reads a register pair. In OpenFlow 1.5, Open vSwitch dumps two registers as one 64-bit field, however they were
     * written.
     *
     * @return true if the field was a pair and each matched half is a register that this program knows
     */
    private static boolean decodeRegisterPair(ByteBuf oxm, List<Match.Term> terms) {
        int header = oxm.readInt();
        boolean masked = (header & HAS_MASK) != 0;
        if (header >>> 16 != OFPXMC_PACKET_REGS || (header & 0xff) != (masked ? 4 : 2) * REGISTER_BYTES) {
            return false;
        }
        int first = ((header >>> 9) & 0x7f) * 2;
        long values = oxm.readLong();
        long masks = masked ? oxm.readLong() : -1;
        var halves = new ArrayList<Match.Term>(2);
        for (int half = 0; half < 2; half++) {
            int shift = half == 0 ? 32 : 0;
            long mask = (masks >>> shift) & 0xffff_ffffL;
            if (mask == 0) {
                continue;
            }
            Field register = first + half < REGISTERS
                    ? FIELDS.get((REGISTERS_CLASS << 16) | ((first + half) << 9) | REGISTER_BYTES)
                    : null;
            if (register == null) {
                return false;
            }
            halves.add(new Match.Term(register, (values >>> shift) & 0xffff_ffffL, mask));
        }
        terms.addAll(halves);
        return true;
    }

    /** Reads one field with its value and mask; empty if this program does not use the field. */
    static Optional<Match.Term> decode(ByteBuf oxm) {
        int header = oxm.readInt();
        boolean masked = (header & HAS_MASK) != 0;
        int idBytes = idBytes(header >>> 16);
        int payload = (header & 0xff) - idBytes;
        int unmasked = masked ? (header & ~HAS_MASK & ~0xff) | (payload / 2 + idBytes) : header;
        Field field = FIELDS.get(unmasked);
        if (field == null || !skipKnownId(header, oxm) || payload != (masked ? 2 : 1) * field.bytes()) {
            return Optional.empty();
        }
        int lowBytes = Math.min(field.bytes(), Long.BYTES);
        int highBytes = field.bytes() - lowBytes;
        long high = Wire.readUnsigned(oxm, highBytes);
        long value = Wire.readUnsigned(oxm, lowBytes);
        long maskHigh = masked ? Wire.readUnsigned(oxm, highBytes) : field.fullMaskHigh();
        long mask = masked ? Wire.readUnsigned(oxm, lowBytes) : field.fullMask();
        if ((mask | maskHigh) == 0
                || ((value | mask) & ~field.fullMask()) != 0
                || ((high | maskHigh) & ~field.fullMaskHigh()) != 0) {
            return Optional.empty();
        }
        return Optional.of(new Match.Term(field, high, value, maskHigh, mask));
    }

    /** Slices the next field, header and payload. */
    static ByteBuf oxm(ByteBuf in) {
        if (in.readableBytes() < OXM_HEADER_LENGTH) {
            throw new MalformedMessageException("a match field needs 4 bytes, only " + in.readableBytes() + " left");
        }
        int payload = in.getUnsignedByte(in.readerIndex() + 3);
        return Wire.slice(in, OXM_HEADER_LENGTH + payload, "match field");
    }
}
