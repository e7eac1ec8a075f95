package io.quorumlb.linux.redirect;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv6Address;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/**
 * Multicast group memberships that outlive this process. The kernel reports them and responds to MLD queries (RFC
 * 3810). They are interface addresses with the {@code autojoin} flag (ip-address(8)).
 */
public final class MulticastGroups {
    private static final int RTM_GETMULTICAST = 58;
    private static final int IFA_MULTICAST = 7;
    private static final int PREFIX_LENGTH = 128;
    private static final int IFA_F_MCAUTOJOIN = 0x400;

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
            add(interfaceName, group, InterfaceAddresses.IFA_F_NOPREFIXROUTE, InterfaceAddresses.OWN_METRIC);
        }
    }

    /** Returns true if {@link #setOwn} has joined a group besides these. */
    static boolean hasOtherOwn(String interfaceName, SortedSet<Ipv6Address> groups) throws LinuxException {
        return InterfaceAddresses.entries(interfaceName).stream()
                .anyMatch(entry -> isOwn(entry) && !groups.contains((Ipv6Address) entry.address()));
    }

    /** Returns the groups whose frames an interface receives, whoever has joined them. */
    public static Set<IpAddress> joined(String interfaceName) throws LinuxException {
        int interfaceIndex = NetworkInterfaces.index(interfaceName);
        NetlinkBatch request = new NetlinkBatch()
                .message(RTM_GETMULTICAST, NetlinkBatch.NLM_F_DUMP)
                .bytes(Netlink.AF_INET6, 0, 0, 0)
                .number(0);
        List<MemorySegment> messages;
        try {
            messages = NetlinkDump.read("listing multicast groups", request);
        } catch (LinuxException e) {
            if (e.errno() == Errno.EOPNOTSUPP) {
                // The kernel has no IPv6.
                return Set.of();
            }
            throw e;
        }
        Set<IpAddress> groups = new HashSet<>();
        for (MemorySegment message : messages) {
            IpAddress.tryOfBytes(NetlinkAttributes.of(message, InterfaceAddresses.IFADDRMSG_BYTES)
                            .bytes(IFA_MULTICAST))
                    .filter(_ -> message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES + 4L) == interfaceIndex)
                    .ifPresent(groups::add);
        }
        return Collections.unmodifiableSet(groups);
    }

    private static boolean isOwn(InterfaceAddresses.Entry entry) {
        return entry.multicast() && entry.metric() == InterfaceAddresses.OWN_METRIC;
    }

    /**
     * Joins a group. Idempotent.
     *
     * @param interfaceName name of the interface
     * @throws LinuxException if there is no such interface, or the kernel rejects the request, for example without
     *     {@code CAP_NET_ADMIN}
     */
    public static void join(String interfaceName, Ipv6Address group) throws LinuxException {
        add(interfaceName, group, 0, 0);
    }

    /**
     * Leaves a group that {@link #join} joined. Idempotent.
     *
     * @param interfaceName name of the interface
     * @throws LinuxException as for {@link #join}
     */
    public static void leave(String interfaceName, Ipv6Address group) throws LinuxException {
        request(Netlink.RTM_DELADDR, 0, interfaceName, group)
                .executeUnless(Errno.EADDRNOTAVAIL, "leaving multicast group %s on %s".formatted(group, interfaceName));
    }

    private static void add(String interfaceName, IpAddress group, int flags, int metric) throws LinuxException {
        String operation = "joining multicast group %s on %s".formatted(group, interfaceName);
        try {
            request(Netlink.RTM_NEWADDR, NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_EXCL, interfaceName, group)
                    .attribute(InterfaceAddresses.IFA_FLAGS, InterfaceAddresses.IFA_F_NODAD | IFA_F_MCAUTOJOIN | flags)
                    .attribute(InterfaceAddresses.IFA_RT_PRIORITY, metric)
                    .executeUnless(Errno.EEXIST, operation);
        } catch (LinuxException e) {
            if (e.outOfMemory()) {
                throw new LinuxException(operation + " within the host's net.core.optmem_max", e.errno());
            }
            // An interface that goes down loses the address but stays in the group.
            if (e.errno() != Errno.EADDRINUSE) {
                throw e;
            }
        }
    }

    private static NetlinkBatch request(int type, int flags, String interfaceName, IpAddress group)
            throws LinuxException {
        return new NetlinkBatch()
                .message(type, NetlinkBatch.NLM_F_ACK | flags)
                .bytes(Netlink.AF_INET6, PREFIX_LENGTH, 0, 0)
                .number(NetworkInterfaces.index(interfaceName))
                .attribute(InterfaceAddresses.IFA_ADDRESS, group.bytes());
    }
}
