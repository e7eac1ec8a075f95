package io.quorumlb.ovs.packet;

import java.util.Optional;

/** The fields of a TCP header that a reset depends on. */
public record TcpHeader(int sequence, int acknowledgement, int flags) {
    public static final int FIN = 0x01;
    public static final int SYN = 0x02;
    public static final int RST = 0x04;
    public static final int ACK = 0x10;

    /** The kind of the option with the maximum segment size. */
    static final int MSS = 2;

    static final int MSS_BYTES = 4;

    private static final int TCP = 6;
    private static final int BYTES = 20;
    private static final int DATA_OFFSET_AT = 12;
    private static final int DATA_OFFSET_SHIFT = 12;

    /** Returns the header of a received TCP packet; empty for any other frame. */
    public static Optional<TcpHeader> parse(byte[] frame) {
        return ReceivedPacket.parseTranslated(frame)
                .filter(packet -> packet.protocol() == TCP)
                .flatMap(packet -> packet.transport(BYTES))
                .map(header -> {
                    var _ = header.uint32();
                    return new TcpHeader(header.uint32(), header.uint32(), header.uint16() & 0xff);
                });
    }

    /** Returns the number of data bytes in a received TCP packet, even if the frame is truncated; 0 for any other frame. */
    public static int payloadLength(byte[] frame) {
        return ReceivedPacket.parseTranslated(frame)
                .filter(packet -> packet.protocol() == TCP && packet.transportAt() + BYTES <= frame.length)
                .map(packet -> packet.transportLength()
                        - (packet.uint16(packet.transportAt() + DATA_OFFSET_AT) >> DATA_OFFSET_SHIFT) * Integer.BYTES)
                .filter(length -> length > 0)
                .orElse(0);
    }

    /** Returns true if one of the flags is set. */
    public boolean has(int anyOf) {
        return (flags & anyOf) != 0;
    }
}
