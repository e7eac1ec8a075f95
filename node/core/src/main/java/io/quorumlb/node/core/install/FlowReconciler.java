package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.forwarding.ClientRateDemand;
import io.quorumlb.node.core.forwarding.LeaseIntent;
import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.install.state.RevisionState;
import io.quorumlb.node.core.install.state.SwitchComparison;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.install.state.SwitchState.Phase;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Reconciles the switch with the committed state: dumps the flows, compares them, sends only the difference, and
 * verifies the result with another dump.
 *
 * <p>The node changes nothing until it has caught up with the Raft log and read its network state. Until then the
 * switch forwards with the flows that the previous controller process left. The one exception is {@link
 * TableGaps#stopDropping}.
 */
public final class FlowReconciler {
    private static final Duration AUDIT_PERIOD = Duration.ofSeconds(2);
    /** Limits audits of a large switch to one sixth of the time. */
    private static final int AUDIT_PAUSE_FACTOR = 5;

    private static final Duration AUDIT_PERIOD_MAX = Duration.ofSeconds(30);
    /** A restarted switch is back within a few hundred milliseconds, and connecting to a missing socket is cheap. */
    private static final Duration RETRY = Duration.ofMillis(50);
    /**
     * Shorter than the audit period and longer than a change takes, so the next audit retries a change that did not
     * persist.
     */
    private static final Duration CHANGE_RETRY = Duration.ofSeconds(1);

    /** Finds the ports that a restarted switch, or the host for the lease gate, is about to create. */
    private static final Duration RECOVERY_AUDIT_PERIOD = Duration.ofMillis(100);

    /** A leaving node waits for its packet counters to stop. */
    private static final Duration DRAIN_AUDIT_PERIOD = Duration.ofMillis(250);

    private static final int SHOWN_MAX = 3;

    private FlowReconciler() {}

    public static void onSwitchRead(StepContext step, SwitchSnapshot snapshot, long flowModsSent) {
        if (step.datapath().phase() == Phase.READING_AFTER_UNKNOWN_RESULT) {
            requestFullDump(step);
            return;
        }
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

    /** Continues a dump. If it is only an audit, a change that has been waiting for it goes first. */
    public static void onSwitchPartlyRead(StepContext step) {
        SwitchState state = step.datapath();
        boolean audit = state.phase() == Phase.READING
                && state.verified().isPresent()
                && state.comparison().attempt().isEmpty();
        if (audit && !state.reconciledInputs().equals(Optional.of(SwitchIntents.inputs(step)))) {
            step.setDatapath(state.withPhase(Phase.IDLE).readAgain(step.now));
            step.markDirty();
        } else {
            step.emit(new NodeEffect.ReadSwitch());
        }
    }

    /**
     * Processes a dump of the changed pools. Other flows are assumed unchanged: the flow monitor and the audit detect
     * external changes.
     */
    public static void onPoolsRead(StepContext step, SortedSet<Integer> pools, SwitchSnapshot part, long flowModsSent) {
        Optional<SwitchSnapshot> before = step.datapath().snapshot();
        boolean change = step.datapath().comparison().attempt().isPresent();
        if (before.isEmpty() || !change || step.datapath().phase() == Phase.READING_AFTER_UNKNOWN_RESULT) {
            // The knowledge of the other flows was invalidated in the meantime.
            requestFullDump(step);
            return;
        }
        SwitchSnapshot snapshot = ReadBack.merge(before.get(), pools, part);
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

    public static void onChangeApplied(StepContext step) {
        // Only a read-back shows whether the switch holds the flows that were sent.
        step.datapath()
                .comparison()
                .attempt()
                .flatMap(SwitchComparison.Attempt::pools)
                .filter(_ -> !awaitsPorts(step.state()))
                .ifPresentOrElse(pools -> requestPoolDump(step, pools), () -> requestFullDump(step));
    }

    /** The host adds the ports of the lease gate and of client limits before a change, and only a full dump lists ports. */
    private static boolean awaitsPorts(NodeState state) {
        return (LeaseIntent.isNeeded(state.cluster(), state.datapath()) && !LeaseIntent.hasPort(state.datapath()))
                || (ClientRateDemand.lacksPorts(state) && ClientRateDemand.isNeeded(state));
    }

    /**
     * Handles a change with an unknown outcome by dumping the flows. The previous dump stays valid unless the new one
     * fails.
     */
    public static void onChangeUnconfirmed(StepContext step, String reason) {
        boolean again = step.datapath()
                .comparison()
                .attempt()
                .filter(attempt -> attempt.count() > 1)
                .isPresent();
        if (!again) {
            step.logEvent(
                    Severity.WARNING,
                    "change-unconfirmed",
                    "the switch did not confirm a flow change reason=\"%s\"",
                    reason);
        }
        // A full dump, because the connection may have been replaced.
        requestFullDump(step);
    }

    /** Verifies the flows again after a process pause. */
    public static void onResume(StepContext step) {
        step.setDatapath(step.datapath().unverified());
        TableGaps.onResume(step);
        if (step.datapath().phase() == Phase.READING) {
            step.setDatapath(step.datapath().withPhase(Phase.READING_AFTER_UNKNOWN_RESULT));
        } else if (step.datapath().phase() != Phase.IDLE) {
            // The call in flight may predate the pause.
            step.setDatapath(step.datapath().readAgain(step.now));
        } else if (step.datapath().snapshot().isPresent()) {
            requestFullDump(step);
        }
    }

    public static void onSwitchFailed(StepContext step, String reason) {
        if (!reason.equals(step.datapath().dump().failure())) {
            step.logEvent(Severity.WARNING, "switch-failed", "switch unavailable reason=\"%s\"", reason);
            step.markDirty();
        }
        if (step.datapath().phase() != Phase.CHANGING) {
            SwitchOutages.onLost(step);
        }
        step.setDatapath(step.datapath().failed(reason, step.now.plus(RETRY)));
    }

    /** Processing a flow dump threw an exception. Nothing counts as verified until a later dump was processed. */
    public static void onDumpDiscarded(StepContext step) {
        step.setDatapath(
                step.datapath().snapshot().isEmpty()
                        ? step.datapath()
                                .failed("an internal error prevents reading its flows", step.now.plus(CHANGE_RETRY))
                        : step.datapath().unverified().withPhase(Phase.IDLE).readAgain(step.now.plus(CHANGE_RETRY)));
    }

    /**
     * Handles the loss of the connection. A call in flight fails by itself, has reconnected, or completed just before
     * the loss.
     */
    public static void onConnectionLost(StepContext step, String reason) {
        if (step.datapath().phase() == Phase.IDLE) {
            onSwitchFailed(step, reason);
        } else {
            SwitchOutages.onLost(step);
            step.setDatapath(step.datapath().invalidated());
            if (step.datapath().phase() == Phase.READING) {
                step.setDatapath(step.datapath().withPhase(Phase.READING_AFTER_UNKNOWN_RESULT));
            }
        }
    }

    /** Discards all knowledge of the switch and schedules a full dump. */
    static void invalidate(StepContext step) {
        step.setDatapath(step.datapath().invalidated().readAgain(step.now));
    }

    public static void tick(StepContext step) {
        if (step.settings().isWitness()) {
            buildTables(step);
            return;
        }
        if (step.datapath().phase() != Phase.IDLE) {
            adoptRevisionWithoutChanges(step);
            return;
        }
        if (step.datapath().snapshot().isEmpty()) {
            if (step.now.reached(step.datapath().dump().at())) {
                requestFullDump(step);
            }
            return;
        }
        FlowRepair.tick(step);
        SwitchSnapshot snapshot = step.datapath().snapshot().get();
        if (step.log().caughtUp()) {
            if (!step.fingerprint().accepted()) {
                HashFingerprint.prepare(step, snapshot);
            } else {
                reconcile(step, snapshot);
                RebuildAudit.tick(step);
            }
        } else if (step.log().frozen(step.now)) {
            TableGaps.stopDropping(step, snapshot);
        }
        if (step.datapath().phase() == Phase.IDLE
                && (auditDue(step)
                        || step.datapath()
                                .readAgainAt()
                                .filter(step.now::reached)
                                .isPresent())) {
            requestFullDump(step);
        }
    }

    /** A witness installs nothing, but its digests decide between two forwarders that build different tables. */
    private static void buildTables(StepContext step) {
        ReconcileInputs inputs = SwitchIntents.inputs(step);
        if (step.log().caughtUp() && !step.datapath().reconciledInputs().equals(Optional.of(inputs))) {
            SwitchIntents.updateServedPools(step, scope(step, inputs));
            step.setDatapath(step.datapath().withReconciledInputs(Optional.of(inputs)));
        }
    }

    /** Returns the pools whose tables may have changed since the last inputs. */
    private static SortedSet<Integer> scope(StepContext step, ReconcileInputs inputs) {
        return step.datapath().reconciledInputs().flatMap(inputs::changedPools).orElseGet(() -> all(step));
    }

    /** Brings the switch to the desired state. Nearly every step finds the inputs unchanged and returns at once. */
    private static void reconcile(StepContext step, SwitchSnapshot snapshot) {
        ReconcileInputs inputs = SwitchIntents.inputs(step);
        if (step.datapath().compared().isPresent()
                && step.datapath().reconciledInputs().equals(Optional.of(inputs))) {
            return;
        }
        if (verifiesLastChange(step, snapshot, inputs)) {
            return;
        }
        Optional<SwitchIntent> desired = intent(step, snapshot, inputs);
        if (desired.isPresent()) {
            QuarantineInstaller.install(step, snapshot, desired.get(), rest -> compare(step, snapshot, rest));
        } else {
            // A port or interface is missing.
            step.setRevisions(step.datapath().revisions().revoked().withDesired(Optional.empty()));
        }
        step.setDatapath(step.datapath().withReconciledInputs(Optional.of(inputs)));
    }

    /** Updates the served pools and returns the desired state; empty while a port or interface is missing. */
    private static Optional<SwitchIntent> intent(StepContext step, SwitchSnapshot snapshot, ReconcileInputs inputs) {
        SortedSet<Integer> scope = scope(step, inputs);
        if (!scope.isEmpty()) {
            SwitchIntents.updateServedPools(step, scope);
            step.setDatapath(step.datapath().withInstalled(InstalledDigests.withCurrentSets(step, snapshot, scope)));
        }
        return SwitchIntents.intent(step, snapshot);
    }

    /** Verifies a revision that changes no flow without waiting for the audit, which takes seconds on a large switch. */
    private static void adoptRevisionWithoutChanges(StepContext step) {
        SwitchState before = step.datapath();
        ClusterState cluster = step.log().cluster();
        boolean worthComputing = before.phase() == Phase.READING
                && before.verified().isPresent()
                && before.revisions().examined() < cluster.revision()
                && step.log().caughtUp()
                && before.reconciledInputs()
                        .map(ReconcileInputs::cluster)
                        .filter(last -> last.revision() < cluster.revision()
                                && cluster.history()
                                        .changedSince(last.history())
                                        .isEmpty())
                        .isPresent();
        if (worthComputing) {
            StepContext.Checkpoint checkpoint = step.checkpoint();
            Optional<RevisionState.Source> unchanged = before.snapshot()
                    .flatMap(snapshot -> intent(step, snapshot, SwitchIntents.inputs(step)))
                    .filter(intent -> before.verified().equals(Optional.of(intent)))
                    .map(intent -> RevisionVerifier.source(step, intent));
            step.rollBack(checkpoint);
            step.setDatapath(before.withRevisions(before.revisions().withExamined(cluster.revision())));
            unchanged.ifPresent(source -> RevisionVerifier.onDesired(step, source));
        }
    }

    /**
     * Returns true if the switch holds the last change, although the desired state has moved on meanwhile. The next
     * change then follows in the next step. Routes, gratuitous ARP and transfers need a verified switch, which a steady stream
     * of changes would otherwise never leave.
     */
    private static boolean verifiesLastChange(StepContext step, SwitchSnapshot snapshot, ReconcileInputs inputs) {
        Optional<SwitchIntent> sent = step.datapath().comparison().attempt().map(SwitchComparison.Attempt::intent);
        if (sent.isEmpty()
                || step.datapath().compared().isPresent()
                || step.datapath()
                        .reconciledInputs()
                        .filter(inputs::differsOnlyInDump)
                        .isPresent()) {
            return false;
        }
        FlowDifference difference = FlowDifference.between(step, snapshot, sent.get());
        if (difference.delta().isEmpty() && difference.batch().isEmpty()) {
            onMatched(step, snapshot, sent.get(), difference);
            step.continueAtOnce();
            return true;
        }
        return false;
    }

    /** Returns the configured pools and the deleted pools that are still served. */
    static SortedSet<Integer> all(StepContext step) {
        SortedSet<Integer> all =
                new TreeSet<>(step.log().cluster().model().pools().keySet());
        step.datapath().dump().installed().keySet().forEach(set -> all.add(SlotSets.poolOf(set)));
        all.addAll(step.datapath().built().keySet());
        all.addAll(step.datapath().serving().keySet());
        all.addAll(step.datapath().quarantine().unbuilt().keySet());
        return all;
    }

    private static boolean auditDue(StepContext step) {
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

    private static void requestFullDump(StepContext step) {
        step.setDatapath(step.datapath().dumpRequested(step.now));
        step.emit(new NodeEffect.ReadSwitch());
    }

    private static void requestPoolDump(StepContext step, SortedSet<Integer> pools) {
        step.setDatapath(step.datapath().withPhase(Phase.READING));
        step.emit(new NodeEffect.ReadPools(pools));
    }

    private static void compare(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        RevisionVerifier.onDesired(step, RevisionVerifier.source(step, intent));
        if (step.datapath().compared().equals(Optional.of(intent))) {
            return;
        }
        FlowDifference difference = FlowDifference.between(step, snapshot, intent);
        FlowDelta delta = difference.delta();
        if (delta.isEmpty()) {
            onMatched(step, snapshot, intent, difference);
            return;
        }
        Optional<SwitchComparison.Attempt> attempt = step.datapath()
                .comparison()
                .attempt()
                .filter(last -> last.intent().equals(intent));
        if (attempt.filter(last -> !step.now.reached(last.retryAt())).isPresent()) {
            if (attempt.get().count() == 1) {
                step.logEvent(
                        Severity.WARNING,
                        "flows-not-held",
                        "the switch does not hold the flows that were sent; %d flows differ: %s",
                        delta.size(),
                        summarize(delta));
            }
            step.setDatapath(step.datapath().waiting(intent));
            return;
        }
        if (FlowRepair.admitRepair(step, snapshot, intent, delta)) {
            var next = new SwitchComparison.Attempt(
                    intent,
                    attempt.map(SwitchComparison.Attempt::count).orElse(0) + 1,
                    step.now.plus(CHANGE_RETRY),
                    difference.affected(),
                    difference.complete());
            if (difference.scope().isEmpty()) {
                // Only the changed pools are verified from here on, and the dump may precede the table definitions.
                step.setDatapath(step.datapath().withInstalled(InstalledDigests.of(step, snapshot)));
            }
            step.setDatapath(step.datapath().changing(next, difference.scope()));
            step.emit(new NodeEffect.ChangeSwitch(delta));
        }
        step.markDirty();
    }

    private static void onMatched(
            StepContext step, SwitchSnapshot snapshot, SwitchIntent intent, FlowDifference difference) {
        if (difference.batch().isPresent()) {
            SortedSet<Integer> batch = difference.batch().get();
            step.setDatapath(step.datapath().withInstalled(InstalledDigests.changed(step, snapshot, batch)));
            SortedSet<Integer> left =
                    new TreeSet<>(difference.scope().orElseThrow().pools());
            left.removeAll(batch);
            step.setDatapath(step.datapath().matched(intent, batch, left));
            step.continueAtOnce();
            step.markDirty();
            return;
        }
        if (!step.datapath().verified().equals(Optional.of(intent))) {
            // The dump may have been interpreted with earlier table definitions.
            step.setDatapath(step.datapath()
                    .withInstalled(difference
                            .scope()
                            .map(scope -> InstalledDigests.changed(step, snapshot, scope.pools()))
                            .orElseGet(() -> InstalledDigests.of(step, snapshot))));
            step.markDirty();
        }
        step.setDatapath(step.datapath().matched(intent));
        SwitchOutages.onVerified(step);
    }

    static String summarize(FlowDelta delta) {
        List<String> changes = new ArrayList<>();
        delta.putGroups().forEach(group -> changes.add("restores " + group));
        delta.deleteGroups().forEach(group -> changes.add("removes group " + Integer.toUnsignedString(group)));
        delta.putMeters().forEach(meter -> changes.add("restores " + meter));
        delta.deleteMeters().forEach(meter -> changes.add("removes meter " + meter));
        delta.delete().forEach(key -> changes.add("removes " + key));
        delta.add().forEach(flow -> changes.add("restores " + flow));
        String first = String.join("; ", changes.subList(0, Math.min(SHOWN_MAX, changes.size())));
        return changes.size() > SHOWN_MAX ? first + "; ..." : first;
    }
}
