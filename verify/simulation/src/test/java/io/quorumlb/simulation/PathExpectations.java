package io.quorumlb.simulation;

import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import java.time.Duration;
import java.util.List;

/** The expectations that written plans have of the cluster under the {@link PathSteps}. */
final class PathExpectations {
    static final Duration PERIOD = Duration.ofMillis(250);

    static final List<StepKind> ALL = List.of(
            StepKind.Type.STATE
                    .of("expect-no-move", PathExpectations::forbidMoves)
                    .times(0),
            StepKind.Type.EVENT
                    .of("expect-at-risk", PathExpectations::requireRisk, Parameter.FORWARDER)
                    .times(0),
            StepKind.Type.EVENT
                    .of("expect-not-serving", PathExpectations::requireWarning)
                    .times(0));

    private PathExpectations() {}

    private static void forbidMoves(RunningStep step) {
        String before = placement(step.world);
        step.every(PERIOD, () -> {
            if (!placement(step.world).equals(before)) {
                throw new InvariantViolation(
                        Invariant.NO_FALSE_ALARMS, "%s becomes %s".formatted(before, placement(step.world)));
            }
        });
    }

    private static String placement(World world) {
        return "VIP at %s, moved gateways %s, out of service %s"
                .formatted(
                        new SimRoutes(world).towards(world.topology.vip()),
                        world.latest().movedGateways(),
                        world.latest().outOfService().keySet());
    }

    private static void requireRisk(RunningStep step) {
        for (SimNode node : step.world.nodes()) {
            Redundancy answer = RedundancyCheck.of(node.state(), node.now());
            if (node.acting()
                    && answer.risks().stream().noneMatch(risk -> risk.node().equals(step.node().id))) {
                throw new InvariantViolation(
                        Invariant.PATH_FAULTS_ARE_REPORTED,
                        "%s sees no risk in the loss of %s: %s".formatted(node.id, step.node().id, answer));
            }
        }
    }

    private static void requireWarning(RunningStep step) {
        for (SimNode node : step.world.nodes()) {
            for (ServiceHealth service : ServiceHealthEvaluator.of(node.state(), node.now())) {
                step.world.note(
                        node, () -> "REPORTS %s %s %s".formatted(service.state(), service.reasons(), service.notes()));
                if (node.acting() && service.state() == ServiceHealth.State.SERVING) {
                    throw new InvariantViolation(
                            Invariant.PATH_FAULTS_ARE_REPORTED,
                            "%s reports listener %s as serving, with the notes %s"
                                    .formatted(node.id, service.listener().name(), service.notes()));
                }
            }
        }
    }
}
