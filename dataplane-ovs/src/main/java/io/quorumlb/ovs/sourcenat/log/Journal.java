package io.quorumlb.ovs.sourcenat.log;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Sends lines to journald, as {@code systemd-cat} does. It has its own connection, because lines that filled the standard
 * output would block every thread that logs.
 */
public final class Journal implements LogDestination {
    /** The socket on which journald accepts streams. */
    public static final Path SOCKET = Path.of("/run/systemd/journal/stdout");

    /**
     * The identifier, the unit, the priority, and four flags: level prefixes, and forwarding to syslog, kmsg and the console.
     * journald limits the rate of each priority separately, so at {@code debug} the lines displace none of the node's own.
     */
    private static final String HEADER = "quorumlb-connections\n\n7\n0\n0\n0\n0\n";

    private final Path socket;
    private @Nullable SocketChannel stream;

    /** Creates the destination, which connects with its first write. */
    public Journal(Path socket) {
        this.socket = socket;
    }

    @Override
    public void write(ByteBuffer lines) throws IOException {
        SocketChannel channel = stream;
        boolean connected = channel != null;
        if (channel == null) {
            channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        }
        stream = null;
        try {
            if (!connected) {
                send(channel, US_ASCII.encode(HEADER));
            }
            send(channel, lines);
            stream = channel;
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
    }

    private static void send(SocketChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    @Override
    public String toString() {
        return "the journal at " + socket;
    }
}
