package io.quorumlb.node.core.install;

import io.quorumlb.node.core.install.state.IncrementalAudit;
import io.quorumlb.node.core.install.state.SwitchComparison;
import io.quorumlb.node.core.install.state.SwitchState.Phase;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.Cookie;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Audits a large switch incrementally. A full flow dump takes a second or more and blocks changes meanwhile. Full dumps
 * still run occasionally to find foreign flows, which belong to no part and which the flow monitor also reports.
 */
final class SwitchAudit {
    /**
     * The flow count from which a switch counts as large. A full dump of this size takes a few hundred milliseconds.
     */
    private static final int FLOWS_MIN = 20_000;

    private static final Duration FULL_DUMP_PERIOD = Duration.ofMinutes(5);

    private SwitchAudit() {}

    /**
     * Returns true if an incremental audit is sufficient: the switch's contents are known and the last full dump is
     * recent.
     */
    static boolean isIncremental(StepContext step, SwitchSnapshot snapshot) {
        SwitchComparison comparison = step.datapath.comparison();
        return snapshot.own().size() >= FLOWS_MIN
                && comparison.attempt().isEmpty()
                && basisIsCurrent(step)
                && !step.now.reached(step.datapath.dump().fullDumpAt().plus(FULL_DUMP_PERIOD));
    }

    private static boolean basisIsCurrent(StepContext step) {
        return step.datapath
                .comparison()
                .basis()
                .filter(SwitchComparison.Basis::current)
                .isPresent();
    }

    /**
     * Requests the next part when it is due.
     *
     * @param audit true if a new audit is due
     */
    static void tick(StepContext step, SwitchSnapshot snapshot, boolean audit) {
        Optional<IncrementalAudit> sweep = step.datapath.dump().audit();
        if (sweep.isEmpty() && audit) {
            sweep = Optional.of(IncrementalAudit.of(step.now, blocks(step, snapshot)));
        }
        sweep.filter(progress -> step.now.reached(progress.next())).ifPresent(progress -> {
            int first = progress.remaining().first();
            step.datapath = step.datapath.auditing(progress.requested(step.now)).withPhase(Phase.READING);
            step.emit(new NodeEffect.ReadPools(IntStream.range(first, first + Cookie.POOL_BLOCK)
                    .boxed()
                    .collect(Collectors.toCollection(TreeSet::new))));
        });
    }

    /**
     * Returns the first pool ID of each block that has or should have flows. Block 0 includes the flows that belong to
     * no pool.
     */
    private static SortedSet<Integer> blocks(StepContext step, SwitchSnapshot snapshot) {
        SortedSet<Integer> blocks = new TreeSet<>();
        blocks.add(0);
        step.log.cluster().model().pools().keySet().forEach(pool -> blocks.add(block(pool)));
        snapshot.own()
                .values()
                .forEach(held -> blocks.add(block(Cookie.pool(held.flow().cookie()))));
        return blocks;
    }

    private static int block(int pool) {
        return pool - pool % Cookie.POOL_BLOCK;
    }

    /**
     * Processes the dump of one part. Returns false if a full dump is needed, because the part shows a wider change or
     * the knowledge of the other flows was invalidated.
     */
    static boolean onPartRead(
            StepContext step, SwitchSnapshot before, SortedSet<Integer> pools, SwitchSnapshot part, long flowModsSent) {
        if (step.datapath.dump().audit().isEmpty() || !basisIsCurrent(step)) {
            return false;
        }
        SwitchSnapshot snapshot = ReadBack.merge(before, pools, part);
        Optional<SortedSet<Integer>> changed = ReadBack.changedPools(before, snapshot);
        if (changed.isEmpty()) {
            return false;
        }
        step.datapath = step.datapath.auditPartRead(
                snapshot,
                InstalledDigests.changed(step, snapshot, changed.get()),
                changed.get(),
                step.now,
                flowModsSent);
        if (step.datapath.dump().audit().isEmpty()) {
            TrafficCounters.onSwitchRead(step, snapshot);
        }
        return true;
    }
}
