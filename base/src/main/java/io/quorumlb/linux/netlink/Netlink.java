package io.quorumlb.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Errno;
import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Constants and sockets of netlink(7) and rtnetlink(7). */
public final class Netlink {
    public static final int AF_UNSPEC = 0;
    public static final int AF_INET = 2;
    public static final int AF_INET6 = 10;
    public static final int HEADER_BYTES = 16;
    public static final int TYPE_AT = 4;

    // The header as 32-bit words: the length, the type with the flags, the sequence number and the sender.
    public static final int HEADER_WORDS = 4;
    public static final int TYPE_WORD = 1;
    public static final int SEQUENCE_WORD = 2;

    public static final int ATTRIBUTE_HEADER_BYTES = 4;
    public static final int MAC_BYTES = 6;
    public static final int NLM_F_DUMP_INTR = 0x10;
    public static final int NLMSG_ERROR = 2;
    public static final int NLMSG_DONE = 3;
    public static final int RTM_NEWADDR = 20;
    public static final int RTM_DELADDR = 21;
    public static final int RECEIVE_BYTES = 1 << 16;
    public static final int NFGENMSG_BYTES = 4;

    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW = 3;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int NETLINK_ROUTE = 0;
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final int NETLINK_NETFILTER = 12;
    private static final int NETLINK_GENERIC = 16;
    private static final int SOL_SOCKET = 1;
    private static final int SOL_NETLINK = 270;
    private static final int NETLINK_GET_STRICT_CHK = 12;
    private static final int SO_SNDBUF = 7;
    private static final int SO_RCVBUF = 8;
    private static final int SO_RCVTIMEO = 20;
    private static final int SO_ATTACH_FILTER = 26;
    private static final int SO_SNDBUFFORCE = 32;
    private static final int SO_RCVBUFFORCE = 33;
    private static final int SOCKADDR_NL_BYTES = 12;
    private static final int TIMEVAL_BYTES = 16;

    private Netlink() {}

    /** Opens a routing socket with a receive timeout of one second. */
    public static int open() throws LinuxException {
        return open(NETLINK_ROUTE);
    }

    /** Opens a routing socket on which the attributes of a dump request select the objects. */
    public static int openFiltering() throws LinuxException {
        int socket = open();
        try (Arena arena = Arena.ofConfined()) {
            Libc.setsockopt(socket, SOL_NETLINK, NETLINK_GET_STRICT_CHK, arena.allocateFrom(ValueLayout.JAVA_INT, 1));
        } catch (LinuxException _) {
            // Before Linux 4.20, a dump has all objects.
        }
        return socket;
    }

    /** Opens a netfilter socket with a receive timeout of one second. */
    public static int openNetfilter() throws LinuxException {
        return open(NETLINK_NETFILTER);
    }

    /** Opens a generic netlink socket (linux/genetlink.h) with a receive timeout of one second. */
    public static int openGeneric() throws LinuxException {
        return open(NETLINK_GENERIC);
    }

    /** Opens a socket diagnostics socket (sock_diag(7)) with a receive timeout of one second. */
    public static int openSocketDiagnostics() throws LinuxException {
        return open(NETLINK_SOCK_DIAG);
    }

    private static int open(int protocol) throws LinuxException {
        int socket = Libc.socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment oneSecond = arena.allocate(TIMEVAL_BYTES, 8);
            oneSecond.set(JAVA_LONG_UNALIGNED, 0, 1);
            Libc.setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, oneSecond);
            return socket;
        } catch (LinuxException failed) {
            Libc.close(socket);
            throw failed;
        }
    }

    /** Sets the size of the receive buffer. In a user namespace, {@code net.core.rmem_max} limits it. */
    public static void setReceiveBuffer(int socket, int bytes) throws LinuxException {
        setBuffer(socket, SO_RCVBUFFORCE, SO_RCVBUF, bytes);
    }

    /** Sets the size of the send buffer, which limits that of a datagram. */
    static void setSendBuffer(int socket, int bytes) throws LinuxException {
        setBuffer(socket, SO_SNDBUFFORCE, SO_SNDBUF, bytes);
    }

    private static void setBuffer(int socket, int privilegedOption, int option, int bytes) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment size = arena.allocateFrom(JAVA_INT_UNALIGNED, bytes);
            try {
                Libc.setsockopt(socket, SOL_SOCKET, privilegedOption, size);
            } catch (LinuxException _) {
                Libc.setsockopt(socket, SOL_SOCKET, option, size);
            }
        }
    }

    /** Makes the kernel discard the datagrams that a program, given as a {@code struct sock_fprog}, rejects. */
    public static void attachFilter(int socket, MemorySegment program) throws LinuxException {
        Libc.setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, program);
    }

    /** Subscribes the socket to netlink multicast groups. */
    public static void subscribe(int socket, int groups) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(SOCKADDR_NL_BYTES, 4);
            address.set(JAVA_SHORT_UNALIGNED, 0, (short) AF_NETLINK);
            address.set(JAVA_INT_UNALIGNED, 8, groups);
            Libc.bind(socket, address);
        }
    }

    /** Throws the error in a response. Error 0 is the acknowledgement. */
    public static void checkAck(String call, MemorySegment response) throws LinuxException {
        boolean complete = response.byteSize() >= HEADER_BYTES + Integer.BYTES
                && response.get(JAVA_SHORT_UNALIGNED, 4) == NLMSG_ERROR;
        int error = complete ? -response.get(JAVA_INT_UNALIGNED, HEADER_BYTES) : Errno.EPROTO;
        if (error != 0) {
            throw new LinuxException(call, error);
        }
    }

    public static int family(IpAddress address) {
        return address instanceof Ipv4Address ? AF_INET : AF_INET6;
    }

    public static long aligned(int length) {
        return (length + 3L) & ~3L;
    }
}
