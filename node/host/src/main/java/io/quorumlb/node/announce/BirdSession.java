package io.quorumlb.node.announce;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A connection to BIRD's control socket, with one deadline for all its commands. The protocol is lines of text with a
 * four-digit code; see "Remote control" in BIRD's documentation and {@code doc/reply_codes} in its source.
 */
final class BirdSession implements AutoCloseable {
    private static final int REPLY_BYTES_MAX = 1 << 20;
    private static final int READ_BYTES = 8192;
    private static final int GREETING = 1;

    private final Path socket;
    private final Duration timeout;
    private final long deadlineNanos;
    private final SocketChannel channel;
    private final Selector selector;
    private final ByteBuffer input = ByteBuffer.allocate(READ_BYTES).flip();
    private Optional<BirdReply> protocols = Optional.empty();
    private int commands;

    private BirdSession(Path socket, Duration timeout, long deadlineNanos, SocketChannel channel, Selector selector) {
        this.socket = socket;
        this.timeout = timeout;
        this.deadlineNanos = deadlineNanos;
        this.channel = channel;
        this.selector = selector;
    }

    /**
     * Connects and waits for BIRD's greeting.
     *
     * @param socket the control socket
     * @param timeout the time allowed for the whole session
     * @throws BirdException if the connection fails, the server is not BIRD, or it does not respond
     */
    static BirdSession open(Path socket, Duration timeout) throws BirdException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        BirdSession session = connect(socket, timeout, deadlineNanos);
        try {
            BirdReply greeting = session.readReply();
            if (greeting.lines().getLast().code() != GREETING) {
                throw new BirdException("BIRD at %s sent the greeting '%s', expected '0001 BIRD ... ready.'"
                        .formatted(socket, greeting.summary()));
            }
            return session;
        } catch (BirdException e) {
            session.close();
            throw e;
        }
    }

    private static BirdSession connect(Path socket, Duration timeout, long deadlineNanos) throws BirdException {
        SocketChannel channel = null;
        try {
            channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            channel.configureBlocking(false);
            if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
                throw new IOException("its listen queue is full");
            }
            Selector selector = Selector.open();
            channel.register(selector, SelectionKey.OP_READ);
            return new BirdSession(socket, timeout, deadlineNanos, channel, selector);
        } catch (IOException e) {
            if (channel != null) {
                closeQuietly(channel);
            }
            throw new BirdException(
                    "cannot reach BIRD at %s (%s): is it running?".formatted(socket, e.getMessage()), e);
        }
    }

    /**
     * Sends one command and returns the reply, even an error reply.
     *
     * @throws BirdException if the reply is late or violates BIRD's protocol
     */
    BirdReply send(String command) throws BirdException {
        commands++;
        if (!command.startsWith("show ")) {
            protocols = Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.US_ASCII));
        try {
            while (bytes.hasRemaining()) {
                if (channel.write(bytes) == 0) {
                    await(SelectionKey.OP_WRITE);
                }
            }
        } catch (IOException e) {
            throw connectionLost(e);
        }
        return readReply();
    }

    /**
     * Sends one command and returns the reply.
     *
     * @throws BirdException also if BIRD rejects the command
     */
    BirdReply require(String command) throws BirdException {
        BirdReply reply = send(command);
        if (reply.failed()) {
            throw new BirdException("BIRD rejected '%s': %s".formatted(command, reply.summary()));
        }
        return reply;
    }

    /** Returns the reply to {@code show protocols}. It is requested again only after a command that changes BIRD. */
    BirdReply protocols() throws BirdException {
        if (protocols.isEmpty()) {
            protocols = Optional.of(require("show protocols"));
        }
        return protocols.get();
    }

    /** Returns the number of commands sent. */
    int commands() {
        return commands;
    }

    private BirdReply readReply() throws BirdException {
        var assembler = new BirdReply.Assembler();
        int bytesLeft = REPLY_BYTES_MAX;
        while (true) {
            String line = readLine(bytesLeft);
            // A character takes up to three bytes.
            bytesLeft -= line.getBytes(StandardCharsets.UTF_8).length + 1;
            if (assembler.add(line)) {
                return assembler.reply();
            }
        }
    }

    private String readLine(int bytesMax) throws BirdException {
        var line = new ByteArrayOutputStream();
        try {
            while (true) {
                while (input.hasRemaining()) {
                    byte next = input.get();
                    if (next == '\n') {
                        return line.toString(StandardCharsets.UTF_8);
                    }
                    line.write(next);
                    if (line.size() >= bytesMax) {
                        throw new BirdException(
                                "BIRD at %s sent a reply longer than %d bytes".formatted(socket, REPLY_BYTES_MAX));
                    }
                }
                fill();
            }
        } catch (IOException e) {
            throw connectionLost(e);
        }
    }

    private void fill() throws IOException, BirdException {
        input.clear();
        int count = channel.read(input);
        input.flip();
        if (count < 0) {
            throw new BirdException("BIRD at %s closed the connection before replying".formatted(socket));
        }
        if (count == 0) {
            await(SelectionKey.OP_READ);
        }
    }

    private void await(int operation) throws IOException, BirdException {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
            throw new BirdException("BIRD at %s did not respond within %d ms".formatted(socket, timeout.toMillis()));
        }
        channel.keyFor(selector).interestOps(operation);
        selector.select(Duration.ofNanos(leftNanos).toMillis() + 1);
        selector.selectedKeys().clear();
        if (Thread.currentThread().isInterrupted()) {
            throw new BirdException("interrupted while waiting for BIRD's reply");
        }
    }

    private BirdException connectionLost(IOException e) {
        return new BirdException("lost the connection to BIRD at %s: %s".formatted(socket, e.getMessage()), e);
    }

    @Override
    public void close() {
        closeQuietly(selector);
        closeQuietly(channel);
    }

    private static void closeQuietly(Closeable resource) {
        try {
            resource.close();
        } catch (IOException _) {
            // Nothing is buffered, so a failed close loses nothing.
        }
    }
}
