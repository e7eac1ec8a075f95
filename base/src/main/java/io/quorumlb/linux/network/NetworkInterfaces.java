package io.quorumlb.linux.network;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;

/** Network interfaces of this network namespace. */
public final class NetworkInterfaces {
    private static final int RTM_GETLINK = 18;
    private static final int IFINFOMSG_BYTES = 16;
    private static final int IFLA_IFNAME = 3;

    private NetworkInterfaces() {}

    /**
     * Returns the index of an interface.
     *
     * @param name interface name, for example {@code hcif-p2}
     * @throws LinuxException if there is no such interface
     */
    public static int index(String name) throws LinuxException {
        return Libc.ifNametoindex(name);
    }

    /** Returns the name of the interface with an index; empty if there is none. */
    static String name(int index) throws LinuxException {
        NetlinkBatch request = new NetlinkBatch()
                .message(RTM_GETLINK, NetlinkBatch.NLM_F_ACK)
                .number(0)
                .number(index)
                .number(0)
                .number(0);
        try {
            return NetlinkAttributes.of(
                            NetlinkDump.read("reading an interface", request).getFirst(), IFINFOMSG_BYTES)
                    .text(IFLA_IFNAME);
        } catch (LinuxException e) {
            if (index == 0 || e.noInterface()) {
                return "";
            }
            throw e;
        }
    }
}
