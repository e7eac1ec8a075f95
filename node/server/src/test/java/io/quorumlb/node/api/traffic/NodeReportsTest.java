package io.quorumlb.node.api.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.traffic.Figure;
import io.quorumlb.node.traffic.TrafficHistory;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.TrafficEntry;
import io.quorumlb.proto.v1.TrafficPoint;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Sums the reports of several nodes. */
class NodeReportsTest {
    private static final double GAP = -1;
    private static final NodeTrafficReport UNREACHABLE =
            NodeTrafficReport.newBuilder().setError("unreachable").build();
    private static final NodeTrafficReport CURRENT = NodeTrafficReport.newBuilder()
            .setCountsOpenConnections(true)
            .addListeners(TrafficEntry.newBuilder()
                    .setListenerId(1)
                    .setTraffic(TrafficStats.newBuilder().setOpenConnections(7).setReceivedBitsPerSecond(100)))
            .build();

    private static NodeReports of(NodeTrafficReport... reports) {
        SortedMap<NodeId, NodeTrafficReport> byNode = new TreeMap<>();
        for (NodeTrafficReport report : reports) {
            byNode.put(new NodeId("n" + (byNode.size() + 1)), report);
        }
        return new NodeReports(byNode, false);
    }

    private static TrafficStats total(NodeReports reports) {
        return reports.toWire(reports.total(_ -> true), Set.of(Figure.values()));
    }

    private static NodeTrafficReport history(int ageMillis, double... bits) {
        var report = NodeTrafficReport.newBuilder().setHistoryAgeMillis(ageMillis);
        for (double sample : bits) {
            report.addHistory(
                    sample == GAP
                            ? TrafficStats.newBuilder()
                            : TrafficStats.newBuilder().setReceivedBitsPerSecond(sample));
        }
        return report.build();
    }

    /** Returns the newest points, newest first. */
    private static List<String> merged(int count, NodeTrafficReport... reports) {
        List<TrafficPoint> points = HistoryHandler.merge(of(reports), Set.of(Figure.RECEIVED_BITS));
        assertEquals(TrafficHistory.POINTS, points.size());
        return points.reversed().stream()
                .limit(count)
                .map(point -> point.getAgeMillis() + " "
                        + (point.hasTraffic() ? point.getTraffic().getReceivedBitsPerSecond() : "gap")
                        + (point.getPartial() ? " partial" : ""))
                .toList();
    }

    @Test
    void sumNamesTheNodesThatItLacks() {
        NodeReports reports = of(CURRENT, UNREACHABLE, CURRENT);
        assertEquals(14, total(reports).getOpenConnections());
        assertEquals(
                List.of("n2"),
                reports.missing().stream().map(node -> node.getNode()).toList());
        assertEquals(TrafficStats.getDefaultInstance(), total(of(UNREACHABLE)));
    }

    @Test
    void nodeWithoutACountIsNamedAndMakesNoZero() {
        var unknown = NodeTrafficReport.newBuilder().build();
        var idle = unknown.toBuilder().setCountsOpenConnections(true).build();

        assertEquals(7, total(of(CURRENT, unknown)).getOpenConnections());
        assertEquals("n2", of(CURRENT, unknown).missing().getFirst().getNode());
        assertFalse(total(of(idle, unknown)).hasOpenConnections());
        assertTrue(total(of(idle, idle)).hasOpenConnections());
        assertEquals(List.of(), of(unknown, unknown).missing());
    }

    @Test
    void pointHasNoConnectionsIfANodeHasNotCountedThem() {
        var counted = TrafficStats.newBuilder().setReceivedBitsPerSecond(1).setOpenConnections(0);
        var other = NodeTrafficReport.newBuilder().addHistory(counted).build();
        Set<Figure> figures = Set.of(Figure.OPEN_CONNECTIONS);

        assertTrue(HistoryHandler.merge(of(other, other), figures)
                .getLast()
                .getTraffic()
                .hasOpenConnections());
        assertFalse(HistoryHandler.merge(of(other, history(0, 1)), figures)
                .getLast()
                .getTraffic()
                .hasOpenConnections());
    }

    @Test
    void historiesAreMatchedByAge() {
        // The second node has just taken a sample that the first is about to take.
        assertEquals(
                List.of("4900 21.0", "9900 32.0", "14900 gap"),
                merged(3, history(4_900, 1, 2), history(100, 10, 20, 30)));
    }

    @Test
    void missingSamplesAreNeverZero() {
        assertEquals(
                List.of("0 3.0", "5000 2.0 partial", "10000 gap", "15000 gap", "20000 0.0"),
                merged(5, history(0, 1, GAP, GAP, GAP, 0), history(0, 2, 2, 0, GAP, 0)));
        assertEquals(List.of("0 1.0 partial"), merged(1, history(0, 1), UNREACHABLE));
    }

    @Test
    void serviceOfASilentOwnerHasNoFiguresBesideABusyService() {
        NodeReports reports = of(CURRENT, UNREACHABLE);
        assertEquals(
                TrafficStats.getDefaultInstance(),
                reports.toWire(reports.total(listener -> listener == 2), Set.of(Figure.values())));
    }

    @Test
    void partialPointHasAGapInPlaceOfEachZero() {
        var stray = NodeTrafficReport.newBuilder()
                .addHistory(
                        TrafficStats.newBuilder().setReceivedBitsPerSecond(1).setOpenConnections(0));
        assertEquals(
                TrafficStats.newBuilder().setReceivedBitsPerSecond(1).build(),
                HistoryHandler.merge(of(stray.build(), UNREACHABLE), Set.of(Figure.values()))
                        .getLast()
                        .getTraffic());
    }
}
