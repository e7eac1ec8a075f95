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
 *
 * <p>The lines go only to a journal namespace. In the host's journal, groups such as {@code adm} could read the clients'
 * addresses, and clients could displace other messages.
 */
public final class Journal implements LogDestination {
    /** The directory with journald's sockets. */
    public static final Path DIRECTORY = Path.of("/run/systemd");

    /**
     * The identifier, the unit, the priority, and four flags: level prefixes, and forwarding to syslog, kmsg and the console.
     * journald limits the rate of each priority separately, so at {@code debug} the lines displace none of the node's own.
     */
    private static final String HEADER = "quorumlb-connections\n\n7\n0\n0\n0\n0\n";

    private final Path socket;

    /** Null before the first write and after a failure. */
    private @Nullable SocketChannel channel;

    /** Creates the destination, which connects with its first write. */
    public Journal(Path directory) {
        socket = directory.resolve("journal.quorumlb/stdout");
    }

    @Override
    public void write(ByteBuffer lines) throws IOException {
        SocketChannel open = channel;
        if (open == null) {
            open = connect();
            send(open, US_ASCII.encode(HEADER));
        }
        channel = null;
        send(open, lines);
        channel = open;
    }

    private SocketChannel connect() throws IOException {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (IOException unavailable) {
            throw new IOException(
                    "%s is unavailable (%s); start systemd-journald@quorumlb.socket"
                            .formatted(socket, unavailable.getMessage()),
                    unavailable);
        }
    }

    private static void send(SocketChannel channel, ByteBuffer bytes) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
    }

    @Override
    public String toString() {
        return "the journal";
    }
}
