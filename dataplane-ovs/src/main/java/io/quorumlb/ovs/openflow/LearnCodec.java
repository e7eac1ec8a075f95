package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Encodes and decodes the body of the Nicira {@code learn} action, as far as {@link Action.Learn} models it. */
final class LearnCodec {
    static final int NXAST_LEARN = 16;
    /** The form with a limit and a result. */
    static final int NXAST_LEARN2 = 45;

    private static final int NX_LEARN_F_DELETE_LEARNED = 2;
    private static final int NX_LEARN_F_WRITE_RESULT = 4;

    // The header of a field specification holds its kind and a number of bits.
    private static final int FIELD_TO_MATCH = 0;
    private static final int FIELD_TO_LOAD = 1 << 11;
    private static final int IMMEDIATE_TO_MATCH = 1 << 13;
    private static final int BITS_MASK = 0x3ff;

    /** The fixed part, after the vendor header. */
    private static final int FIXED_BYTES = 22;
    /** The limit, the result's offset, padding and the result's header. */
    private static final int LIMIT_BYTES = 12;
    /** A field header and a bit offset. */
    private static final int SUBFIELD_BYTES = 6;

    /** The NXM headers that Open vSwitch dumps in this action instead of the OXM headers. Registers have only one. */
    private static final Map<Field, Integer> NXM_HEADERS = Map.of(
            Field.ETH_TYPE, 0x0000_0602,
            Field.IP_PROTO, 0x0000_0c01,
            Field.IPV4_SRC, 0x0000_0e04,
            Field.IPV6_SRC, 0x0001_2610,
            Field.ARP_OP, 0x0000_1e02,
            Field.ARP_TPA, 0x0000_2204,
            Field.ICMPV6_TYPE, 0x0001_2a01,
            Field.ICMPV6_CODE, 0x0001_2c01,
            Field.ND_TARGET, 0x0001_2e10);

    private LearnCodec() {}

    /** Writes the action from its subtype on, without padding. */
    static void encode(Action.Learn learn, ByteBuf out) {
        int subtype = learn.limit().isPresent() ? NXAST_LEARN2 : NXAST_LEARN;
        out.writeShort(subtype).writeShort(0).writeShort(learn.hardSeconds());
        out.writeShort(learn.key().priority()).writeLong(learn.cookie());
        out.writeShort(flags(subtype)).writeByte(learn.key().table()).writeZero(5);
        learn.limit()
                .ifPresent(limit -> out.writeInt(limit.flows())
                        .writeShort(limit.bit())
                        .writeZero(2)
                        .writeInt(header(limit.result())));
        for (Match.Term term : learn.key().match().terms()) {
            Field field = term.field();
            int lowBytes = Math.min(valueBytes(field.bits()), Long.BYTES);
            out.writeShort(IMMEDIATE_TO_MATCH | field.bits());
            Wire.writeUnsigned(out, term.high(), valueBytes(field.bits()) - lowBytes);
            Wire.writeUnsigned(out, term.value(), lowBytes);
            out.writeInt(header(field)).writeShort(0);
        }
        learn.matched().forEach(field -> encodeFields(FIELD_TO_MATCH, field, field, out));
        learn.loads().forEach(load -> encodeFields(FIELD_TO_LOAD, load.source(), load.destination(), out));
    }

    private static void encodeFields(int kind, Field source, Field destination, ByteBuf out) {
        out.writeShort(kind | source.bits());
        out.writeInt(header(source)).writeShort(0).writeInt(header(destination)).writeShort(0);
    }

    private static int flags(int subtype) {
        return NX_LEARN_F_DELETE_LEARNED | (subtype == NXAST_LEARN2 ? NX_LEARN_F_WRITE_RESULT : 0);
    }

    private static int header(Field field) {
        if (field.oxmClass() == Field.REG0.oxmClass()) {
            return OxmCodec.header(field);
        }
        Integer header = NXM_HEADERS.get(field);
        if (header == null) {
            throw new IllegalArgumentException("learn: field %s is not supported".formatted(field.ovsName()));
        }
        return header;
    }

    private static Optional<Field> field(int header) {
        return NXM_HEADERS.entrySet().stream()
                .filter(entry -> entry.getValue() == header)
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> OxmCodec.field(header).filter(field -> field.oxmClass() == Field.REG0.oxmClass()));
    }

    /** Reads the action after its subtype; empty for any form that this program does not write. */
    static Optional<Action> decode(int subtype, ByteBuf in) {
        if (in.readableBytes() < FIXED_BYTES + (subtype == NXAST_LEARN2 ? LIMIT_BYTES : 0) || in.readShort() != 0) {
            return Optional.empty();
        }
        int hardSeconds = in.readUnsignedShort();
        int priority = in.readUnsignedShort();
        long cookie = in.readLong();
        int flags = in.readUnsignedShort();
        int table = in.readUnsignedByte();
        in.skipBytes(1);
        if (in.readInt() != 0 || flags != flags(subtype) || table == Wire.OFPTT_ALL) {
            return Optional.empty();
        }
        Optional<Action.Learn.Limit> limit = subtype == NXAST_LEARN2 ? decodeLimit(in) : Optional.empty();
        if (subtype == NXAST_LEARN2 && limit.isEmpty()) {
            return Optional.empty();
        }
        Match match = Match.of();
        while (nextIs(IMMEDIATE_TO_MATCH, in)) {
            Optional<Match.Term> term = decodeTerm(in);
            if (term.isEmpty() || match.term(term.get().field()).isPresent()) {
                return Optional.empty();
            }
            match = match.with(term.get());
        }
        List<Action.Move> matched = decodeFields(FIELD_TO_MATCH, in);
        List<Action.Move> loads = decodeFields(FIELD_TO_LOAD, in);
        if (hasNext(in) || matched.stream().anyMatch(pair -> pair.source() != pair.destination())) {
            return Optional.empty();
        }
        return Optional.of(new Action.Learn(
                new FlowKey(table, priority, match),
                cookie,
                matched.stream().map(Action.Move::source).toList(),
                loads,
                hardSeconds,
                limit));
    }

    private static Optional<Action.Learn.Limit> decodeLimit(ByteBuf in) {
        int flows = in.readInt();
        int bit = in.readUnsignedShort();
        return field(in.skipBytes(2).readInt()).map(result -> new Action.Learn.Limit(flows, result, bit));
    }

    /** The padding reads as a specification header of zero. */
    private static boolean hasNext(ByteBuf in) {
        return in.readableBytes() >= Short.BYTES && in.getShort(in.readerIndex()) != 0;
    }

    private static boolean nextIs(int kind, ByteBuf in) {
        return hasNext(in) && (in.getUnsignedShort(in.readerIndex()) & ~BITS_MASK) == kind;
    }

    /** Reads consecutive specifications of one kind, and stops before any that does not name two whole fields. */
    private static List<Action.Move> decodeFields(int kind, ByteBuf in) {
        List<Action.Move> pairs = new ArrayList<>();
        int length = Short.BYTES + 2 * SUBFIELD_BYTES;
        while (nextIs(kind, in) && in.readableBytes() >= length) {
            ByteBuf next = in.slice(in.readerIndex(), length);
            int bits = next.readUnsignedShort() & BITS_MASK;
            Optional<Field> source = decodeWholeField(bits, next);
            Optional<Field> destination = decodeWholeField(bits, next);
            if (source.isEmpty() || destination.isEmpty()) {
                break;
            }
            pairs.add(new Action.Move(source.get(), destination.get()));
            in.skipBytes(length);
        }
        return pairs;
    }

    private static Optional<Match.Term> decodeTerm(ByteBuf in) {
        int bits = in.readUnsignedShort() & BITS_MASK;
        if (bits > 2 * Long.SIZE || in.readableBytes() < valueBytes(bits) + SUBFIELD_BYTES) {
            return Optional.empty();
        }
        int lowBytes = Math.min(valueBytes(bits), Long.BYTES);
        long high = Wire.readUnsigned(in, valueBytes(bits) - lowBytes);
        long value = Wire.readUnsigned(in, lowBytes);
        return decodeWholeField(bits, in)
                .filter(field -> (value & ~field.fullMask()) == 0)
                .map(field -> new Match.Term(field, high, value, field.fullMaskHigh(), field.fullMask()));
    }

    private static Optional<Field> decodeWholeField(int bits, ByteBuf in) {
        int header = in.readInt();
        int offset = in.readUnsignedShort();
        return field(header).filter(field -> offset == 0 && bits == field.bits());
    }

    /** A constant takes a whole number of 16-bit words. */
    private static int valueBytes(int bits) {
        return Math.ceilDiv(bits, Short.SIZE) * Short.BYTES;
    }
}
