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
final class DatabaseCalls implements AutoCloseable {
    /** Responses follow each other on one stream, so the parser must not read ahead for trailing tokens. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private static final String DATABASE = "Open_vSwitch";

    private final Path socket;
    private final Duration limit;
    private final SocketChannel channel;
    private final JsonParser answers;
    private final OutputStream questions;
    private int lastId;

    private DatabaseCalls(Path socket, Duration limit, SocketChannel channel) {
        this.socket = socket;
        this.limit = limit;
        this.channel = channel;
        // A parser on a byte stream would block here, reading ahead to detect the encoding.
        this.answers =
                JSON.createParser(new InputStreamReader(Channels.newInputStream(channel), StandardCharsets.UTF_8));
        this.questions = Channels.newOutputStream(channel);
    }

    static DatabaseCalls open(Path socket, Duration limit) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
            return new DatabaseCalls(socket, limit, channel);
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
        Thread alarm = Thread.ofVirtual().start(this::closeWhenLate);
        try {
            questions.write(JSON.writeValueAsBytes(request));
            JsonNode answer = JSON.readTree(answers);
            // Skip other messages, such as echo requests.
            while (answer != null && answer.path("id").asInt(0) != id) {
                answer = JSON.readTree(answers);
            }
            if (answer == null) {
                throw new IOException("OVSDB at %s closed the connection".formatted(socket));
            }
            return checked(answer);
        } catch (JacksonException | IOException e) {
            if (channel.isOpen()) {
                throw new IOException(String.valueOf(e.getMessage()), e);
            }
            throw new IOException("OVSDB at %s did not respond within %d s".formatted(socket, limit.toSeconds()), e);
        } finally {
            alarm.interrupt();
        }
    }

    private void closeWhenLate() {
        long start = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            long left = limit.toNanos() - (System.nanoTime() - start);
            if (left <= 0) {
                close();
                return;
            }
            LockSupport.parkNanos(left);
        }
    }

    private static JsonNode checked(JsonNode answer) throws IOException {
        JsonNode results = answer.path("result");
        JsonNode refused = answer.path("error");
        for (JsonNode result : results) {
            if (result.has("error")) {
                refused = result;
            }
        }
        if (!refused.isNull() && !refused.isMissingNode()) {
            throw new IOException("OVSDB rejected the change: %s"
                    .formatted(refused.path("details").asString(refused.toString())));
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
