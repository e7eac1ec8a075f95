package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Nat;
import java.util.Optional;

/** Encodes and decodes the Nicira action {@code NXAST_NAT}, which occurs only inside a {@code ct} action. */
final class NatCodec {
    private static final int NXAST_NAT = 36;
    private static final int FIXED_LENGTH = 16;
    private static final int NX_NAT_F_SRC = 1;
    private static final int NX_NAT_F_DST = 1 << 1;
    private static final int NX_NAT_RANGE_IPV4_MIN = 1;
    private static final int NX_NAT_RANGE_IPV6_MIN = 1 << 2;
    private static final int NX_NAT_RANGE_PROTO_MIN = 1 << 4;
    private static final int NX_NAT_RANGE_PROTO_MAX = 1 << 5;
    private static final int PORTS = NX_NAT_RANGE_PROTO_MIN | NX_NAT_RANGE_PROTO_MAX;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private NatCodec() {}

    /** Writes the action, padded to eight bytes. */
    static void encode(Nat nat, ByteBuf out) {
        int start = out.writerIndex();
        out.writeShort(ActionCodec.OFPAT_EXPERIMENTER).writeShort(0);
        out.writeInt(Wire.NX_VENDOR_ID).writeShort(NXAST_NAT).writeZero(2);
        out.writeShort(
                switch (nat.side()) {
                    case NONE -> 0;
                    case SOURCE -> NX_NAT_F_SRC;
                    case DESTINATION -> NX_NAT_F_DST;
                });
        int present = presentFields(nat);
        out.writeShort(present);
        nat.address().ifPresent(address -> out.writeBytes(address.bytes()));
        if ((present & NX_NAT_RANGE_PROTO_MIN) != 0) {
            out.writeShort(nat.firstPort());
        }
        if ((present & NX_NAT_RANGE_PROTO_MAX) != 0) {
            out.writeShort(nat.lastPort());
        }
        Wire.pad(out, start);
        out.setShort(start + 2, out.writerIndex() - start);
    }

    private static int presentFields(Nat nat) {
        int address = nat.address()
                .map(known -> known.family() == IpFamily.IPV4 ? NX_NAT_RANGE_IPV4_MIN : NX_NAT_RANGE_IPV6_MIN)
                .orElse(0);
        return address
                | (nat.firstPort() == 0 ? 0 : NX_NAT_RANGE_PROTO_MIN)
                | (nat.lastPort() == nat.firstPort() ? 0 : NX_NAT_RANGE_PROTO_MAX);
    }

    /** Consumes the next action if it is a translation in the form that {@link #encode} writes. */
    static Optional<Nat> decodeNext(ByteBuf in) {
        int start = in.readerIndex();
        if (in.readableBytes() < FIXED_LENGTH
                || in.getUnsignedShort(start) != ActionCodec.OFPAT_EXPERIMENTER
                || in.getInt(start + 4) != Wire.NX_VENDOR_ID
                || in.getUnsignedShort(start + 8) != NXAST_NAT) {
            return Optional.empty();
        }
        Optional<Nat> nat = decode(Wire.sliceTlv(in, FIXED_LENGTH, "nat action").skipBytes(12));
        if (nat.isEmpty()) {
            in.readerIndex(start);
        }
        return nat;
    }

    private static Optional<Nat> decode(ByteBuf in) {
        int flags = in.readUnsignedShort();
        int present = in.readUnsignedShort();
        if (flags == 0 && present == 0) {
            return Optional.of(Nat.EXISTING);
        }
        if (flags != NX_NAT_F_SRC && flags != NX_NAT_F_DST) {
            return Optional.empty();
        }
        Nat.Side side = flags == NX_NAT_F_SRC ? Nat.Side.SOURCE : Nat.Side.DESTINATION;
        if (present == 0) {
            return Optional.of(new Nat(side, Optional.empty(), 0, 0));
        }
        int addressBytes = switch (present & ~PORTS) {
            case NX_NAT_RANGE_IPV4_MIN -> IPV4_BYTES;
            case NX_NAT_RANGE_IPV6_MIN -> IPV6_BYTES;
            default -> 0;
        };
        if (addressBytes == 0 || in.readableBytes() < addressBytes + Short.BYTES * Integer.bitCount(present & PORTS)) {
            return Optional.empty();
        }
        byte[] address = new byte[addressBytes];
        in.readBytes(address);
        int first = (present & NX_NAT_RANGE_PROTO_MIN) == 0 ? 0 : in.readUnsignedShort();
        int last = (present & NX_NAT_RANGE_PROTO_MAX) == 0 ? first : in.readUnsignedShort();
        return last < first || (first == 0 && last != 0)
                ? Optional.empty()
                : IpAddress.tryOfBytes(address).map(known -> new Nat(side, Optional.of(known), first, last));
    }
}
