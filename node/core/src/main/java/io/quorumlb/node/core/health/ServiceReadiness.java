package io.quorumlb.node.core.health;

import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.health.state.StopState;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reports this node's {@link LocalFaults}, and asks to leave service while one is confirmed. The leader grants that, so that
 * the nodes never all leave, and the node acts on the committed result.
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
            // The previous process of this node left service. Only a fault needs a recovery period.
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
        step.setService(step.service().withFaults(LocalFaults.check(step)));
        List<NodeFault> faults = step.service().reportedFaults();
        step.markDirtyIf(!faults.equals(before));
        Optional<NodeFault> confirmed =
                faults.stream().filter(NodeFault::confirmed).findFirst();
        if (step.service().wantsOut().isEmpty()) {
            confirmed.ifPresent(fault -> requestLeave(step, fault.reason()));
        }
        boolean recovering = !step.service().wantsOut().isEmpty()
                && step.service().faults().values().stream()
                        .allMatch(timer -> timer.since().isEmpty())
                && LocalFaults.seesAllEligibleUp(step);
        Optional<MonotonicTime> good =
                recovering ? step.service().healthySince().or(() -> Optional.of(step.now)) : Optional.empty();
        step.setService(step.service().withHealthySince(good));
        // A node that has stayed in service needs no recovery period.
        boolean recovered = in
                ? confirmed.isEmpty()
                : good.filter(since -> step.now.reached(since.plus(recoveryPeriod(step))))
                        .isPresent();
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

    /** Returns the time for which a node must be healthy before it returns: the longest rise period of any pool. */
    private static Duration recoveryPeriod(StepContext step) {
        return step.log().cluster().model().pools().values().stream()
                .map(Pool::monitor)
                .map(monitor -> monitor.interval().multipliedBy(monitor.rise()))
                .max(Duration::compareTo)
                .orElse(PERIOD);
    }
}
