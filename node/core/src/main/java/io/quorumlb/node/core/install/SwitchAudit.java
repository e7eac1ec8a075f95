package io.quorumlb.node.core.install;

import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.dataplane.AuditPart;
import io.quorumlb.node.core.state.dataplane.SwitchComparison;
import io.quorumlb.node.core.state.dataplane.SwitchState.Phase;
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
 * Audits a large switch by parts. A reading of all of it takes a second or more, in which no change can be made: it remains for
 * flows of others, which no part holds and of which the flow monitor tells.
 */
final class SwitchAudit {
    /** Flows from which on a switch is large: all of them are read in some tenths of a second. */
    private static final int FLOWS_MIN = 20_000;

    private static final Duration WHOLE_PERIOD = Duration.ofMinutes(5);

    private SwitchAudit() {}

    /** Returns whether an audit by parts says as much as one of all: what it held is known, and all was read lately. */
    static boolean serves(StepContext step, SwitchSnapshot snapshot) {
        SwitchComparison comparison = step.datapath.comparison();
        return snapshot.own().size() >= FLOWS_MIN
                && comparison.attempt().isEmpty()
                && standing(step)
                && !step.now.reached(step.datapath.reading().wholeAt().plus(WHOLE_PERIOD));
    }

    private static boolean standing(StepContext step) {
        return step.datapath
                .comparison()
                .basis()
                .filter(SwitchComparison.Basis::standing)
                .isPresent();
    }

    /**
     * Asks for the next part if it is time.
     *
     * @param audit whether it is time for an audit
     */
    static void due(StepContext step, SwitchSnapshot snapshot, boolean audit) {
        Optional<AuditPart> sweep = step.datapath.reading().sweep();
        if (sweep.isEmpty() && audit) {
            sweep = Optional.of(AuditPart.of(step.now, blocks(step, snapshot)));
        }
        sweep.filter(begun -> step.now.reached(begun.next())).ifPresent(begun -> {
            int first = begun.left().first();
            step.datapath = step.datapath.sweeping(begun.asked(step.now)).withPhase(Phase.READING);
            step.want(new NodeEffect.ReadPools(IntStream.range(first, first + Cookie.POOL_BLOCK)
                    .boxed()
                    .collect(Collectors.toCollection(TreeSet::new))));
        });
    }

    /** Returns the first pool of each block in which there is a flow, or should be; 0 stands for what is of no pool. */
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

    /** A part was read. Returns false if all has to be read: it tells so, or what was known of the rest is void meanwhile. */
    static boolean read(
            StepContext step, SwitchSnapshot before, SortedSet<Integer> pools, SwitchSnapshot part, long flowModsSent) {
        if (step.datapath.reading().sweep().isEmpty() || !standing(step)) {
            return false;
        }
        SwitchSnapshot snapshot = ReadBack.updated(before, pools, part);
        Optional<SortedSet<Integer>> changed = ReadBack.changed(before, snapshot);
        if (changed.isEmpty()) {
            return false;
        }
        step.datapath = step.datapath.swept(
                snapshot,
                InstalledDigests.changed(step, snapshot, changed.get()),
                changed.get(),
                step.now,
                flowModsSent);
        if (step.datapath.reading().sweep().isEmpty()) {
            TrafficCounting.read(step, snapshot);
        }
        return true;
    }
}
