package io.quorumlb.node.announce;

import io.quorumlb.net.IpFamily;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A private BIRD for one test: its own configuration and socket, no kernel routes and no peers. */
final class RealBird implements AutoCloseable {
    private static final long START_NANOS_MAX = Await.HANG.toNanos();

    final Path socket;
    final Path include;
    final Path include6;
    final Path lease;
    private final Path directory;
    private final Path log;
    private final Process process;

    private RealBird(Path directory, Process process) {
        this.directory = directory;
        this.process = process;
        socket = directory.resolve("bird.ctl");
        include = directory.resolve("vips.conf");
        include6 = directory.resolve("vips6.conf");
        lease = directory.resolve("announce-lease");
        log = directory.resolve("bird.log");
    }

    /** Starts one in the directory; files of an earlier one there are kept. Skips the test where BIRD is absent. */
    static RealBird start(Path directory) throws IOException {
        return start(directory, """
                log "%s" all;
                router id 192.0.2.1;
                protocol device {}
                protocol static vips {
                  disabled yes;
                  ipv4;
                  include "%s";
                }
                protocol static vips6 {
                  disabled yes;
                  ipv6;
                  include "%s";
                }
                """.formatted(
                directory.resolve("bird.log"), directory.resolve("vips.conf"), directory.resolve("vips6.conf")));
    }

    /** Returns the id of its process. */
    long pid() {
        return process.pid();
    }

    /** Starts one with another configuration, which logs to {@code bird.log} and includes the files of VIPs of the directory. */
    static RealBird start(Path directory, String text) throws IOException {
        String program = required();
        for (Path file : List.of(directory.resolve("vips.conf"), directory.resolve("vips6.conf"))) {
            if (!Files.exists(file)) {
                Files.writeString(file, "");
            }
        }
        Path configuration = directory.resolve("bird.conf");
        Files.writeString(configuration, text);
        Process process = new ProcessBuilder(
                        program,
                        "-f",
                        "-c",
                        configuration.toString(),
                        "-s",
                        directory.resolve("bird.ctl").toString(),
                        "-P",
                        directory.resolve("bird.pid").toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("bird.out").toFile())
                .start();
        var bird = new RealBird(directory, process);
        bird.awaitAnswer();
        return bird;
    }

    /** Returns what BIRD says about a configuration that it only reads; nothing if it is good. Skips the test where BIRD is absent. */
    static String problems(Path configuration) throws IOException {
        Process process = new ProcessBuilder(required(), "-p", "-c", configuration.toString())
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static String required() {
        return Prerequisites.program("bird").toString();
    }

    private void awaitAnswer() throws IOException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < START_NANOS_MAX) {
            try (BirdSession _ = BirdSession.open(socket, Duration.ofSeconds(2))) {
                return;
            } catch (BirdException _) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
        }
        throw new IOException("bird did not answer: " + Files.readString(directory.resolve("bird.out")));
    }

    BirdAnnouncer announcer() {
        return announcer(lease);
    }

    BirdAnnouncer announcer(Path confirmation) {
        return new BirdAnnouncer(
                socket, new TreeMap<>(Map.of(IpFamily.IPV4, include, IpFamily.IPV6, include6)), confirmation);
    }

    /** Asks one question over a connection of its own. */
    BirdReply ask(String command) throws BirdException {
        try (BirdSession session = BirdSession.open(socket, Await.HANG)) {
            return session.send(command);
        }
    }

    /** Returns how often BIRD's log has the text. */
    long logged(String text) throws IOException {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(line -> line.contains(text)).count();
        }
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
