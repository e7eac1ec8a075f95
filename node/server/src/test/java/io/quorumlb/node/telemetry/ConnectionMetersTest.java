package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.OpenConnections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConnectionMetersTest {
    private static List<String> scrape(Optional<OpenConnections> open) {
        try (var node = new MeteredNode()) {
            node.traffic.set(Optional.of(SampleReports.traffic(
                    TestObjects.listener(1, "http", Ipv4Address.parse("10.99.0.10"), Protocol.TCP, 80, 1))));
            return node.meters
                    .withOpenConnections(() -> open)
                    .scrape()
                    .lines()
                    .filter(line -> line.matches("quorumlb_\\w+_(open|new)_connections.*"))
                    .map(line -> line.replaceFirst("\\{.*}", ""))
                    .toList();
        }
    }

    @Test
    void openConnectionsLeaveOutTheCopiesOfOtherNodes() {
        var open = new OpenConnections(new TreeMap<>(Map.of(
                new OpenConnections.Key(3, 1), new OpenConnections.Count(100, 30, 2),
                new OpenConnections.Key(4, 1), new OpenConnections.Count(50, 10, 0))));
        assertEquals(
                List.of(
                        "quorumlb_listener_new_connections_total 5.0", "quorumlb_listener_open_connections 42.0",
                        "quorumlb_member_new_connections_total 5.0", "quorumlb_member_open_connections 32.0"),
                scrape(Optional.of(open)));
    }

    @Test
    void unknownOpenConnectionsAreAbsent() {
        assertEquals(
                List.of("quorumlb_listener_new_connections_total 5.0", "quorumlb_member_new_connections_total 5.0"),
                scrape(Optional.empty()));
    }
}
