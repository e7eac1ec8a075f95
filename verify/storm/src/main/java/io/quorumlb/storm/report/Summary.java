package io.quorumlb.storm.report;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.check.Episode;
import io.quorumlb.storm.check.Result;
import io.quorumlb.storm.check.Verdict;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.History;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The figures of one or more runs.
 *
 * @param duration in microseconds
 */
record Summary(
        List<Verdict> verdicts,
        long duration,
        long faults,
        long operations,
        long writes,
        long connections,
        long violations) {
    static final Summary NONE = new Summary(List.of(), 0, 0, 0, 0, 0, 0);

    static Summary of(History history, Result result) {
        List<Episode> episodes = Episode.of(history);
        long faults =
                episodes.stream().filter(episode -> episode.kind().isFault()).count();
        return new Summary(
                List.of(result.verdict()),
                history.duration(),
                faults,
                episodes.size() - faults,
                result.writes(),
                history.all(Connection.class).size(),
                result.violations().size());
    }

    Summary plus(Summary other) {
        return new Summary(
                Stream.concat(verdicts.stream(), other.verdicts.stream()).toList(),
                duration + other.duration,
                faults + other.faults,
                operations + other.operations,
                writes + other.writes,
                connections + other.connections,
                violations + other.violations);
    }

    Verdict worst() {
        return verdicts.stream().max(Comparator.naturalOrder()).orElse(Verdict.INCONCLUSIVE);
    }

    /** Returns the number of runs by verdict. */
    String runs() {
        return Arrays.stream(Verdict.values())
                .map(verdict -> Collections.frequency(verdicts, verdict) + " " + verdict)
                .collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        long seconds = Math.round(duration / (double) SECOND);
        return String.format(
                Locale.ROOT,
                "duration %d:%02d:%02d, faults %,d, operations %,d, writes %,d, connections %,d, violations %,d",
                seconds / 3600,
                seconds / 60 % 60,
                seconds % 60,
                faults,
                operations,
                writes,
                connections,
                violations);
    }
}
