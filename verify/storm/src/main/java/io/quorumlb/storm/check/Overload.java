package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.history.ControllerLoad;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HostLoad;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The times at which the host was too busy for the product's timers, or at which nothing shows that it was not. */
final class Overload {
    /** With heartbeats every 500 ms, a node counts as silent after 600 ms, and a datapath probe fails after 300 ms. */
    private static final long LAG = 200_000;

    /** The scheduler favours a thread that mostly sleeps, so under high pressure a busy one waits far longer. */
    private static final long LAG_UNDER_PRESSURE = 50_000;

    private static final double PRESSURE_PERCENT = 90;

    /** A needless failover or health change has effects for so long. */
    private static final long AFTERMATH = 5 * SECOND;

    private static final long UNSAMPLED_MAX = 2 * SECOND;
    /** While the host lags, so do the clients, and they can miss an outage. */
    private static final int LAGGING_PERCENT_MAX = 10;

    /** A starved controller hides no outage, but its slow recovery lengthens the times that the rules allow. */
    private static final int OVERLOADED_PERCENT_MAX = 25;

    private final List<Span> lagging;
    private final List<Span> spans;
    private final long duration;

    Overload(History history) {
        List<HostLoad> samples = history.all(HostLoad.class);
        duration = history.duration();
        Stream<Span> unsampled = new Span(0, duration)
                .without(samples.stream().map(Overload::span)).stream().filter(gap -> gap.length() > UNSAMPLED_MAX);
        Stream<Span> late = samples.stream().filter(Overload::isOverloaded).map(Overload::span);
        Stream<Span> starved = history.all(ControllerLoad.class).stream()
                .filter(ControllerLoad::isStarved)
                .map(load -> new Span(load.at(), load.end()));
        lagging = Span.union(Stream.concat(unsampled, late));
        spans = Span.union(Stream.concat(lagging.stream(), starved));
    }

    private static Span span(HostLoad sample) {
        return new Span(sample.at(), sample.end());
    }

    private static boolean isOverloaded(HostLoad sample) {
        return sample.maxLag() >= (sample.cpuPressure().orElse(0) >= PRESSURE_PERCENT ? LAG_UNDER_PRESSURE : LAG);
    }

    List<Span> spans() {
        return spans;
    }

    boolean affects(Span time) {
        return spans.stream().anyMatch(time.widen(AFTERMATH, 0)::overlaps);
    }

    /** Returns a message if so much of the run was overloaded that it did not test the time bounds. */
    Optional<String> spoiledRun() {
        return exceeded("the host was overloaded or unobserved", lagging, LAGGING_PERCENT_MAX)
                .or(() -> exceeded("the host or a controller was overloaded", spans, OVERLOADED_PERCENT_MAX));
    }

    private Optional<String> exceeded(String problem, List<Span> times, int percentMax) {
        long total = times.stream().mapToLong(Span::length).sum();
        return total * 100 > duration * percentMax
                ? Optional.of("%s for %s of %s, more than %d %%"
                        .formatted(problem, Span.seconds(total), Span.seconds(duration), percentMax))
                : Optional.empty();
    }
}
