package io.quorumlb.linux.neighbour;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NeighbourMessagesTest {
    private static final long MAC = 0x0200_0a14_0002L;

    private static KernelNeighbour entry(IpAddress address) {
        return new KernelNeighbour(7, address, MAC, NeighbourState.REACHABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.20.0.2", "fd00:20::2"})
    void encodedMessageRoundTrips(String address) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            KernelNeighbour entry = entry(IpAddress.parse(address));
            NeighbourMessages read = NeighbourMessages.parse(NeighbourMessages.replaceRequest(arena, entry));
            assertEquals(List.of(entry), read.neighbours());
            assertTrue(read.consistent());
        }
    }

    @Test
    void errorIsReportedAndZeroIsAnAcknowledgement() throws LinuxException {
        MemorySegment answer = message(Netlink.NLMSG_ERROR, 20);
        assertTrue(NeighbourMessages.parse(answer).last());
        answer.set(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES, -1);
        var failure = assertThrows(LinuxException.class, () -> NeighbourMessages.parse(answer));
        assertEquals("netlink request for neighbours failed: errno 1 (EPERM, not permitted)", failure.getMessage());
    }

    @Test
    void invalidLengthIsRejected() {
        for (int length : new int[] {0, 15, 21, Integer.MAX_VALUE, -1}) {
            MemorySegment answer = message(NeighbourMessages.RTM_NEWNEIGH, 20);
            answer.set(JAVA_INT_UNALIGNED, 0, length);
            var failure = assertThrows(LinuxException.class, () -> NeighbourMessages.parse(answer));
            assertEquals(Errno.EPROTO, failure.errno());
        }
    }

    @Test
    void ipv4MappedAddressIsIgnored() throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = NeighbourMessages.replaceRequest(arena, entry(new Ipv6Address(0, 1)));
            int address = Netlink.HEADER_BYTES + NeighbourMessages.NDMSG_BYTES + Netlink.ATTRIBUTE_HEADER_BYTES;
            request.set(JAVA_SHORT_UNALIGNED, address + 10L, (short) -1);
            assertEquals(List.of(), NeighbourMessages.parse(request).neighbours());
        }
    }

    private static MemorySegment message(int type, int length) {
        MemorySegment message = Arena.ofAuto().allocate(length, 8);
        message.set(JAVA_INT_UNALIGNED, 0, length);
        message.set(JAVA_SHORT_UNALIGNED, 4, (short) type);
        return message;
    }
}
