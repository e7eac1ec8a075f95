package io.quorumlb.ovs.packet;

import java.nio.ByteBuffer;
import java.util.OptionalInt;

/**
 * An IPv4 TCP segment with a malformed IP option. Its destination responds with an ICMP parameter problem (RFC 1122,
 * 3.2.1.8), which Linux sends before its input firewall or TCP sees the segment. Conntrack on the way ignores the option.
 */
public final class BouncedSegment {
    private static final int IP_AT = 14;
    private static final int IP_BYTES = 20;
    private static final int ICMP_BYTES = 8;
    private static final int ICMP = 1;
    private static final int PARAMETER_PROBLEM = 12;

    /** An experimental option (RFC 4727) whose length is too small. */
    private static final int OPTION = 0x1e01_0000;

    private BouncedSegment() {}

    /** Returns the frame of an acknowledgement with these numbers. */
    public static byte[] of(TransportFrame connection, int sequence, int acknowledgement) {
        byte[] plain = connection.bytes(new TcpHeader(sequence, acknowledgement, TcpHeader.ACK));
        int tcpAt = IP_AT + IP_BYTES;
        ByteBuffer header = ByteBuffer.allocate(IP_BYTES + Integer.BYTES)
                .put(plain, IP_AT, IP_BYTES)
                .putInt(OPTION)
                .put(0, (byte) 0x46)
                .putShort(2, (short) (plain.length - IP_AT + Integer.BYTES))
                .putShort(10, (short) 0);
        header.putShort(10, (short) InternetChecksum.of(header.array()));
        return ByteBuffer.allocate(plain.length + Integer.BYTES)
                .put(plain, 0, IP_AT)
                .put(header.array())
                .put(plain, tcpAt, plain.length - tcpAt)
                .array();
    }

    /** Returns the sequence number that a parameter problem quotes; empty unless it is about a segment from this port. */
    public static OptionalInt quotedSequence(byte[] frame, int sourcePort) {
        var bytes = ByteBuffer.wrap(frame);
        if (frame.length < IP_AT + IP_BYTES || frame[IP_AT + 9] != ICMP) {
            return OptionalInt.empty();
        }
        int icmpAt = IP_AT + (frame[IP_AT] & 0xf) * Integer.BYTES;
        int tcpAt = icmpAt + ICMP_BYTES + IP_BYTES + Integer.BYTES;
        return frame.length >= tcpAt + Long.BYTES
                        && frame[icmpAt] == PARAMETER_PROBLEM
                        && Short.toUnsignedInt(bytes.getShort(tcpAt)) == sourcePort
                ? OptionalInt.of(bytes.getInt(tcpAt + Integer.BYTES))
                : OptionalInt.empty();
    }
}
