package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.ConnectionFilter;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.sourcenat.log.ConnectionLog;
import io.quorumlb.ovs.sourcenat.log.LogDestination;
import io.quorumlb.ovs.sourcenat.log.LoggedServices;
import io.quorumlb.ovs.sourcenat.log.RotatedFile;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Finds the client of each connection that a member has seen in the nodes' connection logs. */
public class ConnectionLogPacketsTest extends SocketsFixture {
    private static final JsonMapper JSON = new JsonMapper();
    private static final LoggedServices PORT_80 = (listener, _) ->
            Optional.of(new LoggedServices.Names("web", "web/be1")).filter(_ -> listener == 1 || listener == 2);

    private final List<ConnectionLog> logs = new ArrayList<>();
    private volatile Optional<LoggedServices> services = Optional.of(PORT_80);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    Path directory;

    @BeforeEach
    void logToFiles() {
        net.nodes().forEach(node -> logTo(node, file(node.number()), ConnectionLog.QUEUE_MAX));
    }

    @AfterEach
    void closeLogs() {
        logs.forEach(ConnectionLog::close);
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void recordNamesTheClientBehindASourcePortAndTheEnd(IpFamily tested) throws DatapathException {
        family = tested;
        start();
        // The second connection from a client port needs another source port.
        int port = nextPort++;
        Greeting nearGreeting = net.client().connect(vip(), 80, port);
        Greeting farGreeting = net.farClient().connect(vip(), 80, port);
        close(pair(net.client(), nearGreeting, port), End.CLIENT);
        close(pair(net.farClient(), farGreeting, port), End.MEMBER);
        Pair aborted = open(net.client());
        aborted.client().reset();

        JsonNode far = awaitRecord(1, "close", "source", endpoint(farGreeting.client(), farGreeting.clientPort()));
        JsonNode near = awaitRecord(1, "close", "source", endpoint(nearGreeting.client(), nearGreeting.clientPort()));

        assertEquals(
                List.of(
                        "n1",
                        "web",
                        "tcp",
                        endpoint(FlatFixture.farClient(family), port),
                        endpoint(vip(), 80),
                        "web/be1",
                        endpoint(FlatFixture.member(family, 1), memberPort),
                        "member-closed"),
                Stream.of("node", "service", "protocol", "client", "vip", "member", "server", "end")
                        .map(field -> text(far, field))
                        .toList());
        assertEquals(endpoint(FlatFixture.client(family), port), text(near, "client"));
        assertEquals("client-closed", text(near, "end"));
        assertEquals("reset", text(awaitRecord(1, "close", aborted), "end"));
        assertEquals(
                3,
                records(1).stream()
                        .filter(record -> text(record, "event").equals("close"))
                        .count());
        assertEquals(0, logs.getFirst().lost());
    }

    @Test
    void copiedConnectionIsLoggedWhileOpenAndOnlyByOneNode() throws DatapathException {
        start();
        Pair pair = openCopied(net.client());
        JsonNode opened = awaitRecord(1, "open", pair);

        // The client's FIN passes another node than the member's.
        moveVip(2);
        close(pair, End.CLIENT);

        JsonNode closed = awaitRecord(1, "close", pair);
        assertEquals(text(opened, "id"), text(closed, "id"));
        assertTrue(closed.get("durationMillis").asLong() >= 500, closed::toString);
        awaitClosed(pair.port());
        // A later record of each node proves that it has written the earlier ones.
        for (int node = 2; node <= 3; node++) {
            moveVip(node);
            Pair later = open(net.client());
            later.client().reset();
            var _ = awaitRecord(node, "close", later);
        }
        assertEquals(List.of("n1 open", "n1 close"), history(pair));
    }

    @Test
    void nextOwnerOfTheSourceAddressContinuesTheLogOfADeadNode() throws DatapathException {
        start();
        Pair pair = openCopied(net.client());
        JsonNode opened = awaitRecord(1, "open", pair);

        net.node(1).stopController();
        net.disconnect(net.node(1).host());
        try {
            var gateways = new TreeSet<>(List.of(FlatFixture.gateway(family, 1), FlatFixture.gateway(family, 2)));
            net.node(2)
                    .install(FlatFixture.withSegment(
                            TrackingFixture.intent(2, listeners(POOL), List.of(served)),
                            segment -> segment.withGateways(gateways)));
            steer(2, 2);
            JsonNode resumed = awaitRecord(2, "resume", pair);
            pair.assertWorks(100);
            close(pair, End.CLIENT);
            JsonNode closed = awaitRecord(2, "close", pair);

            for (String field : List.of("id", "client", "source", "server", "member")) {
                assertEquals(text(opened, field), text(resumed, field));
                assertEquals(text(opened, field), text(closed, field));
            }
            long error = Duration.between(Instant.parse(text(opened, "start")), Instant.parse(text(closed, "start")))
                    .toSeconds();
            assertTrue(Math.abs(error) < 30, closed::toString);
            assertEquals(List.of("n1 open", "n2 resume", "n2 close"), history(pair));
        } finally {
            net.reconnect(net.node(1).host());
        }
    }

    @Test
    void restartedControllerResumesItsConnectionsAndLogsThoseThatItMissed() throws DatapathException {
        start();
        Pair older = openCopied(net.client());
        JsonNode opened = awaitRecord(1, "open", older);

        net.node(1).stopController();
        Pair missed = open(net.client());
        install(net.node(1));

        assertEquals(text(opened, "id"), text(awaitRecord(1, "resume", older), "id"));
        var _ = awaitRecord(1, "open", missed);
        older.member().reset();
        assertEquals("reset", text(awaitRecord(1, "close", older), "end"));
        assertEquals(List.of("n1 open", "n1 resume", "n1 close"), history(older));
        assertEquals(
                2,
                records(1).stream()
                        .filter(record -> text(record, "reason").equals("started"))
                        .count());
    }

    @Test
    void endsThatTheClusterCausesAreNamed() throws DatapathException {
        start();
        Pair reset = openCopied(net.client());
        Pair evicted = openCopied(net.client());
        var filter = new ConnectionFilter(
                new TreeSet<>(),
                new TreeSet<>(),
                Optional.of(Cidr.around(FlatFixture.client(family), 32)),
                reset.port(),
                new TreeSet<>(),
                0);
        var order = new ConnectionReset(
                filter, net.node(1).nat().copy(reset.port()).orElseThrow().stamp());

        net.nodes().forEach(node -> node.nat().reset(order));
        assertEquals("operator", text(awaitRecord(1, "close", reset), "end"));

        // The service is gone before its connections are.
        services = Optional.empty();
        served = pool(2);
        for (FlatNode node : net.nodes()) {
            install(node);
        }
        assertEquals("evicted", text(awaitRecord(1, "close", evicted), "end"));
        assertEquals(List.of("n1 open", "n1 close"), history(evicted));
    }

    @Test
    void udpFlowIsLoggedAtOnceAndWhenItsEntriesAreGone() throws DatapathException {
        serve(pool(1));
        int port = nextPort++;
        List<String> seen = List.of(datagram(port).split(" ", -1));
        String client = endpoint(FlatFixture.farClient(family), port);

        JsonNode opened = awaitRecord(1, "open", "client", client);
        assertEquals("udp " + seen.get(1) + ":" + seen.get(2), text(opened, "protocol") + " " + text(opened, "source"));

        // The kernel's entries expire by its own clock, and the userspace index by the controller's.
        net.nodes().forEach(node -> node.ovs().appctl("dpctl/flush-conntrack"));
        awaitSkipping(
                () -> records(1).stream().anyMatch(record -> text(record, "end").equals("expired")),
                () -> records(1).toString());
        assertEquals(text(opened, "id"), text(awaitRecord(1, "close", "client", client), "id"));
    }

    @Test
    void onlySelectedServicesAreLoggedAndNothingWhileOff() throws DatapathException {
        services = Optional.empty();
        serve(pool(1));
        Connection unlogged = connect(net.client(), 80);
        awaitCopied(unlogged);
        net.client().finish(unlogged.greeting());
        awaitClosed(unlogged.port());
        assertTrue(Files.notExists(path(1)));

        services = Optional.of(PORT_80);
        var _ = awaitRecord(1, "gap", "reason", "started");
        Connection other = connect(net.client(), PORT);
        net.client().finish(other.greeting());
        Connection logged = connect(net.client(), 80);
        net.client().finish(logged.greeting());

        String client = endpoint(FlatFixture.client(family), logged.port());
        var _ = awaitRecord(1, "close", "client", client);
        assertEquals(
                List.of("", client),
                records(1).stream()
                        .map(record -> text(record, "client"))
                        .distinct()
                        .toList());
    }

    @Test
    void blockedDestinationDelaysNoCopyAndItsLossesAreCounted() throws Exception {
        // Opening a pipe blocks until it has a reader.
        Path pipe = directory.resolve("pipe");
        net.client().namespace().run("mkfifo", pipe.toString());
        ConnectionLog log = logTo(net.node(1), new RotatedFile(pipe, 1 << 20, 2), 2);
        serveFrom(net.member(1));

        for (int count = 0; count < 6; count++) {
            var _ = openCopied(net.client());
        }

        Conditions.await(() -> net.node(1).nat().replicator().status().totals().logLost() >= 3);
        assertEquals(0, log.written());
        try (var reader = new RandomAccessFile(pipe.toFile(), "rw")) {
            Conditions.await(() -> log.written() + log.lost() == 6);
            List<String> lines = new ArrayList<>();
            while (lines.isEmpty() || !lines.getLast().contains("records-lost")) {
                lines.add(reader.readLine());
            }
            assertEquals(
                    log.lost(), JSON.readTree(lines.getLast()).get("records").asLong());
        }
    }

    @Test
    void fullDestinationDelaysNoCopyAndItsLossesAreCounted() throws Exception {
        Files.createSymbolicLink(path(1), Path.of("/dev/full"));
        serveFrom(net.member(1));
        Pair pair = openCopied(net.client());
        Conditions.await(() -> logs.getFirst().lost() == 1);

        Files.delete(path(1));
        close(pair, End.CLIENT);

        assertEquals("client-closed", text(awaitRecord(1, "close", pair), "end"));
        assertEquals(
                1,
                awaitRecord(1, "gap", "reason", "records-lost").get("records").asLong());
    }

    private void start() throws DatapathException {
        serveFrom(net.member(1));
        for (FlatNode node : net.nodes()) {
            var _ = awaitRecord(node.number(), "gap", "reason", "started");
        }
    }

    private ConnectionLog logTo(FlatNode node, LogDestination destination, int queueMax) {
        var log = new ConnectionLog("n" + node.number(), () -> services, destination, queueMax, InstantSource.system());
        logs.add(log);
        node.stopController();
        node.nat().logTo(log);
        return log;
    }

    private Path path(int node) {
        return directory.resolve("n%d.jsonl".formatted(node));
    }

    private RotatedFile file(int node) {
        return new RotatedFile(path(node), 1 << 20, 2);
    }

    /** The second end closes when it has got the first FIN. */
    private static void close(Pair pair, End first) {
        pair.socket(first).shutDown();
        var _ = pair.socket(first.other()).read(1);
        pair.socket(first.other()).shutDown();
    }

    private List<JsonNode> records(int node) {
        try {
            String lines = Files.isRegularFile(path(node)) ? Files.readString(path(node)) : "";
            return lines.substring(0, lines.lastIndexOf('\n') + 1)
                    .lines()
                    .map(JSON::readTree)
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private List<String> history(Pair pair) {
        return Stream.of(1, 2, 3)
                .flatMap(node -> records(node).stream())
                .filter(record -> text(record, "client").equals(client(pair)))
                .map(record -> text(record, "node") + " " + text(record, "event"))
                .toList();
    }

    private String client(Pair pair) {
        return endpoint(FlatFixture.client(family), pair.port());
    }

    private JsonNode awaitRecord(int node, String event, Pair pair) {
        return awaitRecord(node, event, "client", client(pair));
    }

    private JsonNode awaitRecord(int node, String event, String field, String value) {
        Supplier<Optional<JsonNode>> found = () -> records(node).stream()
                .filter(record -> text(record, "event").equals(event)
                        && text(record, field).equals(value))
                .findFirst();
        Conditions.await(
                () -> found.get().isPresent(), () -> "no %s with %s in %s".formatted(event, value, records(node)));
        return found.get().orElseThrow();
    }

    private static String text(JsonNode record, String field) {
        return record.path(field).asString("");
    }

    private static String endpoint(IpAddress address, int port) {
        return (address.family() == IpFamily.IPV4 ? "%s:%d" : "[%s]:%d").formatted(address, port);
    }
}
