package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.report.state.TableReport;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * This node's knowledge of its switch's connection table.
 *
 * @param assessed true once the controller has checked the table that it found at its start
 * @param gap present while the table lacks entries or may lack some
 * @param revision rises with each gap and each transfer; a transfer's result counts only while it is unchanged
 * @param switchLosses the last {@link SwitchOutage#losses} that was taken into account
 * @param unconfirmedRevision the last handover revision that went ahead without this node and was taken into account
 * @param receiving true if the last flow dump had the flows that receive copies
 * @param receivingInputs that flow dump
 * @param tracked true if the committed state lets the switches track connections; up to date only during a gap
 * @param trackedInputs that state
 * @param skippedPools the pools that had no flows when the last transfer started
 * @param unmerged the forwarders that were absent when a gap was closed without a complete table
 * @param deadReceivers the nodes that get no copies
 * @param offlineAt the last time at which no client could reach this node
 * @param nextDropCheck without a leader, the next check for flows that drop unknown connections
 * @param report the status that follows from the others
 */
@RecordBuilder
public record TableState(
        boolean assessed,
        Optional<TableGap> gap,
        long revision,
        long switchLosses,
        long unconfirmedRevision,
        boolean receiving,
        DecisionInputs receivingInputs,
        boolean tracked,
        DecisionInputs trackedInputs,
        SortedSet<Integer> skippedPools,
        SortedSet<NodeId> unmerged,
        SortedSet<NodeId> deadReceivers,
        Optional<MonotonicTime> offlineAt,
        Optional<MonotonicTime> nextDropCheck,
        TableReport report)
        implements TableStateBuilder.With {
    static final TableState INITIAL = new TableState(
            false,
            Optional.empty(),
            0,
            0,
            0,
            false,
            DecisionInputs.NOTHING,
            false,
            DecisionInputs.NOTHING,
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeSet<>(),
            Optional.empty(),
            Optional.empty(),
            TableReport.NONE);

    public TableState {
        skippedPools = Collections.unmodifiableSortedSet(skippedPools);
        unmerged = Collections.unmodifiableSortedSet(unmerged);
        deadReceivers = Collections.unmodifiableSortedSet(deadReceivers);
    }

    /** Returns true if the node must attract no traffic, and its switch must not guess unknown connections. */
    public boolean filling() {
        return report.status() == TableStatus.FILLING;
    }

    /** Returns true if the table has been complete from an earlier state of this process until this one. */
    public boolean isCompleteSince(TableState earlier) {
        return earlier.assessed && earlier.gap.isEmpty() && revision == earlier.revision;
    }
}
