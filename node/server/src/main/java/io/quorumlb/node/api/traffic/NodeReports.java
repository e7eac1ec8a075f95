package io.quorumlb.node.api.traffic;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.traffic.Figure;
import io.quorumlb.node.traffic.TrafficSum;
import io.quorumlb.proto.v1.NodeTraffic;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.TrafficEntry;
import io.quorumlb.proto.v1.TrafficSource;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** The nodes' responses to one traffic query. */
public record NodeReports(SortedMap<NodeId, NodeTrafficReport> reports, boolean simulated) {
    /** Returns the report of one node. */
    NodeReports only(NodeId node) {
        SortedMap<NodeId, NodeTrafficReport> one = new TreeMap<>(reports);
        one.keySet().retainAll(Set.of(node));
        return new NodeReports(one, simulated);
    }

    /** Returns the reports without an error. */
    List<NodeTrafficReport> included() {
        return reports.values().stream()
                .filter(report -> report.getError().isEmpty())
                .toList();
    }

    /** Returns the given figures of a sum over these reports. A zero is absent unless every node has reported it. */
    TrafficStats toWire(TrafficSum sum, Set<Figure> figures) {
        List<NodeTrafficReport> included = included();
        if (included.isEmpty() || included.size() < reports.size()) {
            return sum.toPartialWire(figures);
        }
        TrafficStats stats = sum.toWire(figures);
        return stats.getOpenConnections() > 0 || included.stream().allMatch(NodeTrafficReport::getCountsOpenConnections)
                ? stats
                : stats.toBuilder().clearOpenConnections().build();
    }

    /** Returns the sums by listener ID. Idle listeners are absent. */
    Map<Integer, TrafficSum> byListener() {
        Map<Integer, TrafficSum> sums = new HashMap<>();
        included().stream()
                .flatMap(report -> report.getListenersList().stream())
                .forEach(entry -> add(sums, entry.getListenerId(), entry));
        return sums;
    }

    /** Returns the sums over some listeners by member ID. Idle members are absent. */
    Map<Integer, TrafficSum> byMember(IntPredicate listeners) {
        Map<Integer, TrafficSum> sums = new HashMap<>();
        included().stream()
                .flatMap(report -> report.getMembersList().stream())
                .filter(entry -> listeners.test(entry.getListenerId()))
                .forEach(entry -> add(sums, entry.getMemberId(), entry));
        return sums;
    }

    private static void add(Map<Integer, TrafficSum> sums, int id, TrafficEntry entry) {
        sums.computeIfAbsent(id, _ -> new TrafficSum()).add(entry.getTraffic());
    }

    /** Returns the sum over some listeners. */
    TrafficSum total(IntPredicate listeners) {
        var total = new TrafficSum();
        included().stream()
                .flatMap(report -> report.getListenersList().stream())
                .filter(entry -> listeners.test(entry.getListenerId()))
                .forEach(entry -> total.add(entry.getTraffic()));
        return total;
    }

    /** Returns the nodes that have an error, and those that lack the open connections although others count them. */
    List<NodeTraffic> missing() {
        boolean counted = included().stream().anyMatch(NodeTrafficReport::getCountsOpenConnections);
        List<NodeTraffic> missing = new ArrayList<>();
        reports.forEach((node, report) -> {
            String error = report.getError().isEmpty() && counted && !report.getCountsOpenConnections()
                    ? "only its open connections, which are unknown"
                    : report.getError();
            if (!error.isEmpty()) {
                missing.add(NodeTraffic.newBuilder()
                        .setNode(node.value())
                        .setError(error)
                        .build());
            }
        });
        return missing;
    }

    TrafficSource source() {
        return TrafficSource.newBuilder()
                .addAllMissingNodes(missing())
                .setSimulated(simulated)
                .build();
    }
}
