package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.ChangeKind;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.proto.v1.CommittedChange;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.storm.check.Finding.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** Every watch delivers the same changes, in order, each once and without a gap. */
final class WatchRule {
    private final Run run;
    private final List<Finding> findings = new ArrayList<>();

    private WatchRule(Run run) {
        this.run = run;
    }

    static List<Finding> check(Run run) {
        var rule = new WatchRule(run);
        run.pages.forEach(rule::checkPage);
        run.log.ranges().forEach(rule::checkSequences);
        return rule.findings;
    }

    private void checkPage(WatchPage page) {
        long last = page.after().orElse(0);
        Set<Long> delivered = new HashSet<>();
        for (CommittedChange change : page.changes()) {
            long index = change.getChange().getIndex();
            if (index <= last) {
                report("a watch delivered index %d after index %d".formatted(index, last), page.step());
                return;
            }
            last = index;
            delivered.add(index);
            Commit commit = run.log.commits().get(index);
            if (commit != null && !commit.change().equals(change.getChange())) {
                report("two watches delivered different changes for index " + index, commit.step(), page.step());
            }
        }
        if (page.index() < last) {
            report("a watch went back from index %d to %d".formatted(last, page.index()), page.step());
            return;
        }
        run.log.commits().subMap(page.after().orElse(page.index()), false, page.index(), true).values().stream()
                .filter(commit -> !delivered.contains(commit.index()))
                .findFirst()
                .ifPresent(commit -> report("a watch skipped index " + commit.index(), commit.step(), page.step()));
    }

    /** Finds the changes that all watches missed, by the numbers that must be consecutive. */
    private void checkSequences(CommitLog.Range range) {
        Map<String, Commit> lastCommits = new HashMap<>();
        Map<String, Long> generations = new HashMap<>();
        long revision = range.firstRevision();
        for (Commit commit : range.commits()) {
            long previous = revision;
            if (commit.revision()
                    < (commit.changesObjects() && commit.revision() != range.firstRevision()
                            ? previous + 1
                            : previous)) {
                report(
                        "a change has revision %d after revision %d".formatted(commit.revision(), previous),
                        commit.step());
            }
            revision = commit.revision();
            boolean creates = commit.changesObjects()
                    || commit.events().stream().anyMatch(event -> event.hasTimers() || event.hasSlotFunction());
            checkSkipped(previous, creates ? revision - 1 : revision, commit.step());
            for (ClusterEvent event : commit.events()) {
                if (event.getPool().getKind() == ChangeKind.CHANGE_KIND_CREATED) {
                    generations.put(event.getPool().getPool().getName(), 0L);
                    lastCommits.put(event.getPool().getPool().getName(), commit);
                } else if (event.hasGeneration()) {
                    String pool = event.getGeneration().getPool();
                    long number = event.getGeneration().getNumber();
                    Long before = generations.put(pool, number);
                    Commit earlier = lastCommits.put(pool, commit);
                    if (before != null && earlier != null && !follows(pool, before, number)) {
                        report(
                                "generation %d of pool %s follows generation %d".formatted(number, pool, before),
                                earlier.step(),
                                commit.step());
                    }
                }
            }
        }
        long last = revision;
        run.pages.stream()
                .filter(page -> page.revision() == range.lastRevision())
                .findFirst()
                .ifPresent(page -> checkSkipped(last, range.lastRevision(), page.step()));
    }

    /** Watches omit the generations that only adjust the load. */
    private boolean follows(String pool, long before, long number) {
        return number == before + 1
                || (number > before
                        && run.revisions.known().stream()
                                .flatMap(revision -> revision.configuration().pool(pool).stream())
                                .anyMatch(Service::adjustsLoad));
    }

    /** Reports revisions that no change created. Only a compaction creates one without an event. */
    private void checkSkipped(long after, long upTo, Step next) {
        LongStream.rangeClosed(after + 1, upTo)
                .filter(revision -> run.writes.stream()
                        .noneMatch(write -> write.request() instanceof CompactPoolRequest
                                && write.firstPossible()
                                        .filter(call -> call.at() < next.at())
                                        .isPresent()
                                && write.revision().orElse(revision) == revision))
                .findFirst()
                .ifPresent(revision -> report("no watch delivered the change of revision " + revision, next));
    }

    private void report(String message, Step... story) {
        findings.add(Finding.certain(Rule.WATCHES, message, story));
    }
}
