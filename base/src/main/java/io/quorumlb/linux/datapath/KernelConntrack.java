package io.quorumlb.linux.datapath;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkParser;
import io.quorumlb.linux.system.Sysctls;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Lists the kernel's conntrack entries (linux/netfilter/nfnetlink_conntrack.h). */
public final class KernelConntrack {
    private static final String OPERATION = "dump of conntrack entries";

    /** The high byte is the netfilter subsystem, 1 for conntrack; the low byte is the message type. */
    private static final int IPCTNL_MSG_CT_GET = 1 << 8 | 1;

    private static final int CTA_TUPLE_ORIG = 1;
    private static final int CTA_STATUS = 3;
    private static final int CTA_TIMEOUT = 7;
    private static final int CTA_MARK = 8;
    private static final int CTA_ZONE = 18;
    private static final int CTA_LABELS = 22;
    private static final int CTA_TUPLE_IP = 1;
    private static final int CTA_TUPLE_PROTO = 2;
    private static final int CTA_IP_V4_SRC = 1;
    private static final int CTA_IP_V4_DST = 2;
    private static final int CTA_IP_V6_SRC = 3;
    private static final int CTA_IP_V6_DST = 4;
    private static final int CTA_PROTO_NUM = 1;
    private static final int CTA_PROTO_SRC_PORT = 2;
    private static final int CTA_PROTO_DST_PORT = 3;
    private static final int IPS_NAT_MASK = 0x30;

    /**
     * An entry, with the addresses and ports of its original direction.
     *
     * @param labelHigh bits 64-127 of the label
     * @param secondsLeft the time until the entry expires
     */
    public record Entry(
            Protocol protocol,
            IpAddress source,
            int sourcePort,
            IpAddress destination,
            int destinationPort,
            int mark,
            long labelHigh,
            long labelLow,
            int secondsLeft) {}

    private KernelConntrack() {}

    /**
     * Returns the untranslated TCP and UDP entries of a zone in this network namespace. Before Linux 6.8 the cost
     * depends on the entries of all zones.
     *
     * @param entriesMax the limit on the result's size
     * @throws LinuxException with ENOBUFS beyond the limit, or if the kernel rejects the request, for example without
     *     {@code CAP_NET_ADMIN}
     */
    public static List<Entry> read(int zone, int entriesMax) throws LinuxException {
        int socket = Netlink.openNetfilter();
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(
                    socket,
                    new NetlinkBatch()
                            .message(IPCTNL_MSG_CT_GET, NetlinkBatch.NLM_F_DUMP)
                            .bytes(Netlink.AF_UNSPEC, 0, 0, 0)
                            .attribute(CTA_ZONE, new byte[] {(byte) (zone >>> Byte.SIZE), (byte) zone})
                            .toDatagram(arena));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            List<Entry> found = new ArrayList<>();
            while (found.size() <= entriesMax) {
                for (MemorySegment message :
                        NetlinkParser.messages(buffer.asSlice(0, Libc.recv(socket, buffer)), OPERATION)) {
                    if (isLast(message)) {
                        return found;
                    }
                    parse(message, zone).ifPresent(found::add);
                }
            }
            throw new LinuxException(OPERATION, Errno.ENOBUFS);
        } finally {
            Libc.close(socket);
        }
    }

    /** Returns the number of entries of all zones in this network namespace. */
    public static long entries() throws IOException {
        return Sysctls.read(ConntrackSysctl.ROOT, "net.netfilter.nf_conntrack_count");
    }

    /** Returns the limit on that number; 0 if there is none. */
    public static long entriesMax() throws IOException {
        return Sysctls.read(ConntrackSysctl.ROOT, "net.netfilter.nf_conntrack_max");
    }

    static boolean isLast(MemorySegment message) throws LinuxException {
        int type = message.get(JAVA_SHORT_UNALIGNED, 4);
        if (type != Netlink.NLMSG_DONE && type != Netlink.NLMSG_ERROR) {
            return false;
        }
        if (message.byteSize() >= Netlink.HEADER_BYTES + Integer.BYTES
                && message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES) < 0) {
            throw new LinuxException(OPERATION, -message.get(JAVA_INT_UNALIGNED, Netlink.HEADER_BYTES));
        }
        return true;
    }

    static Optional<Entry> parse(MemorySegment message, int zone) {
        var entry = NetlinkAttributes.of(message, Netlink.NFGENMSG_BYTES);
        if (number(entry, CTA_ZONE) != zone || (number(entry, CTA_STATUS) & IPS_NAT_MASK) != 0) {
            return Optional.empty();
        }
        NetlinkAttributes addresses = entry.nested(CTA_TUPLE_ORIG).nested(CTA_TUPLE_IP);
        NetlinkAttributes transport = entry.nested(CTA_TUPLE_ORIG).nested(CTA_TUPLE_PROTO);
        int protocol = transport.octet(CTA_PROTO_NUM);
        if (protocol != Protocol.TCP.number() && protocol != Protocol.UDP.number()) {
            return Optional.empty();
        }
        boolean ipv4 = addresses.find(CTA_IP_V4_SRC).isPresent();
        ByteBuffer label = ByteBuffer.wrap(Arrays.copyOf(entry.bytes(CTA_LABELS), 2 * Long.BYTES))
                .order(ByteOrder.nativeOrder());
        Optional<IpAddress> source = IpAddress.tryOfBytes(addresses.bytes(ipv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC));
        Optional<IpAddress> destination = IpAddress.tryOfBytes(addresses.bytes(ipv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST));
        int sourcePort = number(transport, CTA_PROTO_SRC_PORT);
        int destinationPort = number(transport, CTA_PROTO_DST_PORT);
        // One entry, such as that of a forged IPv4-mapped source address, must not make the whole zone unreadable.
        if (source.isEmpty()
                || destination.isEmpty()
                || source.get().family() != destination.get().family()
                || (sourcePort | destinationPort) >>> Short.SIZE != 0) {
            return Optional.empty();
        }
        return Optional.of(new Entry(
                protocol == Protocol.TCP.number() ? Protocol.TCP : Protocol.UDP,
                source.get(),
                sourcePort,
                destination.get(),
                destinationPort,
                number(entry, CTA_MARK),
                label.getLong(Long.BYTES),
                label.getLong(0),
                number(entry, CTA_TIMEOUT)));
    }

    /** Returns an attribute in network byte order; 0 if it is absent. */
    private static int number(NetlinkAttributes attributes, int type) {
        int value = 0;
        for (byte octet : attributes.bytes(type)) {
            value = value << Byte.SIZE | Byte.toUnsignedInt(octet);
        }
        return value;
    }
}
