package io.quorumlb.verify.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Long-lived client connections to a VIP, kept open by the client's {@code hold} tool. */
final class HeldConnections implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process hold;
    private final BufferedReader reported;
    private final OutputStream asks;
    private final Round opened;

    private HeldConnections(Process hold) {
        this.hold = hold;
        this.reported = hold.inputReader(StandardCharsets.UTF_8);
        this.asks = hold.getOutputStream();
        this.opened = read();
    }

    /**
     * The results of one round of requests.
     *
     * @param members the responding member, by source port
     * @param broken the error, by source port; a broken connection is not used again
     */
    record Round(SortedMap<Integer, String> members, SortedMap<Integer, String> broken) {}

    /** Opens a connection from each source port, first to last, and sends a request on each. */
    static HeldConnections open(LabPool pool, int first, int last) {
        return open(pool.target(), first, last);
    }

    /** Opens connections to any address:port. */
    static HeldConnections open(String target, int first, int last) {
        return open(target, first, last, Duration.ofMinutes(2));
    }

    /** Opens connections that count as broken if a response takes longer than the timeout. */
    static HeldConnections open(String target, int first, int last, Duration timeout) {
        // The tool exits when its standard input closes, so nothing is left behind if this JVM dies.
        List<String> command = List.of(
                "docker",
                "exec",
                "-i",
                "quorumlb-client",
                "/opt/lab/hold",
                "--json",
                "--timeout",
                Long.toString(timeout.toSeconds()),
                "--target",
                target,
                "--source-ports",
                first + "-" + last);
        try {
            return new HeldConnections(
                    new ProcessBuilder(command).redirectErrorStream(true).start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command, e);
        }
    }

    /** Returns the round in which they were opened. */
    Round opened() {
        return opened;
    }

    /** Sends a request on each connection that has not broken. */
    Round ask() {
        try {
            asks.write('\n');
            asks.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("hold has ended", e);
        }
        return read();
    }

    private Round read() {
        try {
            String line = reported.readLine();
            if (line == null) {
                throw new IllegalStateException("hold ended with status " + hold.waitFor());
            }
            JsonNode round = parse(line);
            return new Round(byPort(round.get("answers")), byPort(round.get("broken")));
        } catch (IOException e) {
            throw new UncheckedIOException("hold cannot be read", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static JsonNode parse(String line) {
        try {
            return JSON.readTree(line);
        } catch (JacksonException e) {
            throw new IllegalStateException("hold says: " + line, e);
        }
    }

    private static SortedMap<Integer, String> byPort(JsonNode object) {
        SortedMap<Integer, String> texts = new TreeMap<>();
        object.properties()
                .forEach(entry -> texts.put(
                        Integer.valueOf(entry.getKey()), entry.getValue().asString()));
        return texts;
    }

    /** Closes all connections. */
    @Override
    public void close() {
        try {
            asks.close();
            hold.waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException("hold had ended already", e);
        } catch (InterruptedException e) {
            hold.destroy();
            Thread.currentThread().interrupt();
        }
    }
}
