package io.quorumlb.linux;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedSet;

/**
 * Multicast group memberships that outlive this process. The kernel reports them and responds to MLD queries (RFC
 * 3810). They are interface addresses with the {@code autojoin} flag (ip-address(8)).
 */
public final class MulticastGroups {
    private static final int EEXIST = 17;
    private static final int EADDRNOTAVAIL = 99;

    private static final int IFA_F_NOPREFIXROUTE = 0x200;
    private static final int IFA_F_MCAUTOJOIN = 0x400;
    /** Marks our groups on an interface that other programs use too. Without a prefix route it has no other effect. */
    private static final int OWN_METRIC = 7400;

    private MulticastGroups() {}

    /** Joins these groups, and leaves the others that this method joined. The groups of other programs stay. */
    static void setOwn(String interfaceName, SortedSet<Ipv6Address> groups) throws LinuxException {
        Set<IpAddress> missing = new LinkedHashSet<>(groups);
        for (InterfaceAddresses.Entry entry : InterfaceAddresses.entries(interfaceName)) {
            if (!missing.remove(entry.address()) && isOwn(entry)) {
                leave(interfaceName, (Ipv6Address) entry.address());
            }
        }
        for (IpAddress group : missing) {
            new NetlinkBatch()
                    .message(
                            Netlink.RTM_NEWADDR,
                            NetlinkBatch.NLM_F_ACK | NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_EXCL)
                    .bytes(Netlink.AF_INET6, 128, 0, 0)
                    .number(NetworkInterfaces.index(interfaceName))
                    .attribute(InterfaceAddresses.IFA_ADDRESS, group.bytes())
                    .attribute(
                            InterfaceAddresses.IFA_FLAGS,
                            InterfaceAddresses.IFA_F_NODAD | IFA_F_NOPREFIXROUTE | IFA_F_MCAUTOJOIN)
                    .attribute(InterfaceAddresses.IFA_RT_PRIORITY, OWN_METRIC)
                    .executeUnless(EEXIST, "joining multicast group %s on %s".formatted(group, interfaceName));
        }
    }

    /** Returns true if {@link #setOwn} would change nothing. */
    static boolean hasExactlyOwn(String interfaceName, SortedSet<Ipv6Address> groups) throws LinuxException {
        Set<IpAddress> missing = new LinkedHashSet<>(groups);
        for (InterfaceAddresses.Entry entry : InterfaceAddresses.entries(interfaceName)) {
            if (!missing.remove(entry.address()) && isOwn(entry)) {
                return false;
            }
        }
        return missing.isEmpty();
    }

    private static boolean isOwn(InterfaceAddresses.Entry entry) {
        return entry.multicast() && entry.metric() == OWN_METRIC;
    }

    /**
     * Joins a group. Idempotent.
     *
     * @param interfaceName name of the interface
     * @throws LinuxException if there is no such interface, or the kernel rejects the request, for example without
     *     {@code CAP_NET_ADMIN}
     */
    public static void join(String interfaceName, Ipv6Address group) throws LinuxException {
        change(interfaceName, group, Netlink.RTM_NEWADDR, EEXIST);
    }

    /**
     * Leaves a group that {@link #join} joined. Idempotent.
     *
     * @param interfaceName name of the interface
     * @throws LinuxException as for {@link #join}
     */
    public static void leave(String interfaceName, Ipv6Address group) throws LinuxException {
        change(interfaceName, group, Netlink.RTM_DELADDR, EADDRNOTAVAIL);
    }

    private static void change(String interfaceName, Ipv6Address group, int messageType, int ignoredErrno)
            throws LinuxException {
        int index = NetworkInterfaces.index(interfaceName);
        int socket = Netlink.open();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, Netlink.groupRequest(arena, messageType, index, group));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            Netlink.checkAck("changing a multicast group membership", buffer.asSlice(0, Libc.recv(socket, buffer)));
        } catch (LinuxException error) {
            if (error.errno() != ignoredErrno) {
                throw error;
            }
        } finally {
            Libc.close(socket);
        }
    }
}
