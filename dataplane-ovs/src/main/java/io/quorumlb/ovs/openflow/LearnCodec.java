package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import java.util.Map;
import java.util.Optional;

/** Encodes and decodes the body of the Nicira {@code learn} action, as far as {@link Action.Learn} models it. */
final class LearnCodec {
    static final int NXAST_LEARN = 16;

    private static final int NX_LEARN_F_DELETE_LEARNED = 2;
    /** In the header of a field specification: the source is a constant, and the destination is a match field. */
    private static final int IMMEDIATE_TO_MATCH = 1 << 13;
    /** The fixed part, after the vendor header. */
    private static final int FIXED_BYTES = 22;
    /** A field header and a bit offset. */
    private static final int SUBFIELD_BYTES = 6;

    /** The fields that a learned flow may match, with the NXM headers that Open vSwitch always dumps for them. */
    private static final Map<Field, Integer> NXM_HEADERS = Map.of(
            Field.ETH_TYPE, 0x0000_0602,
            Field.IP_PROTO, 0x0000_0c01,
            Field.ARP_OP, 0x0000_1e02,
            Field.ARP_TPA, 0x0000_2204,
            Field.ICMPV6_TYPE, 0x0001_2a01,
            Field.ICMPV6_CODE, 0x0001_2c01,
            Field.ND_TARGET, 0x0001_2e10);

    private LearnCodec() {}

    /** Writes the action from its subtype on, without padding. */
    static void encode(Action.Learn learn, ByteBuf out) {
        out.writeShort(NXAST_LEARN).writeShort(0).writeShort(0);
        out.writeShort(learn.key().priority()).writeLong(learn.cookie());
        out.writeShort(NX_LEARN_F_DELETE_LEARNED).writeByte(learn.key().table()).writeZero(5);
        for (Match.Term term : learn.key().match().terms()) {
            Field field = term.field();
            Integer header = NXM_HEADERS.get(field);
            if (header == null) {
                throw new IllegalArgumentException("learn: field %s is not supported".formatted(field.ovsName()));
            }
            int lowBytes = Math.min(valueBytes(field.bits()), Long.BYTES);
            out.writeShort(IMMEDIATE_TO_MATCH | field.bits());
            Wire.writeUnsigned(out, term.high(), valueBytes(field.bits()) - lowBytes);
            Wire.writeUnsigned(out, term.value(), lowBytes);
            out.writeInt(header).writeShort(0);
        }
    }

    /** Reads the action after its subtype; empty for any form that this program does not write. */
    static Optional<Action> decode(ByteBuf in) {
        if (in.readableBytes() < FIXED_BYTES || in.readInt() != 0) {
            return Optional.empty();
        }
        int priority = in.readUnsignedShort();
        long cookie = in.readLong();
        int flags = in.readUnsignedShort();
        int table = in.readUnsignedByte();
        in.skipBytes(1);
        if (in.readInt() != 0 || flags != NX_LEARN_F_DELETE_LEARNED || table == Wire.OFPTT_ALL) {
            return Optional.empty();
        }
        Match match = Match.of();
        // The padding reads as a specification header of zero.
        while (in.readableBytes() >= Short.BYTES && in.getShort(in.readerIndex()) != 0) {
            Optional<Match.Term> term = decodeTerm(in);
            if (term.isEmpty() || match.term(term.get().field()).isPresent()) {
                return Optional.empty();
            }
            match = match.with(term.get());
        }
        return Optional.of(new Action.Learn(new FlowKey(table, priority, match), cookie));
    }

    private static Optional<Match.Term> decodeTerm(ByteBuf in) {
        int bits = in.readUnsignedShort() ^ IMMEDIATE_TO_MATCH;
        if (bits > 2 * Long.SIZE || in.readableBytes() < valueBytes(bits) + SUBFIELD_BYTES) {
            return Optional.empty();
        }
        int lowBytes = Math.min(valueBytes(bits), Long.BYTES);
        long high = Wire.readUnsigned(in, valueBytes(bits) - lowBytes);
        long value = Wire.readUnsigned(in, lowBytes);
        int header = in.readInt();
        int offset = in.readUnsignedShort();
        return NXM_HEADERS.entrySet().stream()
                .filter(entry -> entry.getValue() == header)
                .map(Map.Entry::getKey)
                .filter(field -> offset == 0 && bits == field.bits() && (value & ~field.fullMask()) == 0)
                .findFirst()
                .map(field -> new Match.Term(field, high, value, field.fullMaskHigh(), field.fullMask()));
    }

    /** A constant takes a whole number of 16-bit words. */
    private static int valueBytes(int bits) {
        return Math.ceilDiv(bits, Short.SIZE) * Short.BYTES;
    }
}
