package io.quorumlb.ovs.connection;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.FrameWriter;
import io.quorumlb.ovs.packet.TransportFrame;

/**
 * The frame that copies an entry to a switch: Ethernet, an NSH header of MD type 1 (RFC 8300), and an Ethernet frame
 * with an empty packet from the client to the VIP.
 *
 * <p>The service path is the member ID and the service index is the kind. Context words 1 and 2 hold the tag, words 3
 * and 4 the label's bits 0-31 and 32-63. The inner source address holds bits 64-111, and the low 16 bits of the inner
 * destination address hold the rest.
 *
 * @param tag the cluster's tag
 */
public record CopyFrame(long tag, CopyKind kind, ConnectionEntry entry) {
    /** The EtherType of NSH. */
    public static final int ETHERTYPE = 0x894f;

    /** Version 0, TTL 63, a length of 6 words, MD type 1, next protocol Ethernet. */
    private static final int NSH_BASE_HEADER = 0x0fc6_0103;

    private static final int HEADER_BYTES = 14 + 24;
    private static final int MAC_BITS = 48;
    private static final int TCP_FIN = 0x01;
    private static final int TCP_ACK = 0x10;

    /** Returns the frame between two nodes, without check sequence. */
    public byte[] bytes(MacAddress source, MacAddress destination) {
        // Linux would reject a reset, because its sequence number is unknown.
        byte[] inner = new TransportFrame(
                        new MacAddress(entry.labelHigh() >>> MAC_BITS),
                        new MacAddress(entry.labelHigh() & ((1L << MAC_BITS) - 1)),
                        entry.client(),
                        entry.vip(),
                        entry.protocol().number(),
                        entry.clientPort(),
                        entry.vipPort())
                .bytes(kind.closes() ? TCP_FIN | TCP_ACK : TCP_ACK);
        return new FrameWriter(HEADER_BYTES + inner.length)
                .mac(destination)
                .mac(source)
                .uint16(ETHERTYPE)
                .uint32(NSH_BASE_HEADER)
                .uint32(entry.member() << Byte.SIZE | kind.code())
                .uint32((int) (tag >>> Integer.SIZE))
                .uint32((int) tag)
                .uint32((int) entry.labelLow())
                .uint32(entry.detail())
                .octets(inner)
                .frame();
    }

    /** Omits the tag, which must not reach a log. */
    @Override
    public String toString() {
        return "CopyFrame[kind=%s, entry=%s]".formatted(kind, entry);
    }
}
