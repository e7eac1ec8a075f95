package io.quorumlb.storm.check;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A contradiction between the history and a rule.
 *
 * @param story the events that show it and no others, in time order
 * @param timing the time in which an overloaded host could have caused it; empty if no delay can
 */
public record Finding(Rule rule, String message, List<Step> story, Optional<Span> timing) {
    public Finding {
        story = story.stream()
                .distinct()
                .sorted(Comparator.comparingLong(Step::at))
                .toList();
    }

    /** One line of a story. */
    public record Step(long at, String text) {}

    static Finding certain(Rule rule, String message, Step... story) {
        return new Finding(rule, message, List.of(story), Optional.empty());
    }

    /** Returns the time at which the story ends. */
    public long at() {
        return story.getLast().at();
    }
}
