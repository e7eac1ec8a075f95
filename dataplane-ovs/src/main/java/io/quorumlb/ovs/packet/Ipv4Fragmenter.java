package io.quorumlb.ovs.packet;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Fragments IPv4 packets, and fragments of them, as a router does (RFC 791, 3.2). */
public final class Ipv4Fragmenter {
    private static final int IP = ReceivedPacket.ETHERNET_BYTES;
    private static final int HEADER_BYTES = 20;
    private static final int PAYLOAD = IP + HEADER_BYTES;
    private static final int LENGTH = IP + 2;
    private static final int FLAGS = IP + 6;
    private static final int CHECKSUM = IP + 10;
    private static final int ETHERTYPE_IPV4 = 0x0800;
    private static final int VERSION_4_WITHOUT_OPTIONS = 0x45;
    private static final int DONT_FRAGMENT = 0x4000;
    private static final int MORE_FRAGMENTS = 0x2000;
    private static final int OFFSET_UNIT = 8;
    private static final int PACKET_MAX = 0xffff;

    private Ipv4Fragmenter() {}

    /**
     * Returns frames whose packets fit an MTU. Returns none if the packet is not IPv4, forbids fragmentation, has options, or
     * is corrupt or truncated.
     *
     * @param frame any bytes
     */
    public static List<byte[]> split(byte[] frame, int mtu) {
        ByteBuffer in = ByteBuffer.wrap(frame);
        if (frame.length < PAYLOAD
                || in.getChar(IP - 2) != ETHERTYPE_IPV4
                || frame[IP] != VERSION_4_WITHOUT_OPTIONS
                || checksum(frame) != 0) {
            return List.of();
        }
        int flags = in.getChar(FLAGS);
        int length = in.getChar(LENGTH);
        int step = (mtu - HEADER_BYTES) / OFFSET_UNIT * OFFSET_UNIT;
        int offset = (flags & (MORE_FRAGMENTS - 1)) * OFFSET_UNIT;
        if ((flags & DONT_FRAGMENT) != 0 || IP + length > frame.length || offset + length > PACKET_MAX || step <= 0) {
            return List.of();
        }
        int payload = length - HEADER_BYTES;
        List<byte[]> fragments = new ArrayList<>();
        for (int at = 0; at < payload; at += step) {
            int bytes = Math.min(step, payload - at);
            ByteBuffer out = ByteBuffer.allocate(PAYLOAD + bytes)
                    .put(frame, 0, PAYLOAD)
                    .put(frame, PAYLOAD + at, bytes)
                    .putChar(LENGTH, (char) (HEADER_BYTES + bytes))
                    .putChar(FLAGS, (char) ((flags + at / OFFSET_UNIT) | (at + bytes < payload ? MORE_FRAGMENTS : 0)))
                    .putChar(CHECKSUM, (char) 0);
            out.putChar(CHECKSUM, (char) checksum(out.array()));
            fragments.add(out.array());
        }
        return Collections.unmodifiableList(fragments);
    }

    private static int checksum(byte[] frame) {
        return InternetChecksum.of(Arrays.copyOfRange(frame, IP, PAYLOAD));
    }
}
