package io.quorumlb.node.core.departure;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.departure.state.StopState;
import io.quorumlb.node.core.health.ServiceReadiness;
import io.quorumlb.node.core.leader.LeaderStepDown;
import io.quorumlb.node.core.path.FreshChecks;
import io.quorumlb.node.core.path.FreshResults;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Decides when a controller that was asked to stop may exit. The node requests to leave service, so the leader moves its
 * traffic and keeps the last node in service. The next controller process requests the return.
 */
public final class PlannedStop {
    /** The longest delay of a shutdown. */
    public static final Duration LIMIT = Duration.ofSeconds(20);

    private static final Duration PERIOD = Duration.ofMillis(100);

    private PlannedStop() {}

    public static void onRequested(StepContext step) {
        if (step.service().stop().isEmpty()) {
            long checkId = FreshChecks.id(step.settings().self(), step.now);
            if (!step.settings().isWitness() && FreshChecks.apply(step.log().cluster(), new TreeSet<>())) {
                FreshChecks.request(step, checkId, new TreeSet<>());
            }
            ServiceReadiness.recordStop(step, new StopState(step.now.plus(LIMIT), step.now, checkId, false));
            LeaderStepDown.allowTransferNow(step);
            step.logEvent(Severity.INFO, "stop-requested", "handing over traffic and leadership before the exit");
            step.markDirty();
        }
    }

    /** Returns true once the controller may exit. */
    public static boolean isFinished(NodeState state) {
        return state.service().stop().filter(StopState::finished).isPresent();
    }

    public static void tick(StepContext step) {
        step.service()
                .stop()
                .filter(stop -> !stop.finished() && step.now.reached(stop.nextCheck()))
                .ifPresent(stop -> check(step, stop));
    }

    private static void check(StepContext step, StopState stop) {
        NodeState state = step.state();
        NodeId self = step.settings().self();
        Optional<String> objection = Optional.empty();
        if (!step.service().wantsOut().equals(StopState.REASON)
                && state.cluster().nodes().maintenance(self).isEmpty()) {
            objection = new DepartureGuards(state, self, step.now).objection(DepartureGuards.Kind.STOP);
            if (objection.isEmpty() && step.log().caughtUp() && !awaitsPathChecks(step, stop)) {
                ServiceReadiness.leaveForStop(step);
            }
        }
        var duties = new NodeDuties(state, self, step.now);
        Departure departure = duties.progress();
        boolean last = step.settings().forwarders().stream().noneMatch(duties::isSuccessor)
                && duties.leadership().isEmpty();
        // No leader can move traffic below the floor either.
        boolean frozen = step.log().frozen(step.now)
                || (step.log().isCurrent() && !state.cluster().meetsFloor());
        boolean finished = departure.isOver() || last || frozen || step.now.reached(stop.deadline());
        ServiceReadiness.recordStop(
                step, new StopState(stop.deadline(), step.now.plus(PERIOD), stop.checkId(), finished));
        if (finished) {
            String reason = last ? "no other node can take its traffic" : objection.orElse(departure.detail());
            logEnd(
                    step,
                    Optional.of(frozen ? "the cluster has no quorum" : reason)
                            .filter(_ -> departure.phase() != Departure.Phase.DONE));
        }
    }

    /** A stop happens anyway, so it waits only while its request lasts. The ranking has confirmed a ban by then. */
    private static boolean awaitsPathChecks(StepContext step, StopState stop) {
        if (!step.paths().fresh().requests().containsKey(stop.checkId())) {
            return false;
        }
        var results = new FreshResults(step.state(), stop.checkId(), new TreeSet<>(), step.now);
        return !results.isSettled()
                || results.objectionToDeparture(step.settings().self()).isPresent();
    }

    private static void logEnd(StepContext step, Optional<String> problem) {
        problem.ifPresentOrElse(
                reason -> step.logEvent(
                        Severity.WARNING,
                        "stop-incomplete",
                        "exiting before the departure is complete; the switch keeps its flows reason=\"%s\"",
                        reason),
                () -> step.logEvent(Severity.INFO, "stop-complete", "the departure is complete; exiting"));
    }
}
