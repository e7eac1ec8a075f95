package io.quorumlb.linux.system;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;

/**
 * The systemd notification socket of sd_notify(3). It needs native calls because the JDK has no Unix datagram sockets.
 */
public final class NotificationSocket implements AutoCloseable {
    static final int AF_UNIX = 1;
    static final int SOCK_DGRAM = 2;
    private static final int SOCK_NONBLOCK = 0x800;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int FAMILY_BYTES = 2;
    private static final int PATH_BYTES_MAX = 108;

    private final int socket;

    private NotificationSocket(int socket) {
        this.socket = socket;
    }

    /**
     * Connects to the socket.
     *
     * @param name the value of NOTIFY_SOCKET: a path, or an abstract name that starts with an at sign
     */
    public static NotificationSocket open(String name) throws LinuxException {
        int socket = Libc.socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        try (Arena arena = Arena.ofConfined()) {
            Libc.connect(socket, address(name, arena));
            return new NotificationSocket(socket);
        } catch (LinuxException | IllegalArgumentException failed) {
            Libc.close(socket);
            throw failed;
        }
    }

    /** Returns the {@code struct sockaddr_un} of a name. */
    static MemorySegment address(String name, Arena arena) {
        byte[] path = name.getBytes(StandardCharsets.UTF_8);
        if (path.length == 0 || path.length >= PATH_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "socket name '%s' has %d bytes, expected 1 to %d".formatted(name, path.length, PATH_BYTES_MAX - 1));
        }
        boolean file = path[0] != '@';
        MemorySegment address = arena.allocate(FAMILY_BYTES + path.length + (file ? 1L : 0L), Short.BYTES);
        address.set(JAVA_SHORT, 0, (short) AF_UNIX);
        MemorySegment.copy(path, 0, address, JAVA_BYTE, FAMILY_BYTES, path.length);
        if (!file) {
            address.set(JAVA_BYTE, FAMILY_BYTES, (byte) 0);
        }
        return address;
    }

    /** Sends assignments, one per line, for example {@code READY=1}. Never blocks: fails if systemd's queue is full. */
    public void send(String assignments) throws LinuxException {
        try (Arena arena = Arena.ofConfined()) {
            Libc.send(socket, arena.allocateFrom(JAVA_BYTE, assignments.getBytes(StandardCharsets.UTF_8)));
        }
    }

    @Override
    public void close() throws LinuxException {
        Libc.close(socket);
    }
}
