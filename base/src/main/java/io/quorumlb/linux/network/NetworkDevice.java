package io.quorumlb.linux.network;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import io.quorumlb.net.MacAddress;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The link-layer state of an interface (rtnetlink(7)).
 *
 * @param index the interface index, which changes when the interface is re-created
 * @param kind the type that {@code ip link add} takes; empty for a physical interface
 * @param mac the MAC address; empty if the interface is not Ethernet
 * @param up true if it is administratively up
 * @param arp true if the kernel answers and sends ARP on it
 * @param peer the index of a veth's other end or of a VLAN's parent; 0 if there is none
 * @param master the index of the bond or bridge that it belongs to; 0 if there is none
 * @param masterKind the type of that master
 * @param rewritesMac true for a bond in mode balance-tlb or balance-alb, which sends with several MAC addresses
 */
public record NetworkDevice(
        int index,
        String name,
        String kind,
        Optional<MacAddress> mac,
        int mtu,
        boolean up,
        boolean arp,
        int peer,
        int master,
        String masterKind,
        boolean rewritesMac) {
    private static final int RTM_NEWLINK = 16;
    private static final int RTM_DELLINK = 17;
    private static final int RTM_GETLINK = 18;
    private static final int IFINFOMSG_BYTES = 16;
    private static final int ARPHRD_ETHER = 1;
    private static final int IFF_UP = 0x1;
    private static final int IFF_NOARP = 0x80;
    private static final int IFLA_ADDRESS = 1;
    private static final int IFLA_IFNAME = 3;
    private static final int IFLA_MTU = 4;
    private static final int IFLA_LINK = 5;
    private static final int IFLA_MASTER = 10;
    private static final int IFLA_LINKINFO = 18;
    private static final int IFLA_INFO_KIND = 1;
    private static final int IFLA_INFO_DATA = 2;
    private static final int IFLA_INFO_SLAVE_KIND = 4;
    private static final int IFLA_BOND_MODE = 1;
    private static final int BOND_MODE_TLB = 5;
    private static final int VETH_INFO_PEER = 1;

    /** Reads an interface; empty if it does not exist. */
    public static Optional<NetworkDevice> find(String name) throws LinuxException {
        return query(request(RTM_GETLINK, 0, 0, 0, 0).attribute(IFLA_IFNAME, name));
    }

    /** Reads the bond or bridge that this interface belongs to; empty if there is none. */
    public Optional<NetworkDevice> findMaster() throws LinuxException {
        return master == 0 ? Optional.empty() : query(request(RTM_GETLINK, 0, master, 0, 0));
    }

    /**
     * Reads an interface.
     *
     * @throws LinuxException if it does not exist
     */
    public static NetworkDevice read(String name) throws LinuxException {
        return find(name).orElseThrow(() -> new LinuxException("reading interface " + name, Errno.ENODEV));
    }

    private static Optional<NetworkDevice> query(NetlinkBatch request) throws LinuxException {
        try {
            return first(NetlinkDump.read("reading an interface", request));
        } catch (LinuxException e) {
            if (e.noInterface()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the first interface in the kernel's response. */
    static Optional<NetworkDevice> first(List<MemorySegment> messages) {
        return messages.stream()
                .filter(message -> message.byteSize() >= Netlink.HEADER_BYTES + IFINFOMSG_BYTES)
                .findFirst()
                .map(NetworkDevice::parse);
    }

    private static NetworkDevice parse(MemorySegment message) {
        var attributes = NetlinkAttributes.of(message, IFINFOMSG_BYTES);
        NetlinkAttributes info = attributes.nested(IFLA_LINKINFO);
        String kind = info.text(IFLA_INFO_KIND);
        byte[] address = attributes.bytes(IFLA_ADDRESS);
        boolean ethernet = message.get(JAVA_SHORT_UNALIGNED, Netlink.HEADER_BYTES + 2L) == ARPHRD_ETHER
                && address.length == Netlink.MAC_BYTES;
        int flags = message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES + 8L);
        return new NetworkDevice(
                message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES + 4L),
                attributes.text(IFLA_IFNAME),
                kind,
                ethernet
                        ? Optional.of(new MacAddress(
                                ByteBuffer.allocate(Long.BYTES).put(2, address).getLong()))
                        : Optional.empty(),
                attributes.number(IFLA_MTU),
                (flags & IFF_UP) != 0,
                (flags & IFF_NOARP) == 0,
                attributes.number(IFLA_LINK),
                attributes.number(IFLA_MASTER),
                info.text(IFLA_INFO_SLAVE_KIND),
                kind.equals("bond") && info.nested(IFLA_INFO_DATA).octet(IFLA_BOND_MODE) >= BOND_MODE_TLB);
    }

    /** Returns the MAC address of an interface that must be Ethernet. */
    public MacAddress requireMac() throws LinuxException {
        return mac.orElseThrow(() -> new LinuxException("reading the MAC address of " + name, Errno.EOPNOTSUPP));
    }

    /** Creates a veth pair whose ends are down. The first end gets the MAC address, so that udev does not assign one. */
    public static void createVeth(String name, MacAddress mac, String peerName) throws LinuxException {
        NetlinkBatch batch = request(RTM_NEWLINK, NetlinkBatch.NLM_F_CREATE | NetlinkBatch.NLM_F_EXCL, 0, 0, 0);
        Runnable peerEnd = () -> batch.bytes(new int[IFINFOMSG_BYTES]).attribute(IFLA_IFNAME, peerName);
        batch.attribute(IFLA_IFNAME, name)
                .attribute(IFLA_ADDRESS, bytes(mac))
                .nested(
                        IFLA_LINKINFO,
                        () -> batch.attribute(IFLA_INFO_KIND, "veth")
                                .nested(IFLA_INFO_DATA, () -> batch.nested(VETH_INFO_PEER, peerEnd)))
                .execute("creating veth pair %s and %s".formatted(name, peerName));
    }

    /** Sets the interface up, without ARP, and with the given MTU. */
    public void setUpWithoutArp(int newMtu) throws LinuxException {
        request(RTM_NEWLINK, 0, index, IFF_UP | IFF_NOARP, IFF_UP | IFF_NOARP)
                .attribute(IFLA_MTU, newMtu)
                .execute("configuring " + name);
    }

    public void setMac(MacAddress newMac) throws LinuxException {
        request(RTM_NEWLINK, 0, index, 0, 0)
                .attribute(IFLA_ADDRESS, bytes(newMac))
                .execute("setting the MAC address of " + name);
    }

    public void delete() throws LinuxException {
        request(RTM_DELLINK, 0, index, 0, 0).execute("deleting " + name);
    }

    private static byte[] bytes(MacAddress mac) {
        byte[] bytes = new byte[Netlink.MAC_BYTES];
        ByteBuffer.allocate(Long.BYTES).putLong(mac.value()).get(2, bytes);
        return bytes;
    }

    private static NetlinkBatch request(int type, int messageFlags, int index, int flags, int changed) {
        return new NetlinkBatch()
                .message(type, NetlinkBatch.NLM_F_ACK | messageFlags)
                .bytes(Netlink.AF_UNSPEC, 0, 0, 0)
                .number(index)
                .number(flags)
                .number(changed);
    }
}
