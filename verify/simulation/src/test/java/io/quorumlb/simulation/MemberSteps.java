package io.quorumlb.simulation;

import static io.quorumlb.simulation.Parameter.HOST;
import static io.quorumlb.simulation.Parameter.POOL;
import static io.quorumlb.simulation.StepKind.Type.CHANGE;
import static io.quorumlb.simulation.StepKind.Type.EVENT;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.pool.Health;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** The operators' writes to members. */
final class MemberSteps {
    private static final Parameter WEIGHT = Parameter.of("weight", List.of(0, 2, 5));
    private static final Parameter MILLIS =
            Parameter.of("millis", List.of(1_000, 3_000, Operators.TIMED_MAX.toMillis()));

    static final List<StepKind> ALL = Stream.of(
                    CHANGE.of(
                                    "drain",
                                    step -> step.write(
                                            admin(step, AdminState.DRAINED), admin(step, AdminState.ENABLED)),
                                    POOL,
                                    HOST)
                            .times(6),
                    CHANGE.of(
                            "drain-all",
                            step -> step.write(setAll(step, AdminState.DRAINED), setAll(step, AdminState.ENABLED)),
                            POOL),
                    CHANGE.of("add", step -> step.write(create(step, 1), delete(step)), POOL, HOST)
                            .times(2),
                    CHANGE.of("delete", step -> step.write(delete(step), create(step, 1)), POOL, HOST)
                            .times(5),
                    CHANGE.of(
                                    "weight",
                                    step -> step.write(weight(step, step.number(2)), weight(step, 1)),
                                    POOL,
                                    HOST,
                                    WEIGHT)
                            .times(3),
                    CHANGE.of("ceiling-zero", step -> step.write(ceiling(step, 0), ceiling(step, 1)), POOL, HOST),
                    CHANGE.of(
                                    "hold",
                                    MemberSteps::hold,
                                    POOL,
                                    HOST,
                                    Parameter.of("health", List.of(Health.UP, Health.DOWN)),
                                    MILLIS)
                            .times(2),
                    write(
                            "drain-and-delete",
                            step -> new Command.DrainMember(
                                    step.word(0), step.word(1), OptionalLong.of(step.number(2))),
                            POOL,
                            HOST,
                            MILLIS),
                    write(
                            "ramp",
                            step -> new Command.RampMember(step.word(0), step.word(1), step.number(2), 4),
                            POOL,
                            HOST,
                            MILLIS),
                    write(
                            "ramp-weight",
                            MemberSteps::rampWeight,
                            POOL,
                            HOST,
                            Parameter.of("steps", List.of(2, 4, 8, 80))),
                    write("replace", MemberSteps::replace, POOL, HOST, HOST).times(2),
                    write(
                                    "limit",
                                    step -> new Command.UpdateMember(
                                            step.word(0),
                                            step.word(1),
                                            MemberFields.MAX_CONNECTIONS.to(step.number(2))),
                                    POOL,
                                    HOST,
                                    ConfigurationSteps.CONNECTIONS)
                            .with(Trait.LEAST_CONNECTIONS)
                            .times(4),
                    write("promote", MemberSteps::promote, HOST)
                            .with(Trait.SINGLE_PRIMARY)
                            .times(15))
            .map(kind -> kind.without(Trait.DNS_MEMBERS))
            .toList();

    private MemberSteps() {}

    private static StepKind write(String name, Function<RunningStep, Command> command, Parameter... parameters) {
        return EVENT.of(name, step -> step.write(command.apply(step)), parameters);
    }

    private static Command admin(RunningStep step, AdminState admin) {
        return Command.setMemberAdmin(step.word(0), step.word(1), admin);
    }

    private static Command setAll(RunningStep step, AdminState admin) {
        return setAll(step.world, step.word(0), admin);
    }

    static Command setAll(World world, String pool, AdminState admin) {
        return new Command.Batch(
                world.latest().model().presentMembersOf(world.pool(pool).id()).stream()
                        .<Command.Edit>map(member -> Command.setMemberAdmin(pool, member.name(), admin))
                        .toList());
    }

    private static Command.Edit create(RunningStep step, int argument) {
        return step.world.topology.createMember(step.word(0), step.host(argument), 1);
    }

    private static Command delete(RunningStep step) {
        return new Command.DeleteMember(step.word(0), step.word(1));
    }

    private static Command weight(RunningStep step, int weight) {
        return Command.setMemberWeight(step.word(0), step.word(1), weight);
    }

    private static Command ceiling(RunningStep step, int ceiling) {
        return Command.setMemberCeiling(step.word(0), step.word(1), ceiling);
    }

    private static void hold(RunningStep step) {
        step.write(
                new Command.HoldMember(
                        step.word(0), step.word(1), step.constant(2, Health.class), step.number(3), "a deploy"),
                new Command.ReleaseMember(step.word(0), step.word(1)));
    }

    /** The longest ramp has more steps than a pool's history has generations. */
    private static Command rampWeight(RunningStep step) {
        int steps = step.number(2);
        return new Command.RampWeight(step.word(0), step.word(1), steps + 1, Math.max(2_000, steps * 250L), steps);
    }

    private static Command replace(RunningStep step) {
        return new Command.Batch(List.of(
                new Command.DeleteMember(step.word(0), step.word(1), Command.DeleteMember.Departure.WHEN_REPLACED),
                create(step, 2)));
    }

    private static Command promote(RunningStep step) {
        return new Command.PromoteMember(
                SimTopology.POOL,
                step.word(0),
                step.world
                        .latest()
                        .generationNumber(step.world.pool(SimTopology.POOL).id()));
    }
}
