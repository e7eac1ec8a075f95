package io.quorumlb.node.core.install;

import io.quorumlb.node.core.forwarding.SwitchIntents;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.dataplane.SwitchComparison;
import io.quorumlb.node.core.state.dataplane.SwitchState;
import io.quorumlb.node.core.state.dataplane.SwitchState.Phase;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowMap;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.ReadBack;
import io.quorumlb.ovs.pipeline.RetainedFlows;
import io.quorumlb.ovs.pipeline.SlotFunctions;
import io.quorumlb.ovs.pipeline.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Brings the switch to what is committed and proves it: read back, compare, change only the difference, read back.
 *
 * <p>Nothing is changed before the node has caught up with the log and read its network: until then the switch goes on
 * with what an earlier life of the controller left there.
 */
public final class TableInstallation {
    private static final Duration AUDIT_PERIOD = Duration.ofSeconds(2);
    /** An audit of a large switch takes its time: then at most a sixth of it is spent on audits. */
    private static final int AUDIT_PAUSE = 5;

    private static final Duration AUDIT_PERIOD_MAX = Duration.ofSeconds(30);
    /** A switch that restarts is back within a few tenths of a second, and asking a socket that is not there costs nothing. */
    private static final Duration RETRY = Duration.ofMillis(50);
    /** Less than the audit period, more than a change takes: a change that does not hold is tried again by the audit. */
    private static final Duration CHANGE_RETRY = Duration.ofSeconds(1);

    /** A switch that has just come back may not have made its ports yet. */
    private static final Duration BACK_PERIOD = Duration.ofMillis(100);

    /**
     * Pools that are compared, changed and read back at once; of more the others follow. All are read together only if
     * anything may differ.
     */
    private static final int POOLS_MAX = 32;

    private static final int SHOWN_MAX = 3;

    private TableInstallation() {}

    public static void read(StepContext step, SwitchSnapshot snapshot, long flowModsSent) {
        if (step.datapath.phase() == Phase.READING_IN_DOUBT) {
            ask(step);
            return;
        }
        if (step.datapath.snapshot().isEmpty()) {
            step.say(
                    Severity.INFO,
                    "switch-read",
                    "switch read own_flows=%d foreign_flows=%d ports=%s",
                    snapshot.own().size(),
                    snapshot.foreign().size(),
                    snapshot.ports().keySet());
        }
        noticeForeign(step, snapshot);
        SwitchOutages.read(step, snapshot);
        Optional<SortedSet<Integer>> changed =
                step.datapath.snapshot().flatMap(before -> ReadBack.changed(before, snapshot));
        boolean compared = everythingServed(step)
                && step.datapath.proven().isPresent()
                && step.datapath.proven().equals(step.datapath.compared());
        // Almost every audit finds what it found before: then what was computed from it stands.
        if (compared && changed.filter(SortedSet::isEmpty).isPresent()) {
            step.datapath = step.datapath.readTheSame(snapshot, step.now, flowModsSent);
        } else if (changed.isPresent()
                && step.datapath.comparison().basis().isPresent()
                && step.datapath
                        .reading()
                        .installed()
                        .keySet()
                        .equals(InstalledDigests.definitions(step).keySet())) {
            SortedSet<Integer> pools = changed.get();
            step.datapath = step.datapath.readSuspecting(
                    snapshot, InstalledDigests.changed(step, snapshot, pools), pools, step.now, flowModsSent);
        } else {
            step.datapath = step.datapath.read(snapshot, InstalledDigests.of(step, snapshot), step.now, flowModsSent);
        }
    }

    /** What the change was about was read. All else is what it was: others' changes are told, and the audit reads on. */
    public static void readPools(StepContext step, SortedSet<Integer> pools, SwitchSnapshot part, long flowModsSent) {
        Optional<SwitchSnapshot> before = step.datapath.snapshot();
        boolean change = step.datapath.comparison().attempt().isPresent();
        if (!change && before.isPresent() && SwitchAudit.read(step, before.get(), pools, part, flowModsSent)) {
            return;
        }
        if (before.isEmpty() || !change) {
            // What was known of the rest is void meanwhile.
            ask(step);
            return;
        }
        SwitchSnapshot snapshot = ReadBack.updated(before.get(), pools, part);
        step.datapath =
                step.datapath.readPools(snapshot, InstalledDigests.of(step, part.ownFlows(), pools), flowModsSent);
    }

    private static void noticeForeign(StepContext step, SwitchSnapshot snapshot) {
        int before = step.datapath.snapshot().map(old -> old.foreign().size()).orElse(0);
        if (snapshot.foreign().size() != before) {
            step.say(
                    Severity.WARNING,
                    "foreign-flows",
                    "flows of others in the switch from=%d to=%d%s",
                    before,
                    snapshot.foreign().size(),
                    snapshot.foreign().stream()
                            .findFirst()
                            .map(flow -> " first=\"" + flow.flow() + "\"")
                            .orElse(""));
            step.news = true;
        }
    }

    public static void changed(StepContext step) {
        // What was sent is not what is there: only the read-back tells.
        step.datapath
                .comparison()
                .attempt()
                .flatMap(SwitchComparison.Attempt::pools)
                .filter(pools -> pools.size() <= POOLS_MAX)
                .ifPresentOrElse(pools -> askPools(step, pools), () -> ask(step));
    }

    /** Only what the switch holds decides: nothing that was read of it is forgotten unless it cannot be read any more. */
    public static void unconfirmed(StepContext step, String reason) {
        boolean again = step.datapath
                .comparison()
                .attempt()
                .filter(attempt -> attempt.count() > 1)
                .isPresent();
        if (!again) {
            step.say(
                    Severity.WARNING, "change-unconfirmed", "change of the switch not confirmed reason=\"%s\"", reason);
        }
        // All of it: the connection may be another one by now.
        ask(step);
    }

    /** After a pause: what was proven before it is proven again from what the switch holds now. */
    public static void readAnew(StepContext step) {
        step.datapath = step.datapath.unproven();
        if (step.datapath.phase() != Phase.IDLE) {
            // What is under way may be from before the pause.
            step.datapath = step.datapath.readAgain(step.now);
        } else if (step.datapath.snapshot().isPresent()) {
            ask(step);
        }
    }

    public static void failed(StepContext step, String reason) {
        if (!reason.equals(step.datapath.reading().failure())) {
            step.say(Severity.WARNING, "switch-failed", "switch cannot be used reason=\"%s\"", reason);
            step.news = true;
        }
        if (step.datapath.phase() != Phase.CHANGING) {
            SwitchOutages.gone(step);
        }
        step.datapath = step.datapath.failed(reason, step.now.plus(RETRY));
    }

    /** Processing a flow dump threw an exception. Nothing counts as verified until a later dump was processed. */
    public static void discarded(StepContext step) {
        step.datapath = step.datapath.snapshot().isEmpty()
                ? step.datapath.failed("an internal error keeps its flows from being read", step.now.plus(CHANGE_RETRY))
                : step.datapath.unproven().withPhase(Phase.IDLE).readAgain(step.now.plus(CHANGE_RETRY));
    }

    /** The connection ended. A call that is under way fails by itself, has found the switch again, or had its answer just before. */
    public static void lost(StepContext step, String reason) {
        if (step.datapath.phase() == Phase.IDLE) {
            failed(step, reason);
        } else {
            SwitchOutages.gone(step);
            step.datapath = step.datapath.forgotten();
            if (step.datapath.phase() == Phase.READING) {
                step.datapath = step.datapath.withPhase(Phase.READING_IN_DOUBT);
            }
        }
    }

    /** Makes everything that is known of the switch void; it is read anew. */
    static void forget(StepContext step) {
        step.datapath = step.datapath.forgotten().readAgain(step.now);
    }

    public static void due(StepContext step) {
        if (step.datapath.phase() != Phase.IDLE) {
            return;
        }
        if (step.datapath.snapshot().isEmpty()) {
            if (step.now.reached(step.datapath.reading().at())) {
                ask(step);
            }
            return;
        }
        FlowRepair.due(step);
        SwitchSnapshot snapshot = step.datapath.snapshot().get();
        if (step.log.caughtUp()) {
            if (!step.fingerprint.accepted()) {
                HashFingerprint.prepare(step, snapshot);
            } else {
                work(step, snapshot);
            }
        }
        if (step.datapath.phase() == Phase.IDLE) {
            boolean audit = auditDue(step);
            if (step.datapath.readAgainAt().filter(step.now::reached).isPresent()
                    || (audit && !SwitchAudit.serves(step, snapshot))) {
                ask(step);
            } else if (SwitchAudit.serves(step, snapshot)) {
                SwitchAudit.due(step, snapshot, audit);
            }
        }
    }

    /** Brings the switch to what it should hold. Nearly every step finds that nothing has changed that decides this. */
    private static void work(StepContext step, SwitchSnapshot snapshot) {
        var inputs = new SwitchState.Worked(
                step.log.cluster(),
                step.neighbours.edition(),
                step.network.view(),
                step.datapath.reading().edition());
        if (step.datapath.compared().isPresent() && step.datapath.worked().equals(Optional.of(inputs))) {
            return;
        }
        SortedSet<Integer> scope =
                step.datapath.worked().flatMap(inputs::otherPools).orElseGet(() -> all(step));
        if (!scope.isEmpty()) {
            SwitchIntents.serve(step, scope);
        }
        SwitchIntents.intent(step, snapshot)
                .ifPresent(
                        intent -> Quarantining.install(step, snapshot, intent, rest -> compare(step, snapshot, rest)));
        step.datapath = step.datapath.withWorked(Optional.of(inputs));
    }

    /** Returns the pools that are configured, and those that are served still. */
    private static SortedSet<Integer> all(StepContext step) {
        SortedSet<Integer> all =
                new TreeSet<>(step.log.cluster().model().pools().keySet());
        all.addAll(step.datapath.built().keySet());
        all.addAll(step.datapath.serving().keySet());
        all.addAll(step.datapath.quarantine().unbuilt().keySet());
        return all;
    }

    private static boolean auditDue(StepContext step) {
        Duration period = step.datapath.outage().isFresh(step.now)
                ? BACK_PERIOD
                : auditPeriod(step.datapath.reading().took());
        return step.now.reached(step.datapath.reading().at().plus(period));
    }

    /** The flow monitor tells of others' changes at once; the audit is the net below it, and may be wide when it is heavy. */
    private static Duration auditPeriod(Duration took) {
        Duration pause = took.multipliedBy(AUDIT_PAUSE);
        Duration bounded = pause.compareTo(AUDIT_PERIOD_MAX) < 0 ? pause : AUDIT_PERIOD_MAX;
        return bounded.compareTo(AUDIT_PERIOD) > 0 ? bounded : AUDIT_PERIOD;
    }

    private static void ask(StepContext step) {
        step.datapath = step.datapath.asked(step.now);
        step.want(new NodeEffect.ReadSwitch());
    }

    private static void askPools(StepContext step, SortedSet<Integer> pools) {
        step.datapath = step.datapath.withPhase(Phase.READING);
        step.want(new NodeEffect.ReadPools(pools));
    }

    private static void compare(StepContext step, SwitchSnapshot snapshot, SwitchIntent intent) {
        if (step.datapath.compared().equals(Optional.of(intent))) {
            return;
        }
        if (!step.datapath
                .reading()
                .installed()
                .keySet()
                .equals(InstalledDigests.definitions(step).keySet())) {
            step.datapath = step.datapath.withInstalled(InstalledDigests.of(step, snapshot));
        }
        Optional<SortedSet<Integer>> scope = everythingServed(step)
                ? step.datapath.comparison().basis().flatMap(basis -> basis.scope(intent))
                : Optional.empty();
        Optional<SortedSet<Integer>> part = scope.filter(pools -> pools.size() > POOLS_MAX)
                .flatMap(pools -> step.datapath.comparison().basis().map(basis -> basis.next(pools, POOLS_MAX)));
        Optional<SortedSet<Integer>> now = part.or(() -> scope);
        FlowMap<Flow> held = now.map(pools -> ReadBack.flowsOf(snapshot, pools)).orElseGet(snapshot::ownFlows);
        RetainedFlows retained = step.datapath.quarantine().retained();
        List<Flow> desired = now.map(pools -> Pipeline.flows(intent, pools))
                .orElseGet(() -> retained.merge(Pipeline.flows(intent), snapshot.flows()));
        SortedMap<Integer, Group> groups = retained.mergeGroups(SlotFunctions.groups(intent), snapshot.groups());
        FlowDelta delta = FlowDelta.between(held, desired).withGroups(of(part, snapshot.groups()), of(part, groups));
        if (delta.isEmpty() && part.isPresent()) {
            step.datapath = step.datapath.withInstalled(InstalledDigests.of(step, held, part.get()));
            SortedSet<Integer> left = new TreeSet<>(scope.get());
            left.removeAll(part.get());
            step.datapath = step.datapath.equal(intent, part.get(), left);
            step.news = true;
            return;
        }
        if (delta.isEmpty()) {
            if (!step.datapath.proven().equals(Optional.of(intent))) {
                // It may have been read when the tables were others.
                step.datapath = step.datapath.withInstalled(scope.map(pools -> InstalledDigests.of(step, held, pools))
                        .orElseGet(() -> InstalledDigests.of(step, snapshot)));
                step.news = true;
            }
            step.datapath = step.datapath.equal(intent);
            SwitchOutages.over(step);
            return;
        }
        Optional<SwitchComparison.Attempt> attempt = step.datapath
                .comparison()
                .attempt()
                .filter(last -> last.intent().equals(intent));
        if (attempt.filter(last -> !step.now.reached(last.retryAt())).isPresent()) {
            if (attempt.get().count() == 1) {
                step.say(
                        Severity.WARNING,
                        "flows-not-held",
                        "switch does not hold what it was sent: %d flows differ: %s",
                        delta.size(),
                        shown(delta));
            }
            step.datapath = step.datapath.waiting(intent);
            return;
        }
        if (FlowRepair.putRight(step, snapshot, intent, delta)) {
            var next = new SwitchComparison.Attempt(
                    intent,
                    attempt.map(SwitchComparison.Attempt::count).orElse(0) + 1,
                    step.now.plus(CHANGE_RETRY),
                    ReadBack.pools(delta, snapshot.own()));
            step.datapath = step.datapath.changing(next, scope);
            step.want(new NodeEffect.ChangeSwitch(delta));
        }
        step.news = true;
    }

    /** Returns true if the intent alone decides which flows the switch should hold. */
    private static boolean everythingServed(StepContext step) {
        return step.datapath.quarantine().retained().isEmpty();
    }

    /** Returns the groups of some pools, or all. */
    private static SortedMap<Integer, Group> of(Optional<SortedSet<Integer>> pools, SortedMap<Integer, Group> groups) {
        SortedMap<Integer, Group> those = new TreeMap<>(groups);
        pools.ifPresent(some -> those.keySet().removeIf(group -> !some.contains(SlotFunctions.poolOf(group))));
        return those;
    }

    private static String shown(FlowDelta delta) {
        List<String> changes = new ArrayList<>();
        delta.putGroups().forEach(group -> changes.add("restores " + group));
        delta.deleteGroups().forEach(group -> changes.add("removes group " + Integer.toUnsignedString(group)));
        delta.delete().forEach(key -> changes.add("removes " + key));
        delta.add().forEach(flow -> changes.add("restores " + flow));
        String first = String.join("; ", changes.subList(0, Math.min(SHOWN_MAX, changes.size())));
        return changes.size() > SHOWN_MAX ? first + "; ..." : first;
    }
}
