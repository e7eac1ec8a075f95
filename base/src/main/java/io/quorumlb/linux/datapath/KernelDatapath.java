package io.quorumlb.linux.datapath;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;
import io.quorumlb.linux.netlink.NetlinkAttributes;
import io.quorumlb.linux.netlink.NetlinkBatch;
import io.quorumlb.linux.netlink.NetlinkParser;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** The Open vSwitch kernel datapath, which all bridges of type {@code system} share (linux/openvswitch.h). */
public final class KernelDatapath {
    private static final String FAMILY = "ovs_datapath";
    private static final String NAME = "ovs-system";
    private static final int GENL_ID_CTRL = 16;
    private static final int CTRL_CMD_GETFAMILY = 3;
    private static final int CTRL_ATTR_FAMILY_ID = 1;
    private static final int CTRL_ATTR_FAMILY_NAME = 2;
    private static final int OVS_DP_CMD_GET = 3;
    private static final int OVS_DATAPATH_VERSION = 2;
    private static final int OVS_DP_ATTR_NAME = 1;
    private static final int OVS_DP_ATTR_USER_FEATURES = 5;
    private static final int OVS_DP_ATTR_PER_CPU_PIDS = 8;
    private static final int OVS_DP_F_DISPATCH_UPCALL_PER_CPU = 1 << 3;
    /** Size of the generic netlink header. In datapath messages an interface index follows it. */
    private static final int GENL_HEADER_BYTES = 4;

    private KernelDatapath() {}

    /**
     * Returns true if the datapath has no upcall handlers, so that nothing is forwarded whatever the bridges' flows
     * are. This is the case briefly while the switch starts, and for as long as {@code flow-restore-wait} is set.
     * Returns false if there is no datapath, or the kernel is too old to report its handlers.
     */
    public static boolean lacksUpcallHandlers() throws LinuxException {
        if (!reportsUpcallHandlers(KernelRelease.current())) {
            return false;
        }
        int socket = Netlink.openGeneric();
        try {
            int type = familyId(socket);
            return lacksUpcallHandlers(query(
                    socket,
                    new NetlinkBatch()
                            .message(type, 0)
                            .bytes(OVS_DP_CMD_GET, OVS_DATAPATH_VERSION, 0, 0)
                            .number(0)
                            .attribute(OVS_DP_ATTR_NAME, NAME)));
        } catch (LinuxException e) {
            if (e.errno() == Errno.ENOENT || e.noInterface()) {
                return false;
            }
            throw e;
        } finally {
            Libc.close(socket);
        }
    }

    /** Returns true if the kernel has the datapath. The query loads the module if it is installed. */
    public static boolean isAvailable() {
        try {
            int socket = Netlink.openGeneric();
            try {
                return familyId(socket) != 0;
            } finally {
                Libc.close(socket);
            }
        } catch (LinuxException _) {
            // Open vSwitch would fail on the same query.
            return false;
        }
    }

    private static int familyId(int socket) throws LinuxException {
        MemorySegment family = query(
                socket,
                new NetlinkBatch()
                        .message(GENL_ID_CTRL, 0)
                        .bytes(CTRL_CMD_GETFAMILY, 1, 0, 0)
                        .attribute(CTRL_ATTR_FAMILY_NAME, FAMILY));
        byte[] number = NetlinkAttributes.of(family, GENL_HEADER_BYTES).bytes(CTRL_ATTR_FAMILY_ID);
        return Short.toUnsignedInt(value(number, Short.BYTES).getShort());
    }

    /** Returns whether a kernel release reports its upcall handlers, which Linux does since 6.1. */
    static boolean reportsUpcallHandlers(String release) {
        return KernelRelease.isAtLeast(release, 6, 1);
    }

    /** Checks the kernel's description of the datapath. Per-port dispatch always has handlers. */
    static boolean lacksUpcallHandlers(MemorySegment datapath) throws LinuxException {
        var attributes = NetlinkAttributes.of(datapath, GENL_HEADER_BYTES + Integer.BYTES);
        int features = value(attributes.bytes(OVS_DP_ATTR_USER_FEATURES), Integer.BYTES)
                .getInt();
        return (features & OVS_DP_F_DISPATCH_UPCALL_PER_CPU) != 0
                && attributes.find(OVS_DP_ATTR_PER_CPU_PIDS).isEmpty();
    }

    private static ByteBuffer value(byte[] attribute, int bytes) throws LinuxException {
        if (attribute.length != bytes) {
            throw new LinuxException("datapath query", Errno.EPROTO);
        }
        return ByteBuffer.wrap(attribute).order(ByteOrder.nativeOrder());
    }

    private static MemorySegment query(int socket, NetlinkBatch request) throws LinuxException {
        String call = "datapath query";
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, request.toDatagram(arena));
            MemorySegment buffer = arena.allocate(Netlink.RECEIVE_BYTES, 8);
            List<MemorySegment> response = NetlinkParser.messages(buffer.asSlice(0, Libc.recv(socket, buffer)), call);
            if (response.isEmpty()) {
                throw new LinuxException(call, Errno.EPROTO);
            }
            if (response.getFirst().get(JAVA_SHORT_UNALIGNED, 4) == Netlink.NLMSG_ERROR) {
                Netlink.checkAck(call, response.getFirst());
            }
            return MemorySegment.ofArray(response.getFirst().toArray(JAVA_BYTE));
        }
    }
}
