package io.quorumlb.node.setup;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Gives systemd an order, as {@code systemctl} does: by the machine's message bus (D-Bus Specification 0.42, org.freedesktop.systemd1(5)). */
final class SystemdBus {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int MESSAGE_BYTES_MAX = 1 << 16;
    private static final int HEADER_BYTES = 16;
    private static final int METHOD_CALL = 1;
    private static final int ERROR = 3;
    private static final int SIGNAL = 4;
    private static final int PATH = 1;
    private static final int INTERFACE = 2;
    private static final int MEMBER = 3;
    private static final int DESTINATION = 6;
    private static final int SIGNATURE = 8;

    private final SocketChannel bus;
    private int serial;

    private SystemdBus(SocketChannel bus) {
        this.bus = bus;
    }

    /**
     * Has a unit reloaded; returns when systemd has taken the order, not when it is done.
     *
     * @param socket of the bus, {@code /run/dbus/system_bus_socket}
     * @param unit with its ending, such as {@code .service}
     * @throws IOException if there is no bus, or systemd refuses, with its words
     */
    static void reload(Path socket, String unit) throws IOException {
        try (var bus = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            Executor later = CompletableFuture.delayedExecutor(LIMIT.toSeconds(), TimeUnit.SECONDS);
            var _ = CompletableFuture.runAsync(() -> close(bus), later);
            var systemd = new SystemdBus(bus);
            systemd.authenticate();
            systemd.call("org.freedesktop.DBus", "/org/freedesktop/DBus", "org.freedesktop.DBus", "Hello");
            systemd.call(
                    "org.freedesktop.systemd1",
                    "/org/freedesktop/systemd1",
                    "org.freedesktop.systemd1.Manager",
                    "ReloadUnit",
                    unit,
                    "replace");
        } catch (ClosedChannelException e) {
            throw new IOException("the message bus is silent", e);
        }
    }

    private static void close(SocketChannel bus) {
        try {
            bus.close();
        } catch (IOException e) {
            throw new IllegalStateException("a socket does not close", e);
        }
    }

    /** The bus sees by the socket who this is. */
    private void authenticate() throws IOException {
        write(ByteBuffer.wrap("\0AUTH EXTERNAL\r\nDATA\r\nBEGIN\r\n".getBytes(StandardCharsets.US_ASCII)));
        String answer = line() + line();
        if (!answer.startsWith("DATAOK ")) {
            throw new IOException("the message bus refuses this user: " + answer);
        }
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        while (line.length() < 2 || line.charAt(line.length() - 1) != '\n') {
            line.append((char) read(1).get());
        }
        return line.toString().strip();
    }

    /** Makes a call whose arguments are texts, and waits for its answer. */
    private void call(String destination, String path, String type, String member, String... arguments)
            throws IOException {
        write(message(++serial, destination, path, type, member, arguments));
        while (true) {
            ByteBuffer header = read(HEADER_BYTES);
            int kind = header.get(1);
            int bodyBytes = header.getInt(4);
            var _ = read(aligned(header.getInt(12)));
            ByteBuffer body = read(bodyBytes);
            if (kind == ERROR) {
                throw new IOException("%s: %s".formatted(member, text(body)));
            }
            if (kind != SIGNAL) {
                return;
            }
        }
    }

    static ByteBuffer message(
            int serial, String destination, String path, String type, String member, String... arguments) {
        ByteBuffer out = ByteBuffer.allocate(MESSAGE_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);
        out.put((byte) 'l').put((byte) METHOD_CALL).put((byte) 0).put((byte) 1);
        out.putInt(0).putInt(serial).putInt(0);
        field(out, PATH, "o", path);
        field(out, INTERFACE, "s", type);
        field(out, MEMBER, "s", member);
        field(out, DESTINATION, "s", destination);
        if (arguments.length > 0) {
            align(out, 8);
            out.put((byte) SIGNATURE);
            signature(out, "g");
            signature(out, "s".repeat(arguments.length));
        }
        out.putInt(12, out.position() - HEADER_BYTES);
        align(out, 8);
        int bodyAt = out.position();
        for (String argument : arguments) {
            string(out, argument);
        }
        return out.putInt(4, out.position() - bodyAt).flip();
    }

    private static void field(ByteBuffer out, int number, String signature, String value) {
        align(out, 8);
        out.put((byte) number);
        signature(out, signature);
        string(out, value);
    }

    private static void signature(ByteBuffer out, String value) {
        out.put((byte) value.length())
                .put(value.getBytes(StandardCharsets.US_ASCII))
                .put((byte) 0);
    }

    private static void string(ByteBuffer out, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        align(out, 4);
        out.putInt(bytes.length).put(bytes).put((byte) 0);
    }

    private static void align(ByteBuffer out, int bytes) {
        while (out.position() % bytes != 0) {
            out.put((byte) 0);
        }
    }

    private static int aligned(int length) {
        return (length + 7) & ~7;
    }

    /** An error's first argument says in words what is wrong. */
    private static String text(ByteBuffer body) {
        if (body.remaining() < Integer.BYTES
                || body.getInt(0) > body.remaining() - Integer.BYTES
                || body.getInt(0) < 0) {
            return "no reason given";
        }
        byte[] bytes = new byte[body.getInt()];
        body.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            var _ = bus.write(bytes);
        }
    }

    private ByteBuffer read(int length) throws IOException {
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new IOException("the message bus sent a message of " + length + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            if (bus.read(bytes) < 0) {
                throw new IOException("the message bus ended the connection");
            }
        }
        return bytes.flip();
    }
}
