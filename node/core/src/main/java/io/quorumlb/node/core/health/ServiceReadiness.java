package io.quorumlb.node.core.health;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reports this node's {@link LocalFaults}, and asks to leave service while a confirmed one {@linkplain
 * NodeFault.Kind#leavesService requires that}, or while it reaches no pool at all. The leader grants that, so that the nodes
 * never all leave, and the node acts on the committed result.
 */
public final class ServiceReadiness {
    private static final Duration PERIOD = Duration.ofMillis(200);
    /** A check may scan all members, so large clusters run it less often. The period stays far below the grace period. */
    private static final Duration PERIOD_PER_THOUSAND_MEMBERS = Duration.ofMillis(100);

    private ServiceReadiness() {}

    /** Records the progress of a planned stop. */
    public static void recordStop(StepContext step, StopState stop) {
        step.setService(step.service().withStop(Optional.of(stop)));
    }

    /** Records that the controller is about to restart, which its report then shows. */
    public static void recordRestart(StepContext step) {
        step.setService(step.service().withRestartAnnouncedAt(Optional.of(step.now)));
        step.markDirty();
    }

    /** Requests to leave service because the controller is stopping. */
    public static void leaveForStop(StepContext step) {
        step.setService(step.service().leaving(StopState.REASON));
        step.markDirty();
    }

    public static void tick(StepContext step) {
        boolean timing =
                !step.service().faults().isEmpty() || !step.service().wantsOut().isEmpty();
        // Without a running timer, a check that is skipped here follows with the next heartbeat.
        if (timing
                ? !step.now.reached(step.service().nextCheck())
                : !step.needsChecks()
                        || step.service().nextCheck().since(step.now).isPositive()) {
            return;
        }
        int thousands = step.log().cluster().model().members().size() / 1000;
        step.setService(step.service()
                .withNextCheck(step.now.plus(PERIOD).plus(PERIOD_PER_THOUSAND_MEMBERS.multipliedBy(thousands))));
        BlindObservers.check(step);
        if (!step.log().caughtUp() || step.service().stop().isPresent()) {
            return;
        }
        if (step.settings().isWitness()) {
            WitnessCoverage.check(step);
        } else {
            check(step);
        }
    }

    private static void check(StepContext step) {
        boolean in = step.log().cluster().inService(step.settings().self());
        if (in && step.service().returning()) {
            step.setService(step.service().returned(false));
        }
        if (!in && step.service().wantsOut().isEmpty() && !step.service().returning()) {
            // The previous process of this node left service. Only a fault needs new probe results.
            String reason = step.log()
                    .cluster()
                    .outOfService()
                    .getOrDefault(step.settings().self(), "");
            step.setService(
                    reason.equals(StopState.REASON)
                            ? step.service().returned(true)
                            : step.service().leaving(reason));
            step.markDirty();
        }
        List<NodeFault> before = step.service().reportedFaults();
        LocalFaults.check(step);
        List<NodeFault> faults = step.service().reportedFaults();
        step.markDirtyIf(!faults.equals(before));
        logPoolFaults(step, before, faults);
        Optional<NodeFault> confirmed =
                causeToLeave(step, faults.stream().filter(NodeFault::confirmed).toList());
        if (step.service().wantsOut().isEmpty()) {
            confirmed.ifPresent(fault -> requestLeave(step, fault.reason()));
        }
        // The hold-down keeps traffic away, and leaves the node ready to replace a failed one.
        boolean recovered = in
                ? confirmed.isEmpty()
                : causeToLeave(step, step.service().presentFaults()).isEmpty() && LocalFaults.reachesAnyMember(step);
        if (recovered && !step.service().wantsOut().isEmpty()) {
            step.logEvent(
                    Severity.INFO,
                    "service-wish",
                    "requesting return to service: local checks match the committed state");
            step.setService(step.service().returned(!in));
            step.markDirty();
        }
    }

    private static void requestLeave(StepContext step, String reason) {
        step.logEvent(Severity.WARNING, "service-wish", "requesting to leave service reason=\"%s\"", reason);
        step.setService(step.service().leaving(reason));
        step.markDirty();
    }

    /** Returns the fault for which the node should be out of service; empty if it can serve some pool. */
    private static Optional<NodeFault> causeToLeave(StepContext step, List<NodeFault> faults) {
        Optional<NodeFault> cause =
                faults.stream().filter(fault -> fault.kind().leavesService()).findFirst();
        if (cause.isPresent() || faults.isEmpty()) {
            return cause;
        }
        SortedMap<Integer, NodeFault> lostPools = new TreeMap<>();
        faults.stream()
                .filter(fault ->
                        fault.kind().scope() == Scope.POOL && fault.kind().fitness() == Fitness.BLOCKED)
                .forEach(fault -> lostPools.put(fault.kind().id(), fault));
        ClusterState cluster = step.log().cluster();
        boolean lostAll = cluster.model().listeners().values().stream()
                .map(cluster::servingPool)
                .allMatch(pool -> lostPools.containsKey(pool) || !hasEligibleMembers(cluster, pool));
        return lostAll ? lostPools.values().stream().findFirst() : Optional.empty();
    }

    private static boolean hasEligibleMembers(ClusterState cluster, int pool) {
        return cluster.generation(pool)
                .filter(last -> !last.eligible().isEmpty())
                .isPresent();
    }

    private static void logPoolFaults(StepContext step, List<NodeFault> before, List<NodeFault> faults) {
        SortedSet<NodeFault.Kind> known = new TreeSet<>();
        before.stream().filter(NodeFault::confirmed).forEach(fault -> known.add(fault.kind()));
        faults.stream()
                .filter(fault -> fault.confirmed() && !fault.kind().leavesService() && !known.contains(fault.kind()))
                .map(NodeFault::reason)
                .distinct()
                .forEach(reason -> step.logEvent(
                        Severity.WARNING,
                        "pool-fault",
                        "a pool's VIPs go to a better node, if any reason=\"%s\"",
                        reason));
    }
}
