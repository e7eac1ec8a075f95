package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.path.PathRoutes;
import io.quorumlb.node.core.report.state.HandshakeCounts;
import io.quorumlb.node.core.report.state.HandshakeReport;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.SwitchSilence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Adds up the nodes' reports on the handshakes of each listener's clients. */
public final class ListenerHandshakes {
    /** The share in a reason is rounded, because the reason is also a metric's label and a webhook's text. */
    private static final int PERCENT_STEP = 10;

    private final ClusterState cluster;
    private final List<IntFunction<Optional<HandshakeReport>>> reporters = new ArrayList<>();

    /** Takes the reports of those of the nodes that are reachable and can read their switch. */
    public ListenerHandshakes(NodeState state, Collection<NodeId> nodes, MonotonicTime now) {
        cluster = state.cluster();
        for (NodeId node : nodes) {
            if (ClusterViews.view(state, node, now)
                    .freshReport()
                    .map(NodeReport::datapath)
                    .filter(datapath -> datapath.connected() && datapath.silence() != SwitchSilence.UNEXPLAINED)
                    .isPresent()) {
                var peer = state.gossip().peers().get(node);
                reporters.add(peer == null ? state.paths().handshakes().reports()::find : peer::handshakes);
            }
        }
    }

    /** Returns the sum; empty if the listener's handshakes are not counted. */
    public Optional<HandshakeReport> of(Listener listener) {
        return PathRoutes.hasOneTcpPort(listener)
                        && cluster.model().forwardingOf(cluster.servingPool(listener)) == Forwarding.SOURCE_NAT
                ? Optional.of(reporters.stream()
                        .flatMap(reporter -> reporter.apply(listener.id()).stream())
                        .reduce(HandshakeReport.NONE, HandshakeReport::plus))
                : Optional.empty();
    }

    static String describeFailures(HandshakeCounts counts) {
        long percent = Math.round(100.0 * counts.failed() / counts.total() / PERCENT_STEP) * PERCENT_STEP;
        return "about %d %% of the clients' handshakes fail; see 'lbctl member explain'".formatted(percent);
    }
}
