package io.quorumlb.storm.run.plan;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The services and rounds of one storm. The API clients and the traffic draw their own choices from the seed. */
public record Plan(long seed, Layout layout, List<Service> services, List<Round> rounds) {
    public Plan {
        services = List.copyOf(services);
        rounds = List.copyOf(rounds);
    }

    /** Returns the estimated length of all rounds. */
    public Duration length() {
        return rounds.stream().map(Round::length).reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns a time as minutes and seconds, such as {@code 3:07}. */
    public static String format(Duration time) {
        return String.format(Locale.ROOT, "%d:%02d", time.toMinutes(), time.toSecondsPart());
    }

    /** Returns the plan in one line. */
    public String summary() {
        return "seed %s, layout %s: %s rounds in about %s"
                .formatted(seed, layout.label(), rounds.size(), format(length()));
    }

    /** Returns the whole plan, one line per service, round and step. */
    public String describe() {
        var text = new StringBuilder(summary()).append('\n');
        services.forEach(service -> text.append("pool ").append(service).append('\n'));
        Duration start = Duration.ZERO;
        for (int i = 0; i < rounds.size(); i++) {
            text.append("round %s at %s\n".formatted(i + 1, format(start)));
            for (Step step : rounds.get(i).steps()) {
                text.append(String.format(
                        Locale.ROOT, "  +%4.1f s  %s\n", step.offset().toMillis() / 1000.0, step));
            }
            start = start.plus(rounds.get(i).length());
        }
        return text.toString();
    }
}
