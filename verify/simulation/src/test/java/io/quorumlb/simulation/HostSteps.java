package io.quorumlb.simulation;

import static io.quorumlb.simulation.Parameter.HOST;
import static io.quorumlb.simulation.StepKind.Type.EVENT;
import static io.quorumlb.simulation.StepKind.Type.STATE;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** The faults of the members' hosts and servers. A server that has stopped or hangs keeps its TCP connections open. */
final class HostSteps {
    static final List<StepKind> ALL = List.of(
            STATE.of("server-stopped", step -> fail(step, _ -> MemberHosts.refused()), HOST)
                    .times(4),
            STATE.of("server-hung", step -> fail(step, MemberHosts::hung), HOST),
            STATE.of("server-silent", step -> fail(step, MemberHosts::timeout), HOST)
                    .times(2),
            STATE.of("server-slow", step -> fail(step, monitor -> slowResponse(step.dice, monitor)), HOST),
            STATE.of("server-flaps", HostSteps::flap, HOST, Parameter.of("millis", List.of(300, 1000, 3500))),
            STATE.of("servers-restart", HostSteps::restartAll),
            EVENT.of("expect-members", HostSteps::requireEligible, Parameter.of("count", List.of(1, 2, 3, 4)))
                    .times(0),
            EVENT.of("mac-change", HostSteps::changeMac, HOST).without(Trait.ROUTED),
            STATE.of(
                            "reports-weight",
                            step -> step.atEnd(step.world.weights.report(step.host(0), step.number(1))),
                            HOST,
                            Parameter.of("weight", List.of(0, 1, 5, ReportingHosts.UNREPORTED)))
                    .with(Trait.REPORTED_WEIGHTS)
                    .times(15));

    private HostSteps() {}

    /** Stops all packets between some nodes and some hosts. */
    static void silence(RunningStep step, Predicate<NodeId> nodes, IntPredicate hosts) {
        impair(
                step,
                (from, host, monitor) -> Optional.of(monitor)
                        .filter(_ -> nodes.test(from) && hosts.test(host))
                        .map(MemberHosts::timeout));
    }

    private static void fail(RunningStep step, Function<HealthMonitor, MemberHosts.Answer> response) {
        int failed = step.host(0);
        impair(
                step,
                (_, host, monitor) ->
                        Optional.of(monitor).filter(_ -> host == failed).map(response));
    }

    private static void impair(RunningStep step, MemberHosts.Impairment impairment) {
        step.world.hosts.add(impairment);
        step.atEnd(() -> step.world.hosts.remove(impairment));
    }

    /** Only its health check is slow, and times out half of the time. */
    private static MemberHosts.Answer slowResponse(SeededRandom dice, HealthMonitor monitor) {
        boolean inTime = dice.percent(50);
        return new MemberHosts.Answer(
                monitor.timeout().multipliedBy(inTime ? 9 : 10).dividedBy(10), inTime, MemberHosts.SLOW, true);
    }

    private static void flap(RunningStep step) {
        flap(step, host -> host == step.host(0), Duration.ofMillis(step.number(1)));
    }

    private static void restartAll(RunningStep step) {
        flap(step, _ -> true, Duration.ofSeconds(4));
    }

    private static void flap(RunningStep step, IntPredicate flapping, Duration period) {
        long start = step.world.now();
        impair(
                step,
                (_, host, _) -> Optional.of(MemberHosts.refused())
                        .filter(_ -> flapping.test(host) && (step.world.now() - start) / period.toNanos() % 2 == 0));
        step.every(period, step.world.faults::record);
    }

    private static void requireEligible(RunningStep step) {
        int pool = step.world.pool(SimTopology.POOL).id();
        int eligible =
                step.world.latest().generation(pool).orElseThrow().eligible().size();
        if (eligible < step.number(0)) {
            throw new InvariantViolation(
                    Invariant.BEST_NODE_SERVES, "only %d members are eligible".formatted(eligible));
        }
    }

    private static void changeMac(RunningStep step) {
        step.world.hosts.changeMac(step.host(0));
        step.world.timeline.mark(Condition.OfHost.MAC_CHANGED.of(step.host(0)));
    }
}
