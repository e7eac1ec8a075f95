package io.quorumlb.linux;

import io.quorumlb.net.Ipv6Address;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Multicast groups that the kernel is in on an interface by itself, whether or not a program runs: it reports them to the
 * network and answers queries (RFC 3810). They are addresses of the interface with the flag {@code autojoin} (ip-address(8)).
 */
public final class MulticastGroups {
    private static final int EEXIST = 17;
    private static final int EADDRNOTAVAIL = 99;

    private MulticastGroups() {}

    /**
     * Joins a group; nothing happens if the interface is in it so already.
     *
     * @param interfaceName name of the interface
     * @throws LinuxException if there is no such interface, or the kernel refuses, as it does without the right to administer
     *     the network
     */
    public static void join(String interfaceName, Ipv6Address group) throws LinuxException {
        change(interfaceName, group, Netlink.RTM_NEWADDR, EEXIST);
    }

    /**
     * Leaves a group that was joined so; nothing happens if it was not.
     *
     * @param interfaceName name of the interface
     * @throws LinuxException as for {@link #join}
     */
    public static void leave(String interfaceName, Ipv6Address group) throws LinuxException {
        change(interfaceName, group, Netlink.RTM_DELADDR, EADDRNOTAVAIL);
    }

    private static void change(String interfaceName, Ipv6Address group, int order, int done) throws LinuxException {
        int index = NetworkInterfaces.index(interfaceName);
        int socket = Netlink.open();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, Netlink.groupRequest(arena, order, index, group));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            Netlink.acknowledged("change of a multicast group", buffer.asSlice(0, Libc.recv(socket, buffer)));
        } catch (LinuxException refused) {
            if (refused.errno() != done) {
                throw refused;
            }
        } finally {
            Libc.close(socket);
        }
    }
}
