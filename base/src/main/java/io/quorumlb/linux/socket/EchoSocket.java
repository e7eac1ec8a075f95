package io.quorumlb.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * A raw socket that receives the host's echo replies of one address family (raw(7)). It needs {@code CAP_NET_RAW}. One
 * thread at a time may read.
 */
public final class EchoSocket implements AutoCloseable {
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int SOCK_RAW = 3;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int SOL_SOCKET = 1;
    private static final int SO_RCVBUF = 8;
    private static final int SO_RCVBUFFORCE = 33;
    private static final int SOL_RAW = 255;
    private static final int IPPROTO_ICMP = 1;
    private static final int IPPROTO_ICMPV6 = 58;
    private static final int ICMP_FILTER = 1;
    private static final byte ICMP_ECHO = 8;
    private static final int ICMP_ECHOREPLY = 0;
    private static final byte ICMPV6_ECHO_REQUEST = (byte) 128;
    private static final int ICMPV6_ECHO_REPLY = 129;
    private static final int SOCKADDR_IN6_BYTES = 28;
    private static final int HEADER_BYTES = 8;
    private static final int TOKEN_BYTES = 16;
    private static final int PACKET_BYTES_MAX = 128;

    /** Holds the replies to a few thousand simultaneous requests. */
    private static final int BUFFER_BYTES = 2 << 20;

    private final int socket;
    private final MemorySegment buffer = Arena.ofAuto().allocate(PACKET_BYTES_MAX);

    private EchoSocket(int socket) {
        this.socket = socket;
    }

    /** Opens a socket for replies. */
    public static EchoSocket open(IpFamily family) throws LinuxException {
        int socket = rawSocket(family);
        try (Arena arena = Arena.ofConfined()) {
            // A set bit blocks an ICMP type.
            boolean ipv4 = family == IpFamily.IPV4;
            int reply = ipv4 ? ICMP_ECHOREPLY : ICMPV6_ECHO_REPLY;
            MemorySegment filter = arena.allocate(JAVA_INT, ipv4 ? 1 : 8).fill((byte) -1);
            filter.setAtIndex(JAVA_INT, reply / Integer.SIZE, ~(1 << (reply % Integer.SIZE)));
            Libc.setsockopt(socket, ipv4 ? SOL_RAW : IPPROTO_ICMPV6, ICMP_FILTER, filter);
            setBufferSize(socket, arena.allocateFrom(JAVA_INT, BUFFER_BYTES));
            return new EchoSocket(socket);
        } catch (LinuxException failed) {
            Libc.close(socket);
            throw failed;
        }
    }

    private static void setBufferSize(int socket, MemorySegment size) throws LinuxException {
        try {
            Libc.setsockopt(socket, SOL_SOCKET, SO_RCVBUFFORCE, size);
        } catch (LinuxException _) {
            // Without CAP_NET_ADMIN, net.core.rmem_max limits the size.
            Libc.setsockopt(socket, SOL_SOCKET, SO_RCVBUF, size);
        }
    }

    /**
     * Sends an echo request that carries a token. Each request has its own socket, because requests that wait for the MAC
     * addresses of dead hosts would fill a shared send buffer.
     */
    public static void send(IpAddress source, IpAddress target, UUID token) throws LinuxException {
        int socket = rawSocket(target.family());
        try (Arena arena = Arena.ofConfined()) {
            Libc.bind(socket, socketAddress(arena, source));
            Libc.connect(socket, socketAddress(arena, target));
            Libc.send(socket, arena.allocateFrom(JAVA_BYTE, request(target.family(), token)));
        } finally {
            Libc.close(socket);
        }
    }

    private static byte[] request(IpFamily family, UUID token) {
        ByteBuffer packet = ByteBuffer.allocate(HEADER_BYTES + TOKEN_BYTES)
                .put(0, family == IpFamily.IPV4 ? ICMP_ECHO : ICMPV6_ECHO_REQUEST)
                .putInt(4, token.hashCode())
                .putLong(HEADER_BYTES, token.getMostSignificantBits())
                .putLong(HEADER_BYTES + Long.BYTES, token.getLeastSignificantBits());
        // The kernel replaces this checksum for ICMPv6.
        int sum = 0;
        while (packet.hasRemaining()) {
            sum += packet.getChar();
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        return packet.putShort(2, (short) ~sum).array();
    }

    private static int rawSocket(IpFamily family) throws LinuxException {
        return family == IpFamily.IPV4
                ? Libc.socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMP)
                : Libc.socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6);
    }

    private static MemorySegment socketAddress(Arena arena, IpAddress address) {
        boolean ipv4 = address.family() == IpFamily.IPV4;
        MemorySegment struct = arena.allocate(SOCKADDR_IN6_BYTES, Integer.BYTES);
        struct.set(JAVA_SHORT, 0, (short) (ipv4 ? AF_INET : AF_INET6));
        struct.asSlice(ipv4 ? 4 : 8).copyFrom(MemorySegment.ofArray(address.bytes()));
        return struct;
    }

    /** Returns the token at the end of the next reply. Blocks in a native call, so it must not run on a virtual thread. */
    public UUID receive() throws LinuxException {
        int length;
        do {
            length = Libc.recv(socket, buffer);
        } while (length < HEADER_BYTES + TOKEN_BYTES);
        ByteBuffer token = buffer.asSlice(length - TOKEN_BYTES, TOKEN_BYTES).asByteBuffer();
        return new UUID(token.getLong(), token.getLong());
    }

    @Override
    public void close() throws LinuxException {
        Libc.close(socket);
    }
}
