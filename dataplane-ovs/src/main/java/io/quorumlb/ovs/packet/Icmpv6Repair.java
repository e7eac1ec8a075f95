package io.quorumlb.ovs.packet;

import io.quorumlb.net.IpFamily;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Repairs an ICMPv6 error that the userspace conntrack of Open vSwitch has translated. When it rewrites an outer
 * address, it updates the field at which the quoted protocol has its checksum. For TCP that is the start of the quoted
 * source address, and for UDP the low half of the MTU.
 */
public final class Icmpv6Repair {
    private static final int ICMPV6 = 58;
    private static final int UDP = 17;
    private static final int PACKET_TOO_BIG = 2;
    private static final int MINIMUM_MTU = 1280;
    private static final int CHECKSUM_AT = 2;
    private static final int MTU_AT = 4;
    private static final int QUOTED_PROTOCOL_AT = 14;
    private static final int QUOTED_SOURCE_AT = 16;
    private static final int QUOTED_HEADER_END = 48;

    private Icmpv6Repair() {}

    /**
     * Returns the repaired frame; empty unless it is a complete ICMPv6 message that quotes an IPv6 header. The MTU of
     * an error about UDP cannot be recovered and becomes 1280, which every path supports.
     */
    public static Optional<byte[]> of(byte[] frame) {
        return ReceivedPacket.parse(frame)
                .filter(packet -> packet.family() == IpFamily.IPV6
                        && packet.protocol() == ICMPV6
                        && packet.end() <= frame.length
                        && packet.transportLength() >= QUOTED_HEADER_END)
                .map(packet -> repaired(packet, frame));
    }

    private static byte[] repaired(ReceivedPacket packet, byte[] frame) {
        byte[] message = Arrays.copyOfRange(frame, packet.transportAt(), packet.end());
        ByteBuffer fields = ByteBuffer.wrap(message);
        fields.put(QUOTED_SOURCE_AT, packet.destination());
        if (message[QUOTED_PROTOCOL_AT] == UDP) {
            fields.putInt(MTU_AT, message[0] == PACKET_TOO_BIG ? MINIMUM_MTU : 0);
        }
        fields.putShort(CHECKSUM_AT, (short) 0);
        int checksum = InternetChecksum.of(
                InternetChecksum.withPseudoHeader(packet.source(), packet.destination(), ICMPV6, message));
        fields.putShort(CHECKSUM_AT, (short) checksum);
        byte[] out = Arrays.copyOf(frame, packet.end());
        System.arraycopy(message, 0, out, packet.transportAt(), message.length);
        return out;
    }
}
