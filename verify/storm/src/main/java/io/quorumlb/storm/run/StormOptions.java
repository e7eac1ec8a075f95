package io.quorumlb.storm.run;

import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.plan.Mode;
import io.quorumlb.storm.run.plan.Plan;
import io.quorumlb.storm.run.plan.Planner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The command line of {@code chaos/storm}.
 *
 * @param history the file to write; empty for a new one in {@code chaos/history}
 * @param planOnly print the plan and leave the lab alone
 */
record StormOptions(Plan plan, Optional<Path> history, boolean planOnly) {
    private static final int MINUTES_DEFAULT = 10;

    /** The checker holds a whole history in memory. */
    private static final int MINUTES_MAX = 120;

    /**
     * Parses the arguments.
     *
     * @param lab the layout of the running lab
     * @param defaultSeed the seed if the arguments have none
     * @throws IllegalArgumentException with a message for the user
     */
    static StormOptions parse(List<String> arguments, Layout lab, long defaultSeed) {
        long seed = defaultSeed;
        long minutes = MINUTES_DEFAULT;
        Layout layout = lab;
        List<Mode> modes = List.of();
        Optional<Path> history = Optional.empty();
        boolean planOnly = false;
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String option = rest.next();
            switch (option) {
                case "--plan" -> planOnly = true;
                case "--seed" -> seed = number(option, value(option, rest), 0, Long.MAX_VALUE);
                case "--minutes" -> minutes = number(option, value(option, rest), 1, MINUTES_MAX);
                case "--layout" ->
                    layout = choice(option, value(option, rest), List.of(Layout.values()), Layout::label);
                case "--modes" ->
                    modes = Stream.of(value(option, rest).replace('-', '_').split(",", -1))
                            .map(mode -> choice(option, mode, List.of(Mode.values()), Mode::label))
                            .toList();
                case "--history" -> history = Optional.of(Path.of(value(option, rest)));
                default -> throw new IllegalArgumentException("unknown option '%s'".formatted(option));
            }
        }
        if (layout != lab && !planOnly) {
            throw new IllegalArgumentException("the lab has the %s layout; recreate it: make down up LAYOUT=%s"
                    .formatted(lab.label(), layout.label()));
        }
        Plan plan = Planner.plan(
                seed, layout, modes.isEmpty() ? layout.defaultModes(seed) : modes, Duration.ofMinutes(minutes));
        return new StormOptions(plan, history, planOnly);
    }

    private static String value(String option, Iterator<String> rest) {
        if (!rest.hasNext()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return rest.next();
    }

    private static long number(String option, String text, long least, long most) {
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < least || Long.parseLong(text) > most) {
            throw new IllegalArgumentException("%s is '%s', must be a whole number from %s%s"
                    .formatted(option, text, least, most == Long.MAX_VALUE ? "" : " to " + most));
        }
        return Long.parseLong(text);
    }

    private static <T> T choice(String option, String text, List<T> choices, Function<T, String> label) {
        return choices.stream()
                .filter(choice -> label.apply(choice).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("%s is '%s', must be one of %s"
                        .formatted(
                                option,
                                text,
                                String.join(", ", choices.stream().map(label).toList()))));
    }
}
