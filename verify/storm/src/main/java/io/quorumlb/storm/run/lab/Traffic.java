package io.quorumlb.storm.run.lab;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code chaos/storm_traffic.py} in the lab's client and records its connections. */
public final class Traffic {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration FOREVER = Duration.ofDays(365);

    private final Shell shell;
    private final Path checkout;
    private final Recorder recorder;

    public Traffic(Shell shell, Path checkout, Recorder recorder) {
        this.shell = shell;
        this.checkout = checkout;
        this.recorder = recorder;
    }

    /**
     * Sends traffic until the signal, and returns once every connection has been recorded.
     *
     * @throws IllegalStateException if the program fails or ends early
     */
    public void run(long seed, List<Listener> listeners, Signal stop) {
        try {
            long launched = System.nanoTime();
            Process process = shell.start(command(seed, listeners));
            stop.whenRaisedOrAfter(FOREVER, () -> closeInput(process));
            var errors = new StringBuilder();
            try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.startsWith("{")) {
                        accept(JSON.readTree(line), launched);
                    } else {
                        errors.append('\n').append(line);
                    }
                }
            } finally {
                closeInput(process);
            }
            int status = process.onExit().join().exitValue();
            if (status != 0 || !stop.isRaised()) {
                throw new IllegalStateException("the traffic program exited with %s%s".formatted(status, errors));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run the traffic program", e);
        }
    }

    private List<String> command(long seed, List<Listener> listeners) throws IOException {
        String program = Files.readString(checkout.resolve("chaos/storm_traffic.py"));
        List<String> command = new ArrayList<>(
                List.of("docker", "exec", "-i", "quorumlb-client", "python3", "-c", program, Long.toString(seed)));
        for (Listener listener : listeners) {
            String transport = listener.getProtocol() == Protocol.PROTOCOL_TCP ? "tcp" : "udp";
            command.add("%s,%s,%s,%s".formatted(listener.getName(), transport, listener.getVip(), listener.getPort()));
        }
        return command;
    }

    /** The program ends when its input closes, also if this process is killed. */
    static void closeInput(Process process) {
        try {
            process.getOutputStream().close();
        } catch (IOException _) {
            // It has exited already, which its status shows.
        }
    }

    private void accept(JsonNode line, long launched) {
        if (!line.has("started")) {
            recorder.write(connection(line));
        } else if (line.path("started").asLong() < launched
                || line.path("started").asLong() > System.nanoTime()) {
            throw new IllegalStateException(
                    "the lab's client does not share this host's monotonic clock; the Docker engine must be local");
        }
    }

    private Connection connection(JsonNode line) {
        return new Connection(
                time(line.path("at")),
                time(line.path("end")),
                line.path("listener").asString(),
                Connection.Transport.valueOf(line.path("transport").asString()),
                Connection.Pattern.valueOf(line.path("pattern").asString()),
                line.path("source").asString(),
                optionalTime(line.path("established")),
                line.path("member").asString(),
                optionalTime(line.path("lastResponse")),
                time(line.path("lastRequest")),
                Connection.Outcome.valueOf(line.path("outcome").asString()),
                line.path("movedTo").asString(),
                line.path("stalls")
                        .valueStream()
                        .map(stall -> new Connection.Stall(time(stall.path(0)), time(stall.path(1))))
                        .toList());
    }

    private long time(JsonNode nanos) {
        return recorder.timeOf(nanos.asLong());
    }

    private OptionalLong optionalTime(JsonNode nanos) {
        return nanos.isMissingNode() ? OptionalLong.empty() : OptionalLong.of(time(nanos));
    }
}
