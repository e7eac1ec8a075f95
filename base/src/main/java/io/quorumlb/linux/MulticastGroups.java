package io.quorumlb.linux;

import io.quorumlb.net.Ipv6Address;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Multicast group memberships that outlive this process. The kernel reports them and responds to MLD queries (RFC
 * 3810). They are interface addresses with the {@code autojoin} flag (ip-address(8)).
 */
public final class MulticastGroups {
    private static final int EEXIST = 17;
    private static final int EADDRNOTAVAIL = 99;

    private MulticastGroups() {}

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
