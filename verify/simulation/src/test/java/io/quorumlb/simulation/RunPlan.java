package io.quorumlb.simulation;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All inputs of a run. Its text has the world in the first line, and then one step per line. */
record RunPlan(WorldSettings world, List<PlanStep> steps) {
    private static final Pattern WORLD = Pattern.compile("seed (\\d{1,18}) nodes ([3-9]|[1-9]\\d|100)((?: \\S+)*)");

    /** Long enough for a failover, a health check, and the clients' deadline. */
    private static final Duration LASTING = Duration.ofSeconds(17);

    private static final Duration AFTER_LAST_STEP = Duration.ofSeconds(2);

    RunPlan {
        steps = steps.stream().sorted(Comparator.comparing(PlanStep::at)).toList();
    }

    /** Parses a text in which a semicolon also ends a line, and {@code #} starts a comment. */
    static RunPlan parse(String text) {
        List<String> lines = text.replaceAll("#.*|\\uFEFF", "")
                .replace(';', '\n')
                .lines()
                .map(line -> line.replaceAll("\\h+", " ").strip())
                .filter(line -> !line.isEmpty())
                .toList();
        String first = lines.isEmpty() ? "" : lines.getFirst();
        Matcher parts = WORLD.matcher(first);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "a plan must begin with 'seed N nodes N [TRAIT...]', with 3 to 100 nodes, not '%s'"
                            .formatted(first));
        }
        var world = WorldSettings.of(
                Long.parseLong(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Stream.of(parts.group(3).split(" ", -1))
                        .skip(1)
                        .map(name -> Names.find("a trait", name, List.of(Trait.values())))
                        .toList());
        return new RunPlan(
                world,
                lines.stream().skip(1).map(line -> PlanStep.parse(line, world)).toList());
    }

    /** Returns the time after which the lasting faults are repaired, for the checks of a healed cluster. */
    Duration length() {
        Duration lastEnd =
                latest(steps.stream().map(step -> step.at().plus(step.length().orElse(Duration.ZERO))));
        Duration lastStart = latest(steps.stream()
                .filter(step -> step.lasts() || step.kind().type().isNodeFault())
                .map(PlanStep::at));
        return latest(Stream.of(
                lastEnd.plus(AFTER_LAST_STEP),
                steps.stream().anyMatch(PlanStep::lasts) ? lastStart.plus(LASTING) : Duration.ZERO));
    }

    private static Duration latest(Stream<Duration> times) {
        return times.max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }

    @Override
    public String toString() {
        return world + steps.stream().map(step -> "\n" + step).collect(Collectors.joining());
    }
}
