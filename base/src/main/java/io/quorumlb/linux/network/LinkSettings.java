package io.quorumlb.linux.network;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads and sets an interface's administrative state, its use of ARP and its generation of IPv6 link-local addresses. */
public final class LinkSettings {
    private static final int RTM_NEWLINK = 16;
    private static final int IFF_UP = 1;
    private static final int IFF_NOARP = 0x80;
    private static final int IFLA_AF_SPEC = 26;
    private static final int IFLA_INET6_ADDR_GEN_MODE = 8;
    private static final byte EUI64 = 0;
    private static final byte NONE = 1;

    private LinkSettings() {}

    /** Returns true if the interface is administratively up, with or without carrier. */
    public static boolean isUp(String name) throws IOException {
        return (flags(name) & IFF_UP) != 0;
    }

    /** Returns true if the kernel resolves neighbours on the interface, with ARP and neighbour discovery. */
    public static boolean usesArp(String name) throws IOException {
        return (flags(name) & IFF_NOARP) == 0;
    }

    private static int flags(String name) throws IOException {
        return Integer.decode(
                Files.readString(Path.of("/sys/class/net", name, "flags")).strip());
    }

    /**
     * Makes the kernel send on an interface without resolving neighbours.
     *
     * @throws LinuxException if there is no such interface, or the kernel rejects the request
     */
    public static void disableArp(String name) throws LinuxException {
        link(name, IFF_NOARP, IFF_NOARP).execute("disabling ARP on " + name);
    }

    /** Returns true if the interface can have IPv6 addresses. */
    public static boolean supportsIpv6(String name) throws IOException {
        Path disabled = Path.of("/proc/sys/net/ipv6/conf", name, "disable_ipv6");
        return Files.exists(disabled) && Files.readString(disabled).strip().equals("0");
    }

    /**
     * Sets an interface up or down.
     *
     * @throws LinuxException if there is no such interface, or the kernel rejects the request
     */
    public static void setUp(String name, boolean up) throws LinuxException {
        link(name, up ? IFF_UP : 0, IFF_UP).execute("setting " + name + (up ? " up" : " down"));
    }

    /**
     * Returns true if the kernel generates link-local addresses for the interface; false also if IPv6 is not available
     * on it.
     */
    public static boolean generatesLinkLocal(String name) throws IOException {
        Path mode = Path.of("/proc/sys/net/ipv6/conf", name, "addr_gen_mode");
        return Files.exists(mode) && !Files.readString(mode).strip().equals(Byte.toString(NONE));
    }

    /**
     * Sets whether the kernel generates link-local addresses, from the next time that the interface comes up.
     *
     * @throws LinuxException if there is no such interface, or the kernel rejects the request
     */
    public static void setGeneratesLinkLocal(String name, boolean generate) throws LinuxException {
        NetlinkBatch batch = link(name, 0, 0);
        batch.nested(
                        IFLA_AF_SPEC,
                        () -> batch.nested(
                                Netlink.AF_INET6,
                                () -> batch.attribute(IFLA_INET6_ADDR_GEN_MODE, new byte[] {generate ? EUI64 : NONE})))
                .execute("setting addr_gen_mode of " + name);
    }

    private static NetlinkBatch link(String name, int flags, int changed) throws LinuxException {
        return new NetlinkBatch()
                .message(RTM_NEWLINK, NetlinkBatch.NLM_F_ACK)
                .bytes(Netlink.AF_UNSPEC, 0, 0, 0)
                .number(NetworkInterfaces.index(name))
                .number(flags)
                .number(changed);
    }
}
