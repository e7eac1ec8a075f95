package io.quorumlb.storm.run.plan;

import io.quorumlb.storm.history.Disruption.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One action of a round.
 *
 * @param offset the time from the first action of the round
 * @param options the script's arguments between the targets and the length
 * @param length whole seconds; zero for an action without a length
 */
public record Step(Duration offset, Action action, List<String> targets, List<String> options, Duration length) {
    public Step {
        targets = List.copyOf(targets);
        options = List.copyOf(options);
    }

    /** Returns the script's arguments. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>(
                action.targets == Action.Targets.RACK ? List.of("rack" + Layout.rack(targets.getFirst())) : targets);
        arguments.addAll(options);
        if (!length.isZero()) {
            arguments.add(Long.toString(length.toSeconds()));
        }
        return List.copyOf(arguments);
    }

    /** Returns the hosts of each disruption under which the history records the step. */
    public SortedMap<Kind, List<String>> disruptions() {
        return new TreeMap<>(
                action.targets == Action.Targets.RACK
                        ? Map.of(
                                action.kind(),
                                targets.subList(0, 1),
                                Kind.UNPLUG_MEMBER,
                                targets.subList(1, targets.size()))
                        : Map.of(action.kind(), targets));
    }

    /** Returns the estimated time from the first action of the round to the end of this one. */
    Duration end() {
        return offset.plus(length).plusSeconds(action.timing.extraSeconds);
    }

    /** Returns true if both steps change the same part of the lab. */
    boolean conflictsWith(Step other) {
        boolean sameHost = !Collections.disjoint(targets, other.targets);
        return action.parts.stream()
                .anyMatch(part -> other.action.parts.contains(part) && (sameHost || part.isClusterWide()));
    }

    /** Returns the step as a command line. */
    @Override
    public String toString() {
        return (action.label() + " " + String.join(" ", arguments())).strip();
    }
}
