package io.quorumlb.storm.run.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Connection.Pattern;
import io.quorumlb.storm.history.HistoryReader;
import io.quorumlb.storm.history.HistoryWriter;
import io.quorumlb.storm.run.record.Poll;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import io.quorumlb.storm.run.record.Workers;
import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the traffic program against servers on loopback that fail in known ways. */
@Tag("slow")
final class TrafficTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final Path PYTHON = Path.of("/usr/bin/python3");

    private final List<Closeable> sockets = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeSockets() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }

    @Test
    void everyOutcomeIsRecordedWithItsMemberAndTimes() throws IOException {
        Prerequisites.program(PYTHON.toString());
        List<Listener> listeners =
                List.of(tcp("good"), tcp("resets"), tcp("closes"), refusing(), udp("echo"), udp("moves"), udp("drops"));
        Map<String, Predicate<Connection>> expected = Map.of(
                "good", c -> c.outcome() == Outcome.OK && c.member().equals("be1"),
                "resets",
                        c -> c.outcome() == Outcome.RESET
                                && c.lastRequest() > c.lastResponse().orElse(c.end()),
                "closes", c -> c.outcome() == Outcome.CLOSED && c.member().equals("be1"),
                "refuses",
                        c -> c.outcome() == Outcome.REFUSED && c.established().isEmpty(),
                "echo", c -> c.outcome() == Outcome.OK && c.member().equals("be1"),
                "moves", c -> c.outcome() == Outcome.MOVED && (c.member() + c.movedTo()).equals("be1be2"),
                "drops", c -> c.outcome() == Outcome.OK && c.stalls().size() == 1);
        Path file = directory.resolve("history");
        List<RuntimeException> errors = new CopyOnWriteArrayList<>();
        long end;
        try (HistoryWriter history = HistoryWriter.create(file, 1, "bgp", Map.of())) {
            // Runs the program here instead of in the lab's client.
            Shell local = command -> new ProcessBuilder(command.subList(command.indexOf("python3"), command.size()))
                    .redirectErrorStream(true)
                    .start();
            try (var workers = new Workers(errors::add)) {
                var traffic = new Traffic(local, Repository.ROOT, Recorder.to(history));
                workers.start("traffic", stop -> traffic.run(1, listeners, stop));
                Poll.require("an outcome is missing", Duration.ofMinutes(2), () -> {
                    List<Connection> seen = connections(file);
                    return expected.keySet().stream()
                            .filter(name -> errors.isEmpty()
                                    && seen.stream()
                                            .filter(connection ->
                                                    connection.listener().equals(name))
                                            .noneMatch(expected.get(name)))
                            .findFirst();
                });
            }
            end = history.now();
        }
        assertEquals(List.of(), errors);
        List<Connection> all = connections(file);
        assertTrue(all.stream().allMatch(c -> 0 < c.at() && c.at() <= c.lastRequest() && c.end() < end));
        // An idle connection is younger than its first silence, so only the end of the run made it send again.
        assertTrue(all.stream()
                .anyMatch(c ->
                        c.listener().equals("resets") && c.pattern() == Pattern.IDLE && c.outcome() == Outcome.RESET));
    }

    @Test
    void programThatEndsEarlyIsAnError() {
        Shell failing = _ -> new ProcessBuilder("echo", "no such container").start();
        var traffic = new Traffic(failing, Repository.ROOT, Recorder.discarding());
        assertEquals(
                "the traffic program exited with 0\nno such container",
                assertThrows(IllegalStateException.class, () -> traffic.run(1, List.of(), new Signal()))
                        .getMessage());
    }

    private static List<Connection> connections(Path file) {
        try {
            return HistoryReader.read(file).all(Connection.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Listener listener(String name, Protocol protocol, int port) {
        return Listener.newBuilder()
                .setName(name)
                .setVip(LOOPBACK.getHostAddress())
                .setProtocol(protocol)
                .setPort(port)
                .build();
    }

    /** Holds a port without listening on it. */
    private Listener refusing() throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        socket.bind(new InetSocketAddress(LOOPBACK, 0));
        return listener("refuses", Protocol.PROTOCOL_TCP, socket.getLocalPort());
    }

    private Listener tcp(String behaviour) throws IOException {
        var server = new ServerSocket(0, 100, LOOPBACK);
        sockets.add(server);
        serve(() -> {
            while (true) {
                Socket socket = server.accept();
                serve(() -> respond(socket, behaviour));
            }
        });
        return listener(behaviour, Protocol.PROTOCOL_TCP, server.getLocalPort());
    }

    /** Responds to the first request. Only a good server responds to the second. */
    private static void respond(Socket socket, String behaviour) throws IOException {
        try (socket) {
            socket.setSoLinger(behaviour.equals("resets"), 0);
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            boolean responded = false;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.isEmpty()) {
                    if (responded && !behaviour.equals("good")) {
                        return;
                    }
                    socket.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n{\"member\": \"be1\"}\n".getBytes(UTF_8));
                    responded = true;
                }
            }
        }
    }

    private Listener udp(String behaviour) throws IOException {
        var socket = new DatagramSocket(0, LOOPBACK);
        sockets.add(socket);
        Set<Integer> knownPorts = new HashSet<>();
        serve(() -> {
            while (true) {
                var packet = new DatagramPacket(new byte[4096], 4096);
                socket.receive(packet);
                boolean first = knownPorts.add(packet.getPort());
                if (!(first && behaviour.equals("drops"))) {
                    packet.setData("{\"member\": \"%s\", \"said\": \"%s\"}"
                            .formatted(
                                    !first && behaviour.equals("moves") ? "be2" : "be1",
                                    new String(packet.getData(), 0, packet.getLength(), UTF_8))
                            .getBytes(UTF_8));
                    socket.send(packet);
                }
            }
        });
        return listener(behaviour, Protocol.PROTOCOL_UDP, socket.getLocalPort());
    }

    private interface Server {
        void run() throws IOException;
    }

    private static void serve(Server server) {
        Thread.ofVirtual().start(() -> {
            try {
                server.run();
            } catch (IOException _) {
                // The test or the client has closed the socket.
            }
        });
    }
}
