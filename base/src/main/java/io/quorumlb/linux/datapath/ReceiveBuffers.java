package io.quorumlb.linux.datapath;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkDump;
import io.quorumlb.linux.network.NetworkInterfaces;
import io.quorumlb.linux.system.Sysctls;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The receive buffers of the userspace datapath's packet sockets. Open vSwitch never sets their size, so each socket
 * keeps the value that {@value #SYSCTL} had when it was opened.
 */
public final class ReceiveBuffers {
    /** The sysctl with the default size in bytes. All network namespaces share it. */
    public static final String SYSCTL = "net.core.rmem_default";

    /** Holds about 5,000 small frames while the switch is paused. The Linux default holds about 250. */
    public static final int BYTES_MIN = 4 << 20;

    // linux/packet_diag.h and linux/sock_diag.h
    private static final int AF_PACKET = 17;
    private static final int SOCK_DIAG_BY_FAMILY = 20;
    private static final int PACKET_SHOW_INFO = 0x01;
    private static final int PACKET_SHOW_MEMINFO = 0x10;
    private static final int MESSAGE_BYTES = 16;
    private static final int PROTOCOL_OFFSET = 2;
    private static final int PACKET_DIAG_INFO = 0;
    private static final int PACKET_DIAG_MEMINFO = 6;
    private static final int SK_MEMINFO_RCVBUF = 1;
    private static final int ETH_P_ALL = 3;

    private ReceiveBuffers() {}

    /**
     * Returns the largest buffer among the sockets that receive all frames of an interface, in bytes; empty if there is
     * no such socket.
     */
    public static OptionalInt read(String interfaceName) throws LinuxException {
        int index = NetworkInterfaces.index(interfaceName);
        NetlinkBatch request = new NetlinkBatch()
                .message(SOCK_DIAG_BY_FAMILY, NetlinkBatch.NLM_F_DUMP)
                .bytes(AF_PACKET, 0, 0, 0)
                .number(0)
                .number(PACKET_SHOW_INFO | PACKET_SHOW_MEMINFO)
                .number(0)
                .number(0);
        return largest(NetlinkDump.read("listing packet sockets", request, Netlink.openSocketDiagnostics()), index);
    }

    /** Returns the largest buffer of an interface in the kernel's list of packet sockets. */
    static OptionalInt largest(List<MemorySegment> sockets, int index) {
        return sockets.stream()
                .filter(socket -> socket.byteSize() >= Netlink.HEADER_BYTES + MESSAGE_BYTES)
                .filter(socket -> socket.get(JAVA_SHORT_UNALIGNED, Netlink.HEADER_BYTES + PROTOCOL_OFFSET) == ETH_P_ALL)
                .map(socket -> NetlinkAttributes.of(socket, MESSAGE_BYTES))
                .filter(socket -> word(socket.find(PACKET_DIAG_INFO), 0) == index)
                .mapToInt(socket -> word(socket.find(PACKET_DIAG_MEMINFO), SK_MEMINFO_RCVBUF))
                .max();
    }

    private static int word(Optional<MemorySegment> attribute, int index) {
        return attribute
                .filter(words -> words.byteSize() >= (index + 1L) * Integer.BYTES)
                .map(words -> words.getAtIndex(JAVA_INT_UNALIGNED, index))
                .orElse(0);
    }

    /**
     * Returns true in the host's own network namespace. In any other, such as a container's, the sysctl is read-only or
     * missing.
     *
     * @param root normally {@link ConntrackSysctl#ROOT}
     */
    public static boolean ownsDefault(Path root) {
        return Sysctls.isOwned(root, SYSCTL);
    }

    /** Returns true if the default size is below {@link #BYTES_MIN} and this process may change it. */
    public static boolean canRaiseDefault(Path root) throws IOException {
        return ownsDefault(root)
                && Files.isWritable(Sysctls.file(root, SYSCTL))
                && Sysctls.read(root, SYSCTL) < BYTES_MIN;
    }

    /** Sets the default size to {@link #BYTES_MIN}. */
    public static void raiseDefault(Path root) throws IOException {
        Sysctls.write(root, SYSCTL, BYTES_MIN);
    }
}
