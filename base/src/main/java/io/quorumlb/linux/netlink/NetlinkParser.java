package io.quorumlb.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/** Parses netlink datagrams (netlink(7)). */
public final class NetlinkParser {
    private NetlinkParser() {}

    /**
     * Splits a datagram into messages.
     *
     * @throws LinuxException with EPROTO if the lengths are inconsistent
     */
    public static List<MemorySegment> messages(MemorySegment datagram, String call) throws LinuxException {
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
}
