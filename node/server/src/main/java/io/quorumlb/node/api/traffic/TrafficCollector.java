package io.quorumlb.node.api.traffic;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.peer.PeerRequest;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.traffic.TrafficReporter;
import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Queries all nodes with a switch for their traffic. Equal queries within one second share the result. Thread-safe. */
public final class TrafficCollector {
    /** Short, because status is an on-call operator's first command and must be fast even if a node has just frozen. */
    private static final Duration LISTENERS_TIMEOUT = Duration.ofMillis(250);

    private static final Duration DETAILS_TIMEOUT = Duration.ofSeconds(1);

    private final StateWatch watch;
    private final PeerLinks links;
    private final TrafficReporter local;
    private final Supplier<MonotonicTime> clock;
    private final SharedResults<NodeTrafficQuery, NodeReports> results;

    /** Creates a collector that queries nothing until it is called. */
    public TrafficCollector(StateWatch watch, PeerLinks links, TrafficReporter local, Supplier<MonotonicTime> clock) {
        this.watch = watch;
        this.links = links;
        this.local = local;
        this.clock = clock;
        results = new SharedResults<>(clock, this::collect);
    }

    /** Returns true if the traffic is simulated. */
    public boolean isSimulated() {
        return local.isSimulated();
    }

    /** Returns the current traffic of the listeners. Blocks for up to 250 ms. */
    public NodeReports listeners() {
        return results.get(NodeTrafficQuery.getDefaultInstance());
    }

    /** Returns the current traffic of the listeners and members. Blocks for up to 1 s. */
    public NodeReports members() {
        return results.get(NodeTrafficQuery.newBuilder().setMembers(true).build());
    }

    /** Returns the histories of the sum of some listeners, or of all if there is no ID. Blocks for up to 1 s. */
    NodeReports history(List<Integer> listenerIds) {
        return results.get(NodeTrafficQuery.newBuilder()
                .setHistory(true)
                .addAllListenerIds(listenerIds)
                .build());
    }

    private NodeReports collect(NodeTrafficQuery query) {
        NodeState state = watch.current();
        NodeId self = state.settings().self();
        Duration timeout = query.getMembers() || query.getHistory() ? DETAILS_TIMEOUT : LISTENERS_TIMEOUT;
        SortedMap<NodeId, CompletableFuture<NodeTrafficReport>> pending = new TreeMap<>();
        for (NodeView node : ClusterViews.of(state, clock.get()).nodes()) {
            if (!node.node().equals(self) && state.settings().forwarders().contains(node.node())) {
                pending.put(
                        node.node(),
                        node.reachable()
                                ? links.call(node.node(), PeerRequest.traffic(query), timeout)
                                : CompletableFuture.completedFuture(NodeTrafficReport.newBuilder()
                                        .setError("unreachable")
                                        .build()));
            }
        }
        SortedMap<NodeId, NodeTrafficReport> reports = new TreeMap<>();
        if (!state.settings().isWitness()) {
            reports.put(self, local.report(query));
        }
        // Each future completes by its deadline.
        pending.forEach((node, report) -> reports.put(node, report.join()));
        return new NodeReports(reports, local.isSimulated());
    }
}
