package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.core.path.state.HandshakeState;
import io.quorumlb.node.core.path.state.HandshakeWindow;
import io.quorumlb.node.core.path.state.HandshakeWindow.Counted;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.report.state.HandshakeCounts;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts how the handshakes of each listener's clients end on this node, for the service status. */
public final class HandshakeOutcomes {
    private HandshakeOutcomes() {}

    /** Adds the handshakes that the switch has counted since the previous flow dump. */
    public static void onSwitchRead(StepContext step, MonotonicTime previousDump) {
        HandshakeState before = step.paths().handshakes();
        SortedMap<Integer, Long> retried = step.datapath()
                .sourceNat()
                .protection()
                .status()
                .map(status -> status.totals().retriedByListener())
                .orElse(before.retried());
        SortedMap<Integer, Counted> counted = byListener(step);
        before.windows().keySet().forEach(id -> counted.putIfAbsent(id, Counted.NONE));
        IdMap<HandshakeWindow> windows = before.windows();
        IdMap<HandshakeReport> reports = before.reports();
        for (var entry : counted.entrySet()) {
            int id = entry.getKey();
            long retries = retried.getOrDefault(id, 0L) - before.retried().getOrDefault(id, 0L);
            HandshakeWindow window = windows.getOrDefault(id, HandshakeWindow.empty(previousDump))
                    .plus(entry.getValue().plus(new Counted(0, 0, Math.max(0, retries), Duration.ZERO)), step.now);
            windows = window.isEmpty() ? windows.without(id) : windows.with(id, window);
            HandshakeReport report = window.report();
            if (report.counts().equals(HandshakeCounts.NONE)) {
                reports = reports.without(id);
            } else if (reports.find(id).filter(report::resembles).isEmpty()) {
                reports = reports.with(id, report);
            }
        }
        step.setPaths(step.paths().withHandshakes(new HandshakeState(windows, reports, retried)));
    }

    private static SortedMap<Integer, Counted> byListener(StepContext step) {
        Model model = step.log().cluster().model();
        SortedMap<Integer, Counted> listeners = new TreeMap<>();
        step.counters().counters().handshakes().forEach((key, count) -> {
            if (key instanceof FlowCounterKey.Opened(int listenerId, int memberId)) {
                // The listener's own total has member 0.
                model.listeners()
                        .find(listenerId)
                        .filter(PathRoutes::hasOneTcpPort)
                        .map(listener ->
                                new Counted(memberId == 0 ? count : 0, 0, 0, roundTrip(step, listener, memberId)))
                        .ifPresent(opened -> listeners.merge(listenerId, opened, Counted::plus));
            } else if (key instanceof FlowCounterKey.Accepted(int _, var reply)) {
                ClientHandshakes.listenerOf(model, reply)
                        .ifPresent(listener ->
                                listeners.merge(listener.id(), new Counted(0, count, 0, Duration.ZERO), Counted::plus));
            }
        });
        return listeners;
    }

    private static Duration roundTrip(StepContext step, Listener listener, int memberId) {
        return ClientHandshakes.pathId(step.paths().schedule().model(), listener, memberId)
                .flatMap(step.paths().histories()::find)
                .flatMap(PathHistory::roundTrip)
                .orElse(Duration.ZERO);
    }
}
