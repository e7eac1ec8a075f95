package io.quorumlb.linux.socket;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.Pollable;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A packet socket for Ethernet frames of one kind on one interface (packet(7)). Only the thread that opened it may
 * read; any thread may send.
 */
public final class PacketSocket implements Pollable, AutoCloseable {
    /** The first two bytes of a mark probe's destination MAC address. Other loopback frames have zeros there. */
    public static final int MARK_PROBE_PREFIX = 0x0251;

    private static final int AF_PACKET = 17;
    private static final int SOCK_RAW = 3;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int SOCKADDR_LL_BYTES = 20;
    private static final int SOL_SOCKET = 1;
    private static final int SO_ATTACH_FILTER = 26;
    private static final int SO_RCVBUFFORCE = 33;
    private static final int BUFFER_BYTES = 2 << 20;
    private static final int FILTER_BYTES = 8;
    private static final int FPROG_BYTES = 16;
    private static final int FRAME_BYTES_MAX = 2048;
    private static final int LOAD_WORD = 0x20;
    private static final int LOAD_BYTE = 0x30;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int RETURN = 0x06;
    private static final int SKF_AD_PKTTYPE = -0x1000 + 4;
    private static final int SKF_AD_IFINDEX = -0x1000 + 8;
    private static final int PACKET_OTHERHOST = 3;

    private final int socket;
    private final Arena arena = Arena.ofConfined();
    private final MemorySegment buffer = arena.allocate(FRAME_BYTES_MAX, 8);

    /** The kind of frame to receive. */
    public enum Kind {
        /** ARP. */
        ARP(0x0806),
        /** IPv6 neighbour advertisements without extension headers. */
        NEIGHBOUR_ADVERTISEMENT(0x86dd),
        /** ICMP echo replies without IP options. */
        ECHO_REPLY(0x0800),
        /** ICMPv6 echo replies without extension headers. */
        ECHO_REPLY_V6(0x86dd),
        /** IPv4 frames whose destination starts with {@link #MARK_PROBE_PREFIX}. */
        MARK_PROBE(0x0800),
        /** The same for IPv6. */
        MARK_PROBE_V6(0x86dd);

        private final int etherType;

        Kind(int etherType) {
            this.etherType = etherType;
        }
    }

    private PacketSocket(int socket) {
        this.socket = socket;
    }

    /**
     * Opens a socket on an interface.
     *
     * @param interfaceIndex interface index
     * @param kind the frames to receive
     * @throws LinuxException without {@code CAP_NET_RAW}, or if the interface does not exist
     */
    public static PacketSocket open(int interfaceIndex, Kind kind) throws LinuxException {
        // Protocol 0: nothing is received before the filter is attached.
        int socket = Libc.socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
        try (Arena arena = Arena.ofConfined()) {
            List<Condition> conditions = switch (kind) {
                case ARP -> onLink(interfaceIndex);
                case NEIGHBOUR_ADVERTISEMENT -> onLink(interfaceIndex, octet(20, 58), octet(54, 136));
                case ECHO_REPLY -> List.of(octet(23, 1), octet(34, 0));
                case ECHO_REPLY_V6 -> List.of(octet(20, 58), octet(54, 129));
                case MARK_PROBE, MARK_PROBE_V6 ->
                    List.of(octet(0, MARK_PROBE_PREFIX >>> 8), octet(1, MARK_PROBE_PREFIX & 0xff));
            };
            Libc.setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, filter(arena, conditions));
            enlargeBuffer(socket, arena);
            MemorySegment address = arena.allocate(SOCKADDR_LL_BYTES, 4);
            address.set(JAVA_SHORT_UNALIGNED, 0, (short) AF_PACKET);
            address.set(JAVA_SHORT_UNALIGNED, 2, Short.reverseBytes((short) kind.etherType));
            address.set(JAVA_INT_UNALIGNED, 4, interfaceIndex);
            Libc.bind(socket, address);
            return new PacketSocket(socket);
        } catch (LinuxException failed) {
            Libc.close(socket);
            throw failed;
        }
    }

    /** The default buffer holds about 250 frames, but a burst of neighbour requests brings 500 replies. */
    private static void enlargeBuffer(int socket, Arena arena) {
        try {
            Libc.setsockopt(socket, SOL_SOCKET, SO_RCVBUFFORCE, arena.allocateFrom(JAVA_INT, BUFFER_BYTES));
        } catch (LinuxException _) {
            // Without CAP_NET_ADMIN the default stays, and a request whose reply is lost is repeated.
        }
    }

    /** A value that a classic BPF instruction loads, and the value that it must or must not equal. */
    private record Condition(int load, int offset, int value, boolean equal) {}

    private static Condition octet(int offset, int value) {
        return new Condition(LOAD_BYTE, offset, value, true);
    }

    /** The kernel also delivers the frames of VLANs: as those of their VLAN interface, or else of another host. */
    private static List<Condition> onLink(int interfaceIndex, Condition... others) {
        List<Condition> conditions = new ArrayList<>(List.of(others));
        conditions.add(new Condition(LOAD_WORD, SKF_AD_IFINDEX, interfaceIndex, true));
        conditions.add(new Condition(LOAD_WORD, SKF_AD_PKTTYPE, PACKET_OTHERHOST, false));
        return conditions;
    }

    /** Builds a classic BPF filter (linux/filter.h) that accepts the frames that meet all conditions. */
    private static MemorySegment filter(Arena arena, List<Condition> conditions) {
        int[][] program = new int[2 * conditions.size() + 2][];
        int next = 0;
        for (Condition condition : conditions) {
            int toDrop = program.length - next - 3;
            program[next++] = new int[] {condition.load(), 0, 0, condition.offset()};
            program[next++] = new int[] {
                JUMP_IF_EQUAL, condition.equal() ? 0 : toDrop, condition.equal() ? toDrop : 0, condition.value()
            };
        }
        program[next++] = new int[] {RETURN, 0, 0, FRAME_BYTES_MAX};
        program[next] = new int[] {RETURN, 0, 0, 0};
        MemorySegment filters = arena.allocate((long) FILTER_BYTES * program.length, 8);
        for (int i = 0; i < program.length; i++) {
            long at = (long) FILTER_BYTES * i;
            filters.set(JAVA_SHORT_UNALIGNED, at, (short) program[i][0]);
            filters.set(JAVA_BYTE, at + 2, (byte) program[i][1]);
            filters.set(JAVA_BYTE, at + 3, (byte) program[i][2]);
            filters.set(JAVA_INT_UNALIGNED, at + 4, program[i][3]);
        }
        MemorySegment fprog = arena.allocate(FPROG_BYTES, 8);
        fprog.set(JAVA_SHORT_UNALIGNED, 0, (short) program.length);
        fprog.set(ADDRESS, 8, filters);
        return fprog;
    }

    /** Sends a frame unchanged. */
    public void send(byte[] frame) throws LinuxException {
        try (Arena own = Arena.ofConfined()) {
            MemorySegment bytes = own.allocate(frame.length, 8);
            MemorySegment.copy(MemorySegment.ofArray(frame), 0, bytes, 0, frame.length);
            Libc.send(socket, bytes);
        }
    }

    /** Returns the next frame, truncated to 2048 bytes, or empty if none is available. */
    public Optional<byte[]> read() throws LinuxException {
        OptionalInt length = Libc.recvNonBlocking(socket, buffer);
        return length.isEmpty()
                ? Optional.empty()
                : Optional.of(buffer.asSlice(0, length.getAsInt()).toArray(JAVA_BYTE));
    }

    @Override
    public int descriptor() {
        return socket;
    }

    @Override
    public void close() throws LinuxException {
        arena.close();
        Libc.close(socket);
    }
}
