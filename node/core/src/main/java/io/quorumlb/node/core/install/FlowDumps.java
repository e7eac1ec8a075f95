package io.quorumlb.node.core.install;

import io.quorumlb.node.core.forwarding.LeaseIntent;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;

/** Schedules the dumps of the switch's flows, and records their results. */
final class FlowDumps {
    private static final Duration AUDIT_PERIOD = Duration.ofSeconds(2);

    /** Limits audits of a large switch to one sixth of the time. */
    private static final int AUDIT_PAUSE_FACTOR = 5;

    private static final Duration AUDIT_PERIOD_MAX = Duration.ofSeconds(30);

    /** Finds the ports that a restarted switch, or the host for the lease gate, is about to create. */
    private static final Duration RECOVERY_AUDIT_PERIOD = Duration.ofMillis(100);

    /** A leaving node waits for its packet counters to stop. */
    private static final Duration DRAIN_AUDIT_PERIOD = Duration.ofMillis(250);

    private FlowDumps() {}

    /** Returns true if the next audit or an extra dump is due. */
    static boolean isDue(StepContext step) {
        return isAuditDue(step)
                || step.datapath().readAgainAt().filter(step.now::reached).isPresent();
    }

    private static boolean isAuditDue(StepContext step) {
        boolean awaitsGate = !LeaseIntent.hasPort(step.datapath())
                && !LeaseIntent.awaitingGrant(step.log().cluster(), step.datapath())
                        .isEmpty();
        boolean draining =
                step.service().drain().filter(drain -> !drain.drained()).isPresent();
        Duration period = awaitsGate || step.datapath().outage().isRecent(step.now)
                ? RECOVERY_AUDIT_PERIOD
                : auditPeriod(step.datapath().dump().took(), draining ? DRAIN_AUDIT_PERIOD : AUDIT_PERIOD);
        return step.now.reached(step.datapath().dump().at().plus(period));
    }

    /**
     * The flow monitor reports external changes at once. The audit is only a safety net, so an expensive one may run
     * less often.
     */
    private static Duration auditPeriod(Duration took, Duration min) {
        Duration pause = took.multipliedBy(AUDIT_PAUSE_FACTOR);
        Duration bounded = pause.compareTo(AUDIT_PERIOD_MAX) < 0 ? pause : AUDIT_PERIOD_MAX;
        return bounded.compareTo(min) > 0 ? bounded : min;
    }

    /** Records a full dump, and the digests of the tables in it. */
    static void record(StepContext step, SwitchSnapshot snapshot, long flowModsSent) {
        if (step.datapath().snapshot().isEmpty()) {
            step.logEvent(
                    Severity.INFO,
                    "switch-read",
                    "switch read own_flows=%d foreign_flows=%d ports=%s",
                    snapshot.own().size(),
                    snapshot.foreign().size(),
                    snapshot.ports().keySet());
        }
        checkForeignFlows(step, snapshot);
        SwitchOutages.onRead(step, snapshot);
        Optional<SortedSet<Integer>> changed =
                step.datapath().snapshot().flatMap(before -> ReadBack.changedPools(before, snapshot));
        boolean compared = FlowDifference.everythingServed(step)
                && step.datapath().verified().isPresent()
                && step.datapath().verified().equals(step.datapath().compared());
        // Almost every audit finds the same flows as before, and then the derived state stays valid.
        if (compared && changed.filter(SortedSet::isEmpty).isPresent()) {
            step.setDatapath(step.datapath().readUnchanged(snapshot, step.now, flowModsSent));
        } else if (changed.isPresent() && step.datapath().comparison().basis().isPresent()) {
            SortedSet<Integer> pools = changed.get();
            step.setDatapath(step.datapath()
                    .readSuspecting(
                            snapshot, InstalledDigests.changed(step, snapshot, pools), pools, step.now, flowModsSent));
        } else {
            step.setDatapath(
                    step.datapath().read(snapshot, InstalledDigests.of(step, snapshot), step.now, flowModsSent));
        }
    }

    /** Records a dump of the changed pools. The flow monitor and the audit detect external changes of the other flows. */
    static void recordPools(StepContext step, SortedSet<Integer> pools, SwitchSnapshot part, long flowModsSent) {
        SwitchSnapshot snapshot = ReadBack.merge(step.datapath().snapshot().orElseThrow(), pools, part);
        step.setDatapath(
                step.datapath().readPools(snapshot, InstalledDigests.changed(step, snapshot, pools), flowModsSent));
    }

    private static void checkForeignFlows(StepContext step, SwitchSnapshot snapshot) {
        int before = step.datapath().snapshot().map(old -> old.foreign().size()).orElse(0);
        if (snapshot.foreign().size() != before) {
            step.logEvent(
                    Severity.WARNING,
                    "foreign-flows",
                    "foreign flow count changed from=%d to=%d%s",
                    before,
                    snapshot.foreign().size(),
                    snapshot.foreign().stream()
                            .findFirst()
                            .map(flow -> " first=\"" + flow.flow() + "\"")
                            .orElse(""));
            step.markDirty();
        }
    }
}
