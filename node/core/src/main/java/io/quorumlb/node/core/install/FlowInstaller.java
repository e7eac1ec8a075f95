package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.install.state.RevisionState;
import io.quorumlb.node.core.install.state.SwitchComparison;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Compares the last dump with the desired flows. Equal flows are verified, and a difference is sent to the switch as
 * one change.
 */
final class FlowInstaller {
    /**
     * Shorter than the audit period and longer than a change takes, so the next audit retries a change that did not
     * persist.
     */
    static final Duration CHANGE_RETRY = Duration.ofSeconds(1);

    private static final int SHOWN_MAX = 3;

    private FlowInstaller() {}

    /** Brings the switch to the desired state. Nearly every step finds the inputs unchanged and returns at once. */
    static void install(StepContext step, SwitchSnapshot snapshot) {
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

    private static void compare(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        RevisionVerifier.onDesired(step, RevisionVerifier.source(step, intent));
        if (step.datapath().compared().equals(Optional.of(intent))) {
            return;
        }
        FlowDifference difference = FlowDifference.between(step, snapshot, intent);
        Optional<SwitchComparison.Attempt> earlier = step.datapath()
                .comparison()
                .attempt()
                .filter(last -> last.intent().equals(intent));
        if (difference.delta().isEmpty()) {
            onMatched(step, snapshot, intent, difference);
        } else if (earlier.isPresent() && !step.now.reached(earlier.get().retryAt())) {
            awaitRetry(step, earlier.get(), difference.delta());
        } else {
            if (FlowRepair.admitRepair(step, snapshot, intent, difference.delta())) {
                change(
                        step,
                        snapshot,
                        intent,
                        difference,
                        earlier.map(SwitchComparison.Attempt::count).orElse(0) + 1);
            }
            step.markDirty();
        }
    }

    private static void change(
            StepContext step, SwitchSnapshot snapshot, SwitchIntent intent, FlowDifference difference, int count) {
        if (difference.scope().isEmpty()) {
            // Only the changed pools are verified from here on, and the dump may precede the table definitions.
            step.setDatapath(step.datapath().withInstalled(InstalledDigests.of(step, snapshot)));
        }
        var attempt = new SwitchComparison.Attempt(
                intent, count, step.now.plus(CHANGE_RETRY), difference.affected(), difference.complete());
        step.setDatapath(step.datapath().changing(attempt, difference.scope()));
        FlowReconciler.sendChange(step, difference.delta());
    }

    /** Handles a read-back that lacks the change before it. */
    private static void awaitRetry(StepContext step, SwitchComparison.Attempt failed, FlowDelta missing) {
        if (failed.count() == 1) {
            step.logEvent(
                    Severity.WARNING,
                    "flows-not-held",
                    "the switch does not hold the flows that were sent; %d flows differ: %s",
                    missing.size(),
                    summarize(missing));
        }
        step.setDatapath(step.datapath().waiting(failed.intent()));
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

    /** A witness installs nothing, but its digests decide between two forwarders that build different tables. */
    static void buildTables(StepContext step) {
        ReconcileInputs inputs = SwitchIntents.inputs(step);
        if (step.log().caughtUp() && !step.datapath().reconciledInputs().equals(Optional.of(inputs))) {
            SwitchIntents.updateServedPools(step, scope(step, inputs));
            step.setDatapath(step.datapath().withReconciledInputs(Optional.of(inputs)));
        }
    }

    /** Returns the pools whose tables may have changed since the last inputs. */
    private static SortedSet<Integer> scope(StepContext step, ReconcileInputs inputs) {
        return step.datapath().reconciledInputs().flatMap(inputs::changedPools).orElseGet(() -> allPools(step));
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
    static void adoptRevisionWithoutChanges(StepContext step) {
        SwitchState before = step.datapath();
        ClusterState cluster = step.log().cluster();
        boolean worthComputing = before.revisions().examined() < cluster.revision()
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
    static SortedSet<Integer> allPools(StepContext step) {
        SortedSet<Integer> all =
                new TreeSet<>(step.log().cluster().model().pools().keySet());
        step.datapath().dump().installed().keySet().forEach(set -> all.add(SlotSets.poolOf(set)));
        all.addAll(step.datapath().built().keySet());
        all.addAll(step.datapath().serving().keySet());
        all.addAll(step.datapath().quarantine().unbuilt().keySet());
        return all;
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
