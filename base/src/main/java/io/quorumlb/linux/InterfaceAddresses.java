package io.quorumlb.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reads and changes the addresses of this host's interfaces (rtnetlink(7)). */
public final class InterfaceAddresses {
    private static final int RTM_GETADDR = 22;
    private static final int IFADDRMSG_BYTES = 8;
    private static final int IFA_ADDRESS = 1;
    private static final int IFA_LOCAL = 2;
    private static final int IFA_FLAGS = 8;
    private static final int IFA_F_NODAD = 0x02;
    private static final int MULTICAST = 0xff;
    private static final int EADDRNOTAVAIL = 99;

    private InterfaceAddresses() {}

    /**
     * Returns all addresses of an interface, including link-local but not multicast addresses.
     *
     * @throws LinuxException if there is no such interface
     */
    public static SortedSet<InterfacePrefix> read(String name) throws LinuxException {
        int index = NetworkInterfaces.index(name);
        SortedSet<InterfacePrefix> found = new TreeSet<>();
        int socket = Netlink.open();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(
                    socket,
                    new NetlinkBatch()
                            .message(RTM_GETADDR, NetlinkBatch.NLM_F_DUMP)
                            .bytes(Netlink.AF_UNSPEC, 0, 0, 0)
                            .number(0)
                            .toDatagram(arena));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            boolean last = false;
            while (!last) {
                MemorySegment response = buffer.asSlice(0, Libc.recv(socket, buffer));
                for (MemorySegment message : NetlinkParser.messages(response, "dump of addresses")) {
                    switch (message.get(JAVA_SHORT_UNALIGNED, 4)) {
                        case Netlink.NLMSG_DONE -> last = true;
                        case Netlink.NLMSG_ERROR -> Netlink.checkAck("dump of addresses", message);
                        case Netlink.RTM_NEWADDR -> address(message, index).ifPresent(found::add);
                        default -> {
                            // No other message type was requested.
                        }
                    }
                }
            }
            return Collections.unmodifiableSortedSet(found);
        } finally {
            Libc.close(socket);
        }
    }

    private static Optional<InterfacePrefix> address(MemorySegment message, int index) {
        long attributes = Netlink.HEADER_BYTES + IFADDRMSG_BYTES;
        if (message.byteSize() < attributes || message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES + 4L) != index) {
            return Optional.empty();
        }
        int length = Byte.toUnsignedInt(message.get(JAVA_BYTE, Netlink.HEADER_BYTES + 1L));
        return NetlinkParser.attribute(message, attributes, IFA_LOCAL)
                .or(() -> NetlinkParser.attribute(message, attributes, IFA_ADDRESS))
                .filter(bytes -> bytes.length == 4 || Byte.toUnsignedInt(bytes[0]) != MULTICAST)
                .map(bytes -> new InterfacePrefix(IpAddress.ofBytes(bytes), length));
    }

    /**
     * Adds an address to an interface, if it is missing. Duplicate address detection is skipped, so the address is
     * usable at once.
     *
     * @throws LinuxException if there is no such interface, or the kernel rejects the request
     */
    public static void add(String name, InterfacePrefix address) throws LinuxException {
        change(
                name,
                address,
                Netlink.RTM_NEWADDR,
                NetlinkBatch.NLM_F_ACK | NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_REPLACE);
    }

    /**
     * Removes an address from an interface. A missing address is not an error, because removing a subnet's primary
     * address can remove its secondary addresses too.
     *
     * @throws LinuxException if there is no such interface, or the kernel rejects the request
     */
    public static void remove(String name, InterfacePrefix address) throws LinuxException {
        try {
            change(name, address, Netlink.RTM_DELADDR, NetlinkBatch.NLM_F_ACK);
        } catch (LinuxException error) {
            if (error.errno() != EADDRNOTAVAIL) {
                throw error;
            }
        }
    }

    private static void change(String name, InterfacePrefix address, int messageType, int flags) throws LinuxException {
        byte[] bytes = address.address().bytes();
        new NetlinkBatch()
                .message(messageType, flags)
                .bytes(Netlink.family(address.address()), address.length(), 0, 0)
                .number(NetworkInterfaces.index(name))
                .attribute(IFA_LOCAL, bytes)
                .attribute(IFA_ADDRESS, bytes)
                .attribute(IFA_FLAGS, Netlink.family(address.address()) == Netlink.AF_INET6 ? IFA_F_NODAD : 0)
                .execute("changing address %s on %s".formatted(address, name));
    }
}
