package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Encodes and decodes actions (OpenFlow 1.5.1, 7.2.6, and the Nicira extensions that the pipeline uses).
 */
final class ActionCodec {
    static final int OFPAT_OUTPUT = 0;
    static final int OFPAT_POP_VLAN = 18;
    static final int OFPAT_GROUP = 22;
    static final int OFPAT_DEC_NW_TTL = 24;
    static final int OFPAT_SET_FIELD = 25;
    static final int OFPAT_COPY_FIELD = 28;
    static final int OFPAT_METER = 29;
    static final int OFPAT_EXPERIMENTER = 0xffff;

    private static final int NXAST_MULTIPATH = 10;
    private static final int NXAST_RESUBMIT_TABLE = 14;
    private static final int NXAST_STACK_PUSH = 27;
    private static final int NXAST_STACK_POP = 28;
    private static final int NXAST_CT = 35;
    private static final int NXAST_CLONE = 42;
    private static final int NXAST_CT_CLEAR = 43;
    private static final int NXAST_ENCAP = 46;
    private static final int NXAST_DECAP = 47;
    private static final int NXAST_CHECK_PKT_LARGER = 49;
    private static final int PT_ETHERNET = 0;
    private static final int PT_NSH = 0x1_894f;
    private static final int PT_USE_NEXT_PROTO = 0xfffe;
    /** Offset 0 in the high ten bits, width minus one in the low six. */
    private static final int LOW_16_BITS = 15;

    private static final int NX_CT_F_COMMIT = 1;
    private static final int NX_CT_F_FORCE = 2;
    private static final int CT_CLEAR_LENGTH = 16;
    /** OpenFlow forbids writing the standard {@code in_port} field. Its 16-bit Nicira form is writable. */
    private static final int NXM_OF_IN_PORT = 0x0000_0002;

    private static final int OFPP_IN_PORT_16 = 0xfff8;
    private static final int OFPTT_CURRENT = 0xff;
    private static final int RESUBMIT_LENGTH = 16;
    private static final int NX_MP_ALG_MODULO_N = 0;
    private static final int MULTIPATH_LENGTH = 32;
    private static final int LENGTH_MIN = 8;

    private ActionCodec() {}

    /** Writes an action, padded to eight bytes. */
    static void encode(Action action, ByteBuf out) {
        switch (action) {
            case Action.Output(int port) -> output(port, 0, out);
            case Action.InPort() -> output(Wire.OFPP_IN_PORT, 0, out);
            case Action.Controller(int bytes) -> output(Wire.OFPP_CONTROLLER, bytes, out);
            case Action.ToGroup(int id) ->
                out.writeShort(OFPAT_GROUP).writeShort(8).writeInt(id);
            case Action.ToMeter(int id) ->
                out.writeShort(OFPAT_METER).writeShort(8).writeInt(id);
            case Action.Resubmit(int table) -> {
                out.writeShort(OFPAT_EXPERIMENTER).writeShort(RESUBMIT_LENGTH);
                out.writeInt(Wire.NX_VENDOR_ID).writeShort(NXAST_RESUBMIT_TABLE);
                out.writeShort(OFPP_IN_PORT_16).writeByte(table).writeZero(3);
            }
            case Action.Conntrack conntrack -> encode(conntrack, out);
            case Action.ConntrackClear() -> {
                out.writeShort(OFPAT_EXPERIMENTER).writeShort(CT_CLEAR_LENGTH);
                out.writeInt(Wire.NX_VENDOR_ID).writeShort(NXAST_CT_CLEAR).writeZero(6);
            }
            case Action.Learn learn -> {
                int start = begin(OFPAT_EXPERIMENTER, out);
                LearnCodec.encode(learn, out.writeInt(Wire.NX_VENDOR_ID));
                finish(start, out);
            }
            case Action.Clone(List<Action> actions) -> {
                int start = beginNicira(NXAST_CLONE, out);
                out.writeZero(6);
                actions.forEach(inner -> encode(inner, out));
                finish(start, out);
            }
            case Action.Push(Field field) -> stack(NXAST_STACK_PUSH, field, out);
            case Action.Pop(Field field) -> stack(NXAST_STACK_POP, field, out);
            case Action.Encap(Action.Header header) ->
                packetType(NXAST_ENCAP, header == Action.Header.NSH ? PT_NSH : PT_ETHERNET, out);
            case Action.Decap() -> packetType(NXAST_DECAP, PT_USE_NEXT_PROTO, out);
            case Action.CheckLarger(int bytes, Field register, int bit) -> {
                int start = beginNicira(NXAST_CHECK_PKT_LARGER, out);
                OxmCodec.encodeName(register, out.writeShort(bytes).writeShort(bit));
                finish(start, out);
            }
            case Action.PopVlan() ->
                out.writeShort(OFPAT_POP_VLAN).writeShort(8).writeZero(4);
            case Action.DecTtl() ->
                out.writeShort(OFPAT_DEC_NW_TTL).writeShort(8).writeZero(4);
            case Action.SetField set
            when set.field() == Field.IN_PORT -> {
                int start = begin(OFPAT_SET_FIELD, out);
                out.writeInt(NXM_OF_IN_PORT).writeShort((int) set.value());
                finish(start, out);
            }
            case Action.SetField(Field field, long high, long value, long maskHigh, long mask) -> {
                int start = begin(OFPAT_SET_FIELD, out);
                OxmCodec.encode(new Match.Term(field, high, value, maskHigh, mask), out);
                finish(start, out);
            }
            case Action.Move move -> {
                int start = begin(OFPAT_COPY_FIELD, out);
                out.writeShort(move.bits()).writeShort(move.sourceOffset()).writeShort(move.destinationOffset());
                out.writeZero(2);
                OxmCodec.encodeName(move.source(), out);
                OxmCodec.encodeName(move.destination(), out);
                finish(start, out);
            }
            case Action.Multipath(var fields, int basis, int maxLink, Field register) -> {
                out.writeShort(OFPAT_EXPERIMENTER).writeShort(MULTIPATH_LENGTH);
                out.writeInt(Wire.NX_VENDOR_ID).writeShort(NXAST_MULTIPATH);
                out.writeShort(fields.number()).writeShort(basis).writeZero(2);
                out.writeShort(NX_MP_ALG_MODULO_N)
                        .writeShort(maxLink)
                        .writeInt(0)
                        .writeZero(2);
                // Offset in the high ten bits, width minus one in the low six: the whole register.
                out.writeShort(register.bits() - 1).writeInt(OxmCodec.header(register));
            }
            case Action.Unrecognised(String bytes) -> out.writeBytes(ByteBufUtil.decodeHexDump(bytes));
        }
    }

    private static void encode(Action.Conntrack conntrack, ByteBuf out) {
        int start = begin(OFPAT_EXPERIMENTER, out);
        out.writeInt(Wire.NX_VENDOR_ID)
                .writeShort(NXAST_CT)
                .writeShort((conntrack.commit() ? NX_CT_F_COMMIT : 0) | (conntrack.force() ? NX_CT_F_FORCE : 0));
        if (conntrack.zone() == Action.Conntrack.ZONE_IN_REGISTER) {
            out.writeInt(OxmCodec.header(Action.Conntrack.ZONE_REGISTER)).writeShort(LOW_16_BITS);
        } else {
            out.writeInt(0).writeShort(conntrack.zone());
        }
        // There is no ALG.
        out.writeByte(conntrack.next()).writeZero(3).writeShort(0);
        conntrack.nat().ifPresent(nat -> NatCodec.encode(nat, out));
        conntrack.onCommit().forEach(action -> encode(action, out));
        finish(start, out);
    }

    private static void stack(int subtype, Field field, ByteBuf out) {
        int start = beginNicira(subtype, out);
        OxmCodec.encodeName(field, out.writeShort(0));
        out.writeShort(field.bits());
        finish(start, out);
    }

    private static void packetType(int subtype, int type, ByteBuf out) {
        int start = beginNicira(subtype, out);
        out.writeShort(0).writeInt(type);
        finish(start, out);
    }

    private static int beginNicira(int subtype, ByteBuf out) {
        int start = begin(OFPAT_EXPERIMENTER, out);
        out.writeInt(Wire.NX_VENDOR_ID).writeShort(subtype);
        return start;
    }

    private static void output(int port, int bytesToController, ByteBuf out) {
        out.writeShort(OFPAT_OUTPUT).writeShort(16).writeInt(port);
        out.writeShort(bytesToController).writeZero(6);
    }

    private static int begin(int type, ByteBuf out) {
        int start = out.writerIndex();
        out.writeShort(type).writeShort(0);
        return start;
    }

    private static void finish(int start, ByteBuf out) {
        Wire.pad(out, start);
        out.setShort(start + 2, out.writerIndex() - start);
    }

    /**
     * Reads actions until the end of the buffer. Unknown actions are preserved as bytes.
     *
     * @throws MalformedMessageException if a length is wrong
     */
    static List<Action> decodeAll(ByteBuf in) {
        return decodeAll(in, 0);
    }

    /** This program's deepest nesting is a ct in a clone. A clone or ct below that is not decoded, which bounds the recursion. */
    private static List<Action> decodeAll(ByteBuf in, int depth) {
        var actions = new ArrayList<Action>();
        while (in.isReadable()) {
            ByteBuf action = Wire.sliceTlv(in, LENGTH_MIN, "action");
            int start = action.readerIndex();
            int length = action.readableBytes();
            Optional<Action> known = decode(action, depth);
            actions.add(known.orElseGet(() -> new Action.Unrecognised(ByteBufUtil.hexDump(action, start, length))));
        }
        return actions;
    }

    private static Optional<Action> decode(ByteBuf in, int depth) {
        int type = in.readUnsignedShort();
        in.skipBytes(2);
        return switch (type) {
            case OFPAT_OUTPUT -> decodeOutput(in);
            case OFPAT_POP_VLAN -> Optional.of(new Action.PopVlan());
            case OFPAT_DEC_NW_TTL -> Optional.of(new Action.DecTtl());
            case OFPAT_SET_FIELD -> decodeSetField(OxmCodec.oxm(in));
            case OFPAT_COPY_FIELD -> decodeMove(in);
            case OFPAT_GROUP -> Optional.of(new Action.ToGroup(in.readInt()));
            case OFPAT_METER -> Optional.of(new Action.ToMeter(in.readInt()));
            case OFPAT_EXPERIMENTER -> decodeNicira(in, depth);
            default -> Optional.empty();
        };
    }

    private static Optional<Action> decodeSetField(ByteBuf oxm) {
        if (oxm.getInt(oxm.readerIndex()) == NXM_OF_IN_PORT) {
            return Optional.of(new Action.SetField(
                    Field.IN_PORT, oxm.skipBytes(Integer.BYTES).readUnsignedShort()));
        }
        return OxmCodec.decode(oxm)
                .map(term ->
                        new Action.SetField(term.field(), term.high(), term.value(), term.maskHigh(), term.mask()));
    }

    private static Optional<Action> decodeOutput(ByteBuf in) {
        int port = in.readInt();
        int bytesToController = in.readUnsignedShort();
        if (port == Wire.OFPP_CONTROLLER && bytesToController > 0) {
            return Optional.of(new Action.Controller(bytesToController));
        }
        if (bytesToController != 0) {
            return Optional.empty();
        }
        return Optional.of(port == Wire.OFPP_IN_PORT ? new Action.InPort() : new Action.Output(port));
    }

    private static Optional<Action> decodeMove(ByteBuf in) {
        int bits = in.readUnsignedShort();
        int sourceOffset = in.readUnsignedShort();
        int destinationOffset = in.readUnsignedShort();
        in.skipBytes(2);
        Optional<Field> source = OxmCodec.decodeName(in);
        if (source.isEmpty()) {
            return Optional.empty();
        }
        return OxmCodec.decodeName(in)
                .map(destination -> new Action.Move(source.get(), sourceOffset, destination, destinationOffset, bits));
    }

    private static Optional<Action> decodeNicira(ByteBuf in, int depth) {
        if (in.readInt() != Wire.NX_VENDOR_ID) {
            return Optional.empty();
        }
        return switch (in.readUnsignedShort()) {
            case LearnCodec.NXAST_LEARN -> LearnCodec.decode(LearnCodec.NXAST_LEARN, in);
            case LearnCodec.NXAST_LEARN2 -> LearnCodec.decode(LearnCodec.NXAST_LEARN2, in);
            case NXAST_MULTIPATH -> decodeMultipath(in);
            case NXAST_RESUBMIT_TABLE -> decodeResubmit(in);
            case NXAST_CT -> depth > 1 ? Optional.empty() : decodeConntrack(in, depth);
            case NXAST_CT_CLEAR -> Optional.of(new Action.ConntrackClear());
            case NXAST_CLONE ->
                depth > 0 ? Optional.empty() : Optional.of(new Action.Clone(decodeAll(in.skipBytes(6), 1)));
            case NXAST_STACK_PUSH -> decodeWholeField(in).map(Action.Push::new);
            case NXAST_STACK_POP -> decodeWholeField(in).map(Action.Pop::new);
            case NXAST_ENCAP -> decodeEncap(in);
            case NXAST_CHECK_PKT_LARGER -> decodeCheckLarger(in);
            case NXAST_DECAP ->
                in.skipBytes(2).readInt() == PT_USE_NEXT_PROTO ? Optional.of(new Action.Decap()) : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static Optional<Field> decodeWholeField(ByteBuf in) {
        int offset = in.readUnsignedShort();
        return OxmCodec.decodeName(in).filter(field -> offset == 0 && in.readUnsignedShort() == field.bits());
    }

    private static Optional<Action> decodeCheckLarger(ByteBuf in) {
        int bytes = in.readUnsignedShort();
        int bit = in.readUnsignedShort();
        return OxmCodec.decodeName(in)
                .filter(register -> bit < register.bits())
                .map(register -> new Action.CheckLarger(bytes, register, bit));
    }

    private static Optional<Action> decodeEncap(ByteBuf in) {
        int headerSize = in.readUnsignedShort();
        int type = in.readInt();
        return headerSize != 0 || in.isReadable() || (type != PT_NSH && type != PT_ETHERNET)
                ? Optional.empty()
                : Optional.of(new Action.Encap(type == PT_NSH ? Action.Header.NSH : Action.Header.ETHERNET));
    }

    private static Optional<Action> decodeConntrack(ByteBuf in, int depth) {
        if (in.readableBytes() < 14) {
            return Optional.empty();
        }
        int flags = in.readUnsignedShort();
        int zoneField = in.readInt();
        int zoneOrBits = in.readUnsignedShort();
        boolean inRegister = zoneField == OxmCodec.header(Action.Conntrack.ZONE_REGISTER) && zoneOrBits == LOW_16_BITS;
        int zone = inRegister ? Action.Conntrack.ZONE_IN_REGISTER : zoneOrBits;
        int next = in.readUnsignedByte();
        in.skipBytes(3);
        int helper = in.readUnsignedShort();
        boolean commit = (flags & NX_CT_F_COMMIT) != 0;
        boolean force = (flags & NX_CT_F_FORCE) != 0;
        if ((flags & ~(NX_CT_F_COMMIT | NX_CT_F_FORCE)) != 0 || (zoneField != 0 && !inRegister) || helper != 0) {
            return Optional.empty();
        }
        Optional<Nat> nat = NatCodec.decodeNext(in);
        List<Action> onCommit = decodeAll(in, depth + 1);
        return commit
                        || (!force
                                && onCommit.isEmpty()
                                && nat.orElse(Nat.EXISTING).equals(Nat.EXISTING))
                ? Optional.of(new Action.Conntrack(zone, next, commit, force, onCommit, nat))
                : Optional.empty();
    }

    private static Optional<Action> decodeResubmit(ByteBuf in) {
        if (in.readUnsignedShort() != OFPP_IN_PORT_16) {
            return Optional.empty();
        }
        int table = in.readUnsignedByte();
        return table == OFPTT_CURRENT ? Optional.empty() : Optional.of(new Action.Resubmit(table));
    }

    private static Optional<Action> decodeMultipath(ByteBuf in) {
        if (in.readableBytes() != MULTIPATH_LENGTH - 10) {
            return Optional.empty();
        }
        int number = in.readUnsignedShort();
        Optional<Action.PacketFields> fields = Stream.of(Action.PacketFields.values())
                .filter(known -> known.number() == number)
                .findFirst();
        if (fields.isEmpty()) {
            return Optional.empty();
        }
        int basis = in.readUnsignedShort();
        in.skipBytes(2);
        int algorithm = in.readUnsignedShort();
        int maxLink = in.readUnsignedShort();
        int argument = in.readInt();
        in.skipBytes(2);
        int offsetAndBits = in.readUnsignedShort();
        if (algorithm != NX_MP_ALG_MODULO_N || argument != 0) {
            return Optional.empty();
        }
        return OxmCodec.field(in.readInt())
                .filter(register -> offsetAndBits == register.bits() - 1)
                .map(register -> new Action.Multipath(fields.get(), basis, maxLink, register));
    }
}
