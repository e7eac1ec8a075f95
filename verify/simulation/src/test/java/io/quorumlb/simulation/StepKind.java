package io.quorumlb.simulation;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A fault or an operation that a plan can name.
 *
 * @param weight its relative frequency in drawn plans; 0 if only written plans have it, or the generator names it
 * @param exists tells whether it makes sense in a world
 * @param action starts it, and registers its end with {@link RunningStep#atEnd}
 */
record StepKind(
        String name,
        Type type,
        int weight,
        Predicate<WorldSettings> exists,
        Consumer<RunningStep> action,
        List<Parameter> parameters) {
    /** Determines how a step ends, and whether it permits a failover. */
    enum Type {
        /** A fault of nodes or links, which may last. */
        FAULT,
        /** A fault that lets some of the work succeed. The nodes cannot rank it, so a drawn one always ends. */
        INTERMITTENT,
        /** Any other state that may last, and must end before the cluster can converge. */
        STATE,
        /** A write, which is reverted only if the step has a length. */
        CHANGE,
        /** It has no length. */
        EVENT;

        StepKind of(String name, Consumer<RunningStep> action, Parameter... parameters) {
            return new StepKind(name, this, 1, _ -> true, action, List.of(parameters));
        }

        boolean isNodeFault() {
            return this == FAULT || this == INTERMITTENT;
        }
    }

    /** Returns all kinds, grouped by the part that they act on. */
    static List<List<StepKind>> groups() {
        return List.of(
                NodeSteps.ALL,
                NetworkSteps.ALL,
                HostSteps.ALL,
                MemberSteps.ALL,
                ConfigurationSteps.ALL,
                ClusterSteps.ALL,
                PathSteps.ALL);
    }

    static List<StepKind> all() {
        return Stream.concat(groups().stream(), Stream.of(ClientExpectations.ALL, PathExpectations.ALL, JumboSteps.ALL))
                .flatMap(List::stream)
                .toList();
    }

    StepKind times(int frequency) {
        return new StepKind(name, type, frequency, exists, action, parameters);
    }

    StepKind where(Predicate<WorldSettings> condition) {
        return new StepKind(name, type, weight, exists.and(condition), action, parameters);
    }

    StepKind with(Trait trait) {
        return where(world -> world.has(trait));
    }

    StepKind without(Trait trait) {
        return where(world -> !world.has(trait));
    }

    String usage() {
        return name
                + parameters.stream()
                        .map(parameter -> " " + parameter.name().toUpperCase(Locale.ROOT))
                        .collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return name;
    }
}
