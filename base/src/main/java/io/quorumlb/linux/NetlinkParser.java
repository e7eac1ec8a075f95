package io.quorumlb.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses netlink datagrams (netlink(7)). */
final class NetlinkParser {
    private NetlinkParser() {}

    /**
     * Splits a datagram into messages.
     *
     * @throws LinuxException with EPROTO if the lengths are inconsistent
     */
    static List<MemorySegment> messages(MemorySegment datagram, String call) throws LinuxException {
        List<MemorySegment> found = new ArrayList<>();
        long offset = 0;
        while (offset + Netlink.HEADER_BYTES <= datagram.byteSize()) {
            int length = datagram.get(JAVA_INT_UNALIGNED, offset);
            if (length < Netlink.HEADER_BYTES || offset + length > datagram.byteSize()) {
                throw new LinuxException(call, Errno.EPROTO);
            }
            found.add(datagram.asSlice(offset, length));
            offset += Netlink.aligned(length);
        }
        return found;
    }

    /**
     * Returns the value of the first attribute of a type at or after an offset; empty if there is none, or an invalid
     * length precedes it.
     */
    static Optional<byte[]> attribute(MemorySegment message, long from, int attributeType) {
        long offset = from;
        while (offset + Netlink.ATTRIBUTE_HEADER_BYTES <= message.byteSize()) {
            int length = Short.toUnsignedInt(message.get(JAVA_SHORT_UNALIGNED, offset));
            if (length < Netlink.ATTRIBUTE_HEADER_BYTES || offset + length > message.byteSize()) {
                return Optional.empty();
            }
            if (message.get(JAVA_SHORT_UNALIGNED, offset + 2) == attributeType) {
                return Optional.of(message.asSlice(
                                offset + Netlink.ATTRIBUTE_HEADER_BYTES, length - Netlink.ATTRIBUTE_HEADER_BYTES)
                        .toArray(JAVA_BYTE));
            }
            offset += Netlink.aligned(length);
        }
        return Optional.empty();
    }
}
