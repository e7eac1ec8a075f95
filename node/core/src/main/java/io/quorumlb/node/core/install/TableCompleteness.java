package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.forwarding.TrackedTraffic;
import io.quorumlb.node.core.install.state.TableGap;
import io.quorumlb.node.core.install.state.TableGap.Kind;
import io.quorumlb.node.core.install.state.TableState;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.report.state.TableReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Keeps the switch's connection table complete: {@link TableGaps} notices missed copies, {@link TableTransfers} fetches
 * the entries, and this class decides whether the node stays out of traffic meanwhile. It does so while a peer
 * with a better table forwards or is about to supply it, and never while no connection is tracked.
 */
public final class TableCompleteness {
    private TableCompleteness() {}

    public static void tick(StepContext step) {
        TableGaps.detect(step);
        if (step.datapath().table().assessed()) {
            updateTracked(step);
            DeadReceivers.tick(step);
            TableTransfers.tick(step);
            publish(step, status(step));
        }
    }

    private static void updateTracked(StepContext step) {
        TableState table = step.datapath().table();
        var inputs = DecisionInputs.of(step.log().cluster());
        if (table.gap().isPresent() && !inputs.isSameAs(table.trackedInputs())) {
            step.setConnectionTable(
                    table.withTracked(TrackedTraffic.exists(step.log().cluster()))
                            .withTrackedInputs(inputs));
        }
    }

    private static TableStatus status(StepContext step) {
        TableState table = step.datapath().table();
        if (!step.log().cluster().meetsFloor()) {
            return TableStatus.UNKNOWN;
        }
        if (table.gap().isEmpty() || !table.tracked()) {
            return TableStatus.COMPLETE;
        }
        TableGap gap = table.gap().get();
        if (gap.kind() != Kind.CERTAIN) {
            return gap.kind() == Kind.POSSIBLE ? TableStatus.UNCONFIRMED : TableStatus.INCOMPLETE;
        }
        var peers = new TablePeers(step);
        if (peers.canTakeTraffic() || TableTransfers.isWorthAnOutage(step, gap, peers)) {
            return TableStatus.FILLING;
        }
        if (!gap.ongoing() && step.datapath().verified().isPresent()) {
            // The node attracts traffic now. It must not leave again when a peer finishes its own transfer first.
            TableGaps.update(step, gap.withKind(Kind.TOLERATED));
        }
        return TableStatus.INCOMPLETE;
    }

    private static void publish(StepContext step, TableStatus status) {
        TableState table = step.datapath().table();
        String reason =
                table.gap().filter(_ -> status.hasGap()).map(TableGap::reason).orElse("");
        var report = new TableReport(status, reason, receivers(step));
        if (report.equals(table.report())) {
            return;
        }
        step.setConnectionTable(table.withReport(report));
        step.markDirty();
        TableStatus before = table.report().status();
        if (status != before && status.hasGap()) {
            step.logEvent(
                    status == TableStatus.INCOMPLETE && hasServed(step.log().cluster())
                            ? Severity.WARNING
                            : Severity.INFO,
                    "connection-table-incomplete",
                    "this node %s",
                    report.describeGap().orElseThrow());
        } else if (before.hasGap() && !status.hasGap()) {
            step.logEvent(Severity.INFO, "connection-table-complete", "the connection table is complete");
        }
    }

    /** Returns true if a pool has ever had an eligible member. Until then there is no connection that a table could lack. */
    private static boolean hasServed(ClusterState cluster) {
        return cluster.model().pools().values().stream()
                .anyMatch(pool -> cluster.generationNumber(pool.id()) > 0
                        && cluster.emptySince().getOrDefault(pool.id(), 0L) != 1);
    }

    /** While a change is installed, the last verified receivers stay. */
    private static SortedSet<MacAddress> receivers(StepContext step) {
        return step.datapath()
                .verified()
                .flatMap(SwitchIntent::replication)
                .<SortedSet<MacAddress>>map(replication -> replication.receivers().stream()
                        .map(Replication.Peer::remote)
                        .collect(Collectors.toCollection(TreeSet::new)))
                .orElse(step.datapath().table().report().receivers());
    }
}
