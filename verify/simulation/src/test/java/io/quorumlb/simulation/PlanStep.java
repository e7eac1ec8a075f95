package io.quorumlb.simulation;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * One line of a {@link RunPlan}, such as {@code 3.5 switch-dead n1 for 2}.
 *
 * @param at its time after the start of the traffic
 * @param length empty if it lasts
 */
record PlanStep(Duration at, StepKind kind, List<String> arguments, Optional<Duration> length) {
    private static final String SECONDS = "(\\d{1,4}(?:\\.\\d{1,3})?)";
    private static final Pattern SYNTAX = Pattern.compile(SECONDS + " (.+?)(?: for " + SECONDS + ")?");

    /** Parses a line, or throws an {@link IllegalArgumentException} that names the choices. */
    static PlanStep parse(String line, WorldSettings world) {
        Matcher parts = SYNTAX.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'%s' must be SECONDS STEP [ARGUMENT...] [for SECONDS]".formatted(line));
        }
        List<String> words = List.of(parts.group(2).split(" ", -1));
        StepKind kind = Names.find(
                "a step of this world",
                words.getFirst(),
                StepKind.all().stream().filter(it -> it.exists().test(world)).toList());
        if (words.size() - 1 != kind.parameters().size()) {
            throw new IllegalArgumentException("'%s' must be '%s'".formatted(parts.group(2), kind.usage()));
        }
        List<String> arguments = new ArrayList<>();
        for (Parameter parameter : kind.parameters()) {
            arguments.add(Names.find(
                    "the %s of %s".formatted(parameter.name(), kind),
                    words.get(arguments.size() + 1),
                    parameter.choices().apply(world)));
        }
        return new PlanStep(
                duration(parts.group(1)),
                kind,
                arguments,
                Optional.ofNullable(parts.group(3)).map(PlanStep::duration));
    }

    /** Returns true if the world has the step's kind and arguments. */
    boolean fits(WorldSettings world) {
        return kind.exists().test(world)
                && IntStream.range(0, arguments.size())
                        .allMatch(i ->
                                kind.parameters().get(i).choices().apply(world).contains(arguments.get(i)));
    }

    /** Returns true for a fault or state that ends only with the run. */
    boolean lasts() {
        return length.isEmpty() && (kind.type().isNodeFault() || kind.type() == StepKind.Type.STATE);
    }

    private static Duration duration(String seconds) {
        return Duration.parse("PT" + seconds + "S");
    }

    private static String seconds(Duration time) {
        return BigDecimal.valueOf(time.toMillis(), 3).stripTrailingZeros().toPlainString();
    }

    @Override
    public String toString() {
        return "%s %s %s"
                        .formatted(seconds(at), kind, String.join(" ", arguments))
                        .strip()
                + length.map(time -> " for " + seconds(time)).orElse("");
    }
}
