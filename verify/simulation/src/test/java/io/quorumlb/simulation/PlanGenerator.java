package io.quorumlb.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Draws a plan from a seed. Each plan has only some kinds of steps, and aims half of them at one node and one host,
 * because steps that meet often find more than a little of everything does.
 */
final class PlanGenerator {
    private static final int FIRST_STEP_MILLIS = 1_500;
    private static final int KINDS_PER_GROUP_MAX = 4;
    private static final int DISTURBED_OPERATIONS = 3;
    private static final int RATE_LIMITED_PERCENT = 15;

    private final SeededRandom dice;
    private final WorldSettings world;
    private final List<String> favourites;
    private final int lastingPercent;

    private PlanGenerator(WorldSettings world) {
        this.world = world;
        dice = new SeededRandom(world.seed()).fork("steps");
        favourites = List.of(
                dice.percent(60) ? Parameter.OWNER : "n" + (1 + dice.below(world.voters())),
                SimTopology.hostName(1 + dice.below(world.members())),
                SimTopology.POOL);
        lastingPercent = dice.pick(List.of(0, 0, 10, 30));
    }

    static RunPlan draw(long seed, Profile profile, int nodes) {
        var world = WorldSettings.of(seed, nodes, drawTraits(seed, profile, nodes));
        return new RunPlan(world, new PlanGenerator(world).drawSteps(profile));
    }

    private static Set<Trait> drawTraits(long seed, Profile profile, int nodes) {
        Set<Trait> traits = new TreeSet<>(profile.traits());
        for (Trait trait : Trait.values()) {
            // A routed segment has only two modes.
            int percent = trait == Trait.TUNNEL && traits.contains(Trait.ROUTED) ? 45 : trait.percent;
            boolean drawn = new SeededRandom(seed).fork(trait.name()).percent(percent)
                    && !profile.excludedTraits().contains(trait)
                    && (trait != Trait.WITNESS || nodes <= WorldSettings.VOTERS_MAX);
            if (drawn && traits.add(trait) && !Trait.areCompatible(traits)) {
                traits.remove(trait);
            }
        }
        return traits;
    }

    private List<PlanStep> drawSteps(Profile profile) {
        long period = dice.between(5_000, dice.percent(90) ? 16_000 : 45_000);
        List<StepKind> kinds = new ArrayList<>(StepKind.all().stream()
                .filter(kind ->
                        profile.steps().contains(kind.name()) && kind.exists().test(world))
                .toList());
        // Each fault of a node excuses something, so some plans have none, or only those inside an operation.
        boolean crowded = dice.percent(50);
        List<List<StepKind>> groups =
                crowded ? StepKind.groups() : List.of(HostSteps.ALL, MemberSteps.ALL, ConfigurationSteps.ALL);
        do {
            groups.stream().filter(_ -> dice.percent(65)).forEach(group -> kinds.addAll(drawKinds(group)));
        } while (kinds.isEmpty());
        List<StepKind> unplaced = new ArrayList<>();
        // Many overlapping faults leave no node, and thus nothing to require.
        kinds.forEach(kind ->
                unplaced.addAll(Collections.nCopies(1 + dice.below(kind.type().isNodeFault() ? 2 : 3), kind)));
        List<PlanStep> steps = new ArrayList<>();
        while (!unplaced.isEmpty()) {
            StepKind kind = unplaced.remove(dice.below(unplaced.size()));
            steps.add(drawStep(kind, steps, period));
        }
        boolean onNodes = dice.percent(60);
        for (int count = 0; !crowded && count < DISTURBED_OPERATIONS; count++) {
            steps.addAll(
                    onNodes && count > 0
                            ? drawDisturbed(ClusterSteps.ALL, NodeSteps.ALL, period)
                            : drawDisturbed(MemberSteps.ALL, HostSteps.ALL, period));
        }
        // Its group is only in crowded plans, whose faults of nodes excuse most failed handshakes.
        if (PathSteps.SERVER_LIMITED.exists().test(world) && dice.percent(RATE_LIMITED_PERCENT)) {
            steps.add(drawStep(PathSteps.SERVER_LIMITED, steps, period));
        }
        return steps;
    }

    private PlanStep drawStep(StepKind kind, List<PlanStep> earlier, long period) {
        return new PlanStep(
                drawTime(earlier, period),
                kind,
                kind.parameters().stream().map(this::drawArgument).toList(),
                drawLength(kind.type()));
    }

    /** Draws an operation that spans a whole fault of its member, or of the node that has the traffic meanwhile. */
    private List<PlanStep> drawDisturbed(List<StepKind> operations, List<StepKind> faults, long period) {
        List<StepKind> lasting = weighted(operations).stream()
                .filter(kind -> kind.type() != StepKind.Type.EVENT)
                .toList();
        if (lasting.isEmpty()) {
            return List.of();
        }
        StepKind operation = dice.pick(lasting);
        StepKind fault = dice.pick(weighted(faults));
        List<String> targets = List.of(Parameter.OWNER, SimTopology.hostName(1 + dice.below(world.members())));
        Duration start = Duration.ofMillis(FIRST_STEP_MILLIS + dice.between(0, period));
        Duration margin = Duration.ofMillis(dice.between(500, 4_000));
        Duration length =
                Duration.ofMillis(fault.type().isNodeFault() ? dice.between(100, 4_000) : dice.between(3_000, 12_000));
        return List.of(
                new PlanStep(
                        start, operation, aim(operation, targets), Optional.of(length.plus(margin.multipliedBy(2)))),
                new PlanStep(
                        start.plus(margin),
                        fault,
                        aim(fault, targets),
                        Optional.of(length).filter(_ -> fault.type() != StepKind.Type.EVENT)));
    }

    private List<String> aim(StepKind kind, List<String> targets) {
        return kind.parameters().stream()
                .map(parameter -> targets.stream()
                        .filter(parameter.choices().apply(world)::contains)
                        .findFirst()
                        .orElseGet(() -> drawArgument(parameter)))
                .toList();
    }

    private List<StepKind> weighted(List<StepKind> group) {
        return group.stream()
                .filter(kind -> kind.exists().test(world))
                .flatMap(kind -> Collections.nCopies(kind.weight(), kind).stream())
                .toList();
    }

    /** Half of the steps begin during an earlier one. */
    private Duration drawTime(List<PlanStep> earlier, long period) {
        if (earlier.isEmpty() || dice.percent(50)) {
            return Duration.ofMillis(FIRST_STEP_MILLIS + dice.between(0, period));
        }
        PlanStep outer = dice.pick(earlier);
        return outer.at()
                .plusMillis(dice.between(
                        0, outer.length().orElse(Operators.TIMED_MAX).toMillis() / 2));
    }

    private List<StepKind> drawKinds(List<StepKind> group) {
        List<StepKind> weighted = weighted(group);
        int count = weighted.isEmpty()
                ? 0
                : 1 + dice.below(group.getFirst().type().isNodeFault() ? 2 : KINDS_PER_GROUP_MAX);
        return Stream.generate(() -> dice.pick(weighted)).limit(count).toList();
    }

    private String drawArgument(Parameter parameter) {
        List<String> choices = parameter.choices().apply(world);
        return (parameter.equals(Parameter.PEERS) ? List.of(Parameter.ALL) : favourites)
                .stream()
                        .filter(choices::contains)
                        .findFirst()
                        .filter(_ -> dice.percent(50))
                        .orElseGet(() -> dice.pick(choices));
    }

    private Optional<Duration> drawLength(StepKind.Type type) {
        int withoutLength = switch (type) {
            case FAULT, STATE -> lastingPercent;
            case INTERMITTENT -> 0;
            case CHANGE -> 30;
            case EVENT -> 100;
        };
        return dice.percent(withoutLength)
                ? Optional.empty()
                : Optional.of(
                        Duration.ofMillis(100 * (dice.percent(50) ? dice.between(1, 30) : dice.between(30, 140))));
    }
}
