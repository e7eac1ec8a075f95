package io.quorumlb.storm.run.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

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
        List<String> arguments = new ArrayList<>(targets);
        arguments.addAll(options);
        if (!length.isZero()) {
            arguments.add(Long.toString(length.toSeconds()));
        }
        return List.copyOf(arguments);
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
