package io.quorumlb.node.api.traffic;

import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.traffic.Figure;
import io.quorumlb.node.traffic.TrafficHistory;
import io.quorumlb.node.traffic.TrafficSum;
import io.quorumlb.proto.v1.GetTrafficHistoryRequest;
import io.quorumlb.proto.v1.GetTrafficHistoryResponse;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.TrafficPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Handles GetTrafficHistory. It matches the nodes' samples by age, so their wall clocks need not agree. */
public final class HistoryHandler {
    private static final int INTERVAL_MILLIS = (int) TrafficHistory.INTERVAL.toMillis();

    /** No listener has this ID. It stands for an empty selection, because a query without IDs means all listeners. */
    private static final int NO_LISTENER = 0;

    private HistoryHandler() {}

    /** Returns the requested history. Blocks for up to 1 s. */
    public static GetTrafficHistoryResponse get(
            NodeState state, GetTrafficHistoryRequest request, TrafficCollector collector) {
        List<String> names = request.getService().isEmpty() ? List.of() : List.of(request.getService());
        var selection = ServiceSelection.of(state.cluster(), "service", names, LabelSelector.ALL);
        Optional<NodeId> node = Optional.of(request.getNode())
                .filter(name -> !name.isEmpty())
                .map(name -> NodeNames.find("node", name, state.settings().nodes()));
        List<Integer> listeners = new ArrayList<>();
        if (!names.isEmpty() || !ServiceSelection.callerSelector().terms().isEmpty()) {
            listeners.addAll(
                    selection.listeners().isEmpty()
                            ? Set.of(NO_LISTENER)
                            : selection.listeners().keySet());
        }
        NodeReports all = collector.history(listeners);
        NodeReports reports = node.map(all::only).orElse(all);
        return GetTrafficHistoryResponse.newBuilder()
                .addAllPoints(merge(reports, selection.figures(selection.pools())))
                .setIntervalMillis(INTERVAL_MILLIS)
                .addAllMissingNodes(reports.missing())
                .setSimulated(reports.simulated())
                .setAnsweredBy(state.settings().self().value())
                .build();
    }

    /** Sums the samples that are nearest in age, oldest first. The last point is the newest that all nodes have reached. */
    static List<TrafficPoint> merge(NodeReports reports, Set<Figure> figures) {
        List<NodeTrafficReport> included = reports.included();
        int newestAge = included.stream()
                .mapToInt(NodeTrafficReport::getHistoryAgeMillis)
                .max()
                .orElse(0);
        List<TrafficPoint> points = new ArrayList<>();
        for (int back = TrafficHistory.POINTS - 1; back >= 0; back--) {
            int age = newestAge + back * INTERVAL_MILLIS;
            var sum = new TrafficSum();
            int samples = 0;
            boolean counted = true;
            for (NodeTrafficReport report : included) {
                int index = (age - report.getHistoryAgeMillis() + INTERVAL_MILLIS / 2) / INTERVAL_MILLIS;
                if (index >= 0
                        && index < report.getHistoryCount()
                        && report.getHistory(index).hasReceivedBitsPerSecond()) {
                    sum.add(report.getHistory(index));
                    samples++;
                    counted &= report.getHistory(index).hasOpenConnections();
                }
            }
            var point = TrafficPoint.newBuilder().setAgeMillis(age);
            boolean partial = samples < reports.reports().size();
            // One node carries all traffic of an owned VIP, so the others' zeros say nothing about it.
            if (samples > 0 && (!partial || sum.bits() > 0)) {
                var known = counted ? figures : Figure.withoutOpenConnections(figures);
                point.setTraffic(partial ? sum.toPartialWire(known) : sum.toWire(known))
                        .setPartial(partial);
            }
            points.add(point.build());
        }
        return points;
    }
}
