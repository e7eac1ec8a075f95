package io.quorumlb.ovs.ovsdb;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs OVSDB transactions one at a time, each with a deadline (RFC 7047, 4.1.3). Not thread-safe. */
final class OvsdbTransactor implements AutoCloseable {
    /** Responses follow each other on one stream, so the parser must not read ahead for trailing tokens. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private static final String DATABASE = "Open_vSwitch";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Path socket;
    private final Duration timeout;
    private final SocketChannel channel;
    private final JsonParser responses;
    private final OutputStream requests;
    private int lastId;

    private OvsdbTransactor(Path socket, Duration timeout, SocketChannel channel) {
        this.socket = socket;
        this.timeout = timeout;
        this.channel = channel;
        // A parser on a byte stream would block here, reading ahead to detect the encoding.
        this.responses =
                JSON.createParser(new InputStreamReader(Channels.newInputStream(channel), StandardCharsets.UTF_8));
        this.requests = Channels.newOutputStream(channel);
    }

    static OvsdbTransactor open(Path socket, Duration timeout) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
            return new OvsdbTransactor(socket, timeout, channel);
        } catch (IOException e) {
            channel.close();
            throw new IOException(
                    "cannot connect to OVSDB at %s (%s); is ovsdb-server running, and are you root?"
                            .formatted(socket, e.getMessage()),
                    e);
        }
    }

    /**
     * Runs a transaction and returns the result of each operation.
     *
     * @throws IOException if an operation is rejected, which aborts all of them, or on timeout
     */
    JsonNode transact(ArrayNode operations) throws IOException {
        int id = ++lastId;
        ObjectNode request = JSON.createObjectNode().put("id", id).put("method", "transact");
        request.putArray("params").add(DATABASE).addAll(operations);
        Thread watchdog = Thread.ofVirtual().start(this::closeOnTimeout);
        try {
            requests.write(JSON.writeValueAsBytes(request));
            JsonNode response = JSON.readTree(responses);
            // Skip other messages, such as echo requests.
            while (response != null && response.path("id").asInt(0) != id) {
                response = JSON.readTree(responses);
            }
            if (response == null) {
                throw new IOException("OVSDB at %s closed the connection".formatted(socket));
            }
            return checked(response);
        } catch (JacksonException | IOException e) {
            if (channel.isOpen()) {
                throw new IOException(String.valueOf(e.getMessage()), e);
            }
            throw new IOException("OVSDB at %s did not respond within %d s".formatted(socket, timeout.toSeconds()), e);
        } finally {
            watchdog.interrupt();
        }
    }

    /**
     * Runs a transaction and waits until ovs-vswitchd has acted on it.
     *
     * @throws IOException if the database rejects it, or ovs-vswitchd does not apply it in time
     */
    void apply(OvsdbTransaction transaction) throws IOException {
        JsonNode results = transact(transaction.incrementNextConfig().operations());
        long nextConfig = results.path(results.size() - 1)
                .path("rows")
                .path(0)
                .path("next_cfg")
                .asLong(0);
        long start = System.nanoTime();
        while (currentConfig() < nextConfig) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new IOException(
                        "the switch did not apply its new configuration within %d s; is ovs-vswitchd running?"
                                .formatted(timeout.toSeconds()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private long currentConfig() throws IOException {
        return transact(new OvsdbTransaction().select(OvsdbTransaction.SWITCH).operations())
                .path(0)
                .path("rows")
                .path(0)
                .path("cur_cfg")
                .asLong(0);
    }

    private void closeOnTimeout() {
        long start = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            long left = timeout.toNanos() - (System.nanoTime() - start);
            if (left <= 0) {
                close();
                return;
            }
            LockSupport.parkNanos(left);
        }
    }

    private static JsonNode checked(JsonNode response) throws IOException {
        JsonNode results = response.path("result");
        JsonNode error = response.path("error");
        for (JsonNode result : results) {
            if (result.has("error")) {
                error = result;
            }
        }
        if (!error.isNull() && !error.isMissingNode()) {
            throw new IOException("OVSDB rejected the change: %s"
                    .formatted(error.path("details").asString(error.toString())));
        }
        return results;
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // No data is buffered, so nothing is lost.
        }
    }
}
