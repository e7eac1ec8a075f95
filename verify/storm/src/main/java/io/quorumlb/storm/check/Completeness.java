package io.quorumlb.storm.check;

import io.quorumlb.storm.history.RunEnded;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Finds what a history lacks, so that a run is not valid merely because nothing was observed. */
final class Completeness {
    private Completeness() {}

    static List<String> gaps(Run run) {
        List<String> gaps = new ArrayList<>();
        Optional<RunEnded> end = run.history.end();
        if (end.isEmpty()) {
            gaps.add("the history is cut off: it has no run-ended event");
        }
        end.filter(ended -> !ended.error().isEmpty())
                .ifPresent(ended -> gaps.add("the runner failed: " + ended.error()));
        run.episodes.stream()
                .filter(episode -> episode.healed() == Span.NEVER)
                .forEach(episode -> gaps.add(episode + " was never healed"));
        if (run.writes.stream().allMatch(write -> write.acknowledgement().isEmpty())) {
            gaps.add("no write was acknowledged");
        }
        if (run.connections.stream().allMatch(connection -> connection.member().isEmpty())) {
            gaps.add("no connection was served");
        }
        if (run.reports.services().isEmpty()) {
            gaps.add("no node reported the status of the services");
        }
        long lastWrite = run.writes.stream()
                .mapToLong(write -> write.attempts().getLast().end())
                .max()
                .orElse(0);
        List<Read> exports = run.reads.stream().filter(Read::isFullExport).toList();
        if (exports.stream()
                .noneMatch(read -> read.linearizable() && read.call().at() >= lastWrite)) {
            gaps.add("no linearizable Export follows the last write");
        }
        LongStream.concat(
                        exports.stream().mapToLong(Read::revision),
                        run.writes.stream().flatMapToLong(write -> write.revision().stream()))
                .filter(revision -> revision >= run.revisions.first()
                        && run.revisions.at(revision).isEmpty())
                .min()
                .ifPresent(revision -> gaps.add("no watch and Export show the configuration at revision " + revision));
        if (run.revisions.known().isEmpty()) {
            gaps.add("no Export was read while a watch was open");
        }
        ConvergenceRule.unobservedEnd(run).ifPresent(gaps::add);
        return gaps;
    }
}
