package io.quorumlb.ovs.unixctl;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/** Runs a command whose output can exceed the heap, and passes it on line by line. Each call has its own connection. */
public final class LongOutput {
    private static final int LINE_MAX = 4096;
    private static final int BUFFER_BYTES = 1 << 16;

    private final Consumer<String> lines;
    private final StringBuilder text = new StringBuilder();
    private String name = "";
    private boolean quoted;
    private boolean escaped;
    private boolean isValue;
    private boolean done;

    LongOutput(Consumer<String> lines) {
        this.lines = lines;
    }

    /**
     * Runs a command of the daemon. The output must be ASCII.
     *
     * @param timeout the longest time without any output
     * @throws UnixControlException if the daemon rejects the command or does not respond
     */
    public static void read(Path socket, Duration timeout, Consumer<String> lines, String method, String... params)
            throws UnixControlException {
        byte[] request =
                JsonMapper.shared().writeValueAsBytes(Map.of("id", 1, "method", method, "params", List.of(params)));
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
                Selector selector = Selector.open()) {
            channel.write(ByteBuffer.wrap(request));
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            var output = new LongOutput(lines);
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (!output.done) {
                if (selector.select(_ -> {}, timeout.toMillis()) == 0 || channel.read(buffer.clear()) < 0) {
                    throw new UnixControlException(method + ": the response is incomplete");
                }
                output.accept(buffer.flip());
            }
        } catch (IOException failed) {
            throw new UnixControlException(method + " failed: " + failed.getMessage(), failed);
        }
    }

    /** Scans the next bytes of the response, a flat JSON object whose string "result" is the output. */
    void accept(ByteBuffer bytes) throws UnixControlException {
        while (bytes.hasRemaining() && !done) {
            char next = (char) Byte.toUnsignedInt(bytes.get());
            if (quoted) {
                inString(next);
            } else if (next == '"') {
                quoted = true;
            } else if (next == ':' || next == ',') {
                isValue = next == ':';
            } else {
                done = next == '}';
            }
        }
    }

    private void inString(char next) throws UnixControlException {
        boolean result = isValue && name.equals("result");
        if (escaped && next == 'n' && result) {
            lines.accept(take());
        } else if (escaped || (next != '\\' && next != '"')) {
            text.append(escaped && next == 'n' ? ' ' : next);
        } else if (next == '"') {
            endString(result);
        }
        escaped = !escaped && next == '\\';
        if (text.length() > LINE_MAX) {
            throw new UnixControlException("a line of the output has more than %d characters".formatted(LINE_MAX));
        }
    }

    private void endString(boolean result) throws UnixControlException {
        quoted = false;
        String value = take();
        if (!isValue) {
            name = value;
        } else if (name.equals("error")) {
            throw UnixControlException.rejection(value.strip());
        } else if (result && !value.isEmpty()) {
            lines.accept(value);
        }
    }

    private String take() {
        String value = text.toString();
        text.setLength(0);
        return value;
    }
}
