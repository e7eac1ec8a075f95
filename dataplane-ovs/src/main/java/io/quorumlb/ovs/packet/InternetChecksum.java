package io.quorumlb.ovs.packet;

/** The checksum of IP, ICMP, TCP and UDP (RFC 1071). */
final class InternetChecksum {
    private InternetChecksum() {}

    /** Returns the checksum, 0..65535, of at most 128 KiB. It is 0 for data that contains its correct checksum. */
    static int of(byte[] bytes) {
        long sum = 0;
        for (int at = 0; at < bytes.length; at += 2) {
            sum += Byte.toUnsignedInt(bytes[at]) << 8 | (at + 1 < bytes.length ? Byte.toUnsignedInt(bytes[at + 1]) : 0);
        }
        sum = (sum & 0xffff) + (sum >>> 16);
        sum = (sum & 0xffff) + (sum >>> 16);
        return (int) (~sum & 0xffff);
    }

    /**
     * Returns the input of a transport checksum: the pseudo-header followed by the message.
     *
     * @param from source address, 4 or 16 bytes
     * @param to destination address, of the same length
     * @param protocol IP protocol number
     */
    static byte[] withPseudoHeader(byte[] from, byte[] to, int protocol, byte[] message) {
        return new FrameWriter(from.length + to.length + 8 + message.length)
                .octets(from)
                .octets(to)
                .uint32(message.length)
                .uint32(protocol)
                .octets(message)
                .frame();
    }
}
