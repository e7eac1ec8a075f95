package io.quorumlb.verify.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The results of client connections to a VIP.
 *
 * @param connections the number of connections opened
 * @param answered the number that got a response
 * @param lost the number that did not
 * @param lostFor the length of the first burst of losses, with gaps below one second
 * @param retransmits TCP retransmissions on the successful connections
 * @param members responses by member
 * @param errors losses by reason
 * @param memberByPort the responding member, by source port
 * @param each every connection, in order of completion
 */
record Traffic(
        int connections,
        int answered,
        int lost,
        Duration lostFor,
        int retransmits,
        SortedMap<String, Integer> members,
        SortedMap<String, Integer> errors,
        SortedMap<Integer, String> memberByPort,
        List<Connection> each) {
    /**
     * One connection.
     *
     * @param startedAt seconds since the Unix epoch, by the host's clock
     * @param sourcePort 0 if it was lost and the kernel chose the port
     * @param lost whether it got no response
     * @param millis the time until the response was complete; 0 if it was lost
     * @param retransmits the client's retransmissions
     */
    record Connection(double startedAt, int sourcePort, boolean lost, double millis, int retransmits) {}

    /** Only ends a hang. A caller that expects losses overrides it with a shorter one. */
    private static final String TIMEOUT_SECONDS = "60";

    private static final double NANOS_PER_SECOND = 1e9;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Opens connections to the pool's VIP with the client's {@code connect}, given its arguments; waits for their end. */
    static Traffic send(Container client, LabPool pool, String... arguments) {
        return send(client, pool.target(), arguments);
    }

    /** Opens connections to an address:port, or sends datagrams there. */
    static Traffic send(Container client, String target, String... arguments) {
        List<String> command = new ArrayList<>(List.of("/opt/lab/connect", "--json", "--target", target));
        command.addAll(List.of("--timeout", TIMEOUT_SECONDS));
        command.addAll(List.of(arguments));
        Container.Output output = client.exec(command.toArray(String[]::new));
        if (output.status() != 0 && output.status() != 1) {
            throw new IllegalStateException(
                    "connect ended with status %d: %s".formatted(output.status(), output.err()));
        }
        SortedMap<Integer, String> memberByPort = new TreeMap<>();
        output.out()
                .lines()
                .map(JSON::readTree)
                .filter(line -> line.has("member"))
                .forEach(line -> memberByPort.put(
                        line.get("sourcePort").asInt(), line.get("member").asString()));
        List<Connection> each = output.out()
                .lines()
                .map(JSON::readTree)
                .map(line -> new Connection(
                        line.get("time").asDouble(),
                        line.path("sourcePort").asInt(),
                        line.has("error"),
                        line.path("millis").asDouble(),
                        line.path("retransmits").asInt()))
                .toList();
        JsonNode summary =
                JSON.readTree(output.err().lines().reduce((_, last) -> last).orElse(""));
        return new Traffic(
                summary.get("connections").asInt(),
                summary.get("answered").asInt(),
                summary.get("lost").asInt(),
                Duration.ofNanos((long) (summary.get("lostForSeconds").asDouble() * NANOS_PER_SECOND)),
                summary.get("retransmits").asInt(),
                counts(summary.get("members")),
                counts(summary.get("errors")),
                memberByPort,
                each);
    }

    private static SortedMap<String, Integer> counts(JsonNode object) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        object.properties()
                .forEach(entry -> counts.put(entry.getKey(), entry.getValue().asInt()));
        return counts;
    }

    private DoubleStream sentAgain() {
        return each.stream().filter(connection -> connection.retransmits() > 0).mapToDouble(Connection::startedAt);
    }

    /** Formats the time range of the retransmissions, for comparison with the nodes' logs. */
    private String again() {
        DoubleSummaryStatistics times = sentAgain().summaryStatistics();
        return times.getCount() == 0 ? "" : " (from %s to %s)".formatted(clock(times.getMin()), clock(times.getMax()));
    }

    private static Instant clock(double seconds) {
        return Instant.ofEpochMilli((long) (seconds * 1000));
    }

    @Override
    public String toString() {
        return "%d of %d answered, %d lost %s, %d packets sent again%s, by member %s"
                .formatted(answered, connections, lost, errors, retransmits, again(), members);
    }
}
