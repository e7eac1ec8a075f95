package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.storm.check.Effect.Verb;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.check.Revisions.Revision;
import io.quorumlb.storm.history.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Writes are linearizable: in the order of their revisions they respect real time and their preconditions, and each has
 * exactly its effect. A write with an unknown outcome counts if the log has its request ID, at any time after its start.
 */
final class WriteRule {
    private final Run run;
    private final List<Finding> findings = new ArrayList<>();

    private WriteRule(Run run) {
        this.run = run;
    }

    static List<Finding> check(Run run) {
        var rule = new WriteRule(run);
        run.writes.forEach(rule::check);
        return rule.findings;
    }

    private void check(Write write) {
        Optional<Commit> commit = run.log.of(write).stream().findFirst();
        OptionalLong acknowledged = write.revision();
        Optional<Call> first = write.firstPossible();
        if (first.isEmpty()) {
            Call last = write.attempts().getLast();
            commit.ifPresentOrElse(
                    it -> report(
                            "a write was committed although every attempt failed for certain",
                            Write.answered(last),
                            it.step()),
                    () -> checkRejection(write, last));
            return;
        }
        if (acknowledged.isEmpty() && commit.isEmpty()) {
            return;
        }
        long revision = commit.map(Commit::revision).orElseGet(acknowledged::getAsLong);
        Step outcome = write.acknowledgement()
                .map(Write::answered)
                .orElseGet(() -> commit.orElseThrow().step());
        if (acknowledged.orElse(revision) != revision) {
            report(
                    "a write was acknowledged with another revision than it was committed at",
                    outcome,
                    commit.orElseThrow().step());
            return;
        }
        boolean created = commit.filter(Commit::changesObjects).isPresent();
        run.order
                .floor(first.get().at())
                .filter(floor -> floor.revision() > (created ? revision - 1 : revision))
                .ifPresent(floor -> report(
                        "a write took effect at revision %d, but revision %d existed before it was sent"
                                .formatted(revision, floor.revision()),
                        floor.step(),
                        Write.sent(first.get()),
                        outcome));
        checkEffects(write, revision, created, outcome);
        checkPreconditions(write, revision, created, outcome);
    }

    private void checkEffects(Write write, long revision, boolean created, Step outcome) {
        Optional<Revision> after = run.revisions.at(revision);
        if (after.isEmpty()) {
            return;
        }
        Configuration configuration = after.get().configuration();
        Effect.all(write.request(), run.revisions).stream()
                .filter(effect -> configuration.get(effect.key()).isPresent() || !actsOnDeletedMember(write))
                .flatMap(effect -> effect.missingFrom(configuration).stream())
                .findFirst()
                .ifPresent(missing -> report(
                        "a write is lost: at its revision %d, %s".formatted(revision, missing),
                        outcome,
                        after.get().origin()));
        Effect.single(write.request()).ifPresent(effect -> {
            if (created) {
                run.revisions
                        .at(revision - 1)
                        .flatMap(before -> effect.exceededBy(before.configuration(), configuration))
                        .ifPresent(other -> report(
                                "a write also changed " + other,
                                outcome,
                                after.get().origin()));
            } else if (effect.verb() != Verb.UPDATE) {
                otherCreator(write, revision)
                        .ifPresent(other -> report("two writes claim revision " + revision, outcome, other.step()));
            }
        });
    }

    /** A drain also applies to a deleted member that still has traffic, which no configuration lists. */
    private static boolean actsOnDeletedMember(Write write) {
        return write.acknowledgement()
                .flatMap(Call::response)
                .filter(response -> response instanceof DrainMemberResponse drain && drain.getDeletedMembersCount() > 0)
                .isPresent();
    }

    private Optional<Commit> otherCreator(Write write, long revision) {
        return run.log
                .creating(revision)
                .filter(commit -> !write.id().isEmpty()
                        && commit.write()
                                .filter(audit -> !audit.getRequestId().equals(write.id()))
                                .isPresent());
    }

    private void checkPreconditions(Write write, long revision, boolean created, Step outcome) {
        // A write that changed nothing has the revision that it found.
        boolean unchanged = otherCreator(write, revision).isPresent();
        Span found = new Span(unchanged ? revision : revision - 1, created ? revision - 1 : revision);
        // A manifest that needs no change succeeds whatever revision it is based on.
        expectedRevision(write)
                .filter(expected ->
                        !found.contains(expected) && (created || write.options().hasExpectedRevision()))
                .filter(expected -> expected > found.to() || !isBookkeeping(expected, found.from()))
                .ifPresent(expected -> report(
                        "a write that expected revision %d succeeded at revision %d".formatted(expected, found.to()),
                        outcome));
        if (write.options().hasExpectedObjectRevision() && (created || unchanged)) {
            long expected = write.options().getExpectedObjectRevision();
            objectRevision(write, found.to())
                    .filter(actual -> actual != expected)
                    .ifPresent(actual -> report(
                            "a write that expected its object at revision %d succeeded at revision %d"
                                    .formatted(expected, actual),
                            run.revisions.at(actual).orElseThrow().origin(),
                            outcome));
        }
    }

    /** The cluster's own revisions need not fail a precondition if they leave the export unchanged, as a ramp's steps do. */
    private boolean isBookkeeping(long expected, long found) {
        Optional<Revision> before = run.revisions.at(expected);
        Optional<Revision> after = run.revisions.at(found);
        return LongStream.rangeClosed(expected + 1, found)
                        .allMatch(revision -> run.log
                                .creating(revision)
                                .filter(commit -> commit.write().isEmpty())
                                .isPresent())
                && (before.isEmpty()
                        || after.isEmpty()
                        || before.get()
                                .configuration()
                                .exported()
                                .equals(after.get().configuration().exported()));
    }

    private static Optional<Long> expectedRevision(Write write) {
        if (write.options().hasExpectedRevision()) {
            return Optional.of(write.options().getExpectedRevision());
        }
        return Optional.of(Fields.number(write.request(), "site.revision").orElse(0))
                .filter(revision -> revision > 0);
    }

    /** Returns the revision field of a write's object; empty if the object is as an Export showed it, without one. */
    private Optional<Long> objectRevision(Write write, long revision) {
        return Effect.single(write.request())
                .flatMap(effect -> run.revisions
                        .at(revision)
                        .flatMap(at -> at.configuration().get(effect.key())))
                .map(object -> Fields.number(object, "revision").orElse(0))
                .filter(changed -> run.revisions.at(changed).isPresent() && changed > 0);
    }

    /** A rejection must be right at some revision between the start and the end of its call. */
    private void checkRejection(Write write, Call call) {
        Optional<RevisionOrder.Witness> floor = run.order.floor(call.at());
        Optional<Long> ceiling = run.order.ceiling(call.end());
        if (floor.isEmpty() || ceiling.isEmpty() || ceiling.get() < floor.get().revision()) {
            return;
        }
        LongStream revisions = LongStream.rangeClosed(floor.get().revision(), ceiling.get());
        WriteOptions options = write.options();
        boolean conditional = expectedRevision(write).isPresent() || options.hasExpectedObjectRevision();
        if (call.code().equals("ABORTED") && conditional) {
            if (revisions.allMatch(revision -> expectedRevision(write).orElse(revision) == revision
                    && (!options.hasExpectedObjectRevision()
                            || objectRevision(write, revision)
                                    .equals(Optional.of(options.getExpectedObjectRevision()))))) {
                report(
                        "a write was aborted although its precondition held throughout the call",
                        floor.get().step(),
                        Write.answered(call));
            }
        } else if (call.code().equals("NOT_FOUND")) {
            // Other fields may name further objects.
            Effect.single(write.request())
                    .filter(effect ->
                            effect.verb() != Verb.CREATE && !effect.changes().contains("fallback_pool"))
                    .filter(effect -> revisions.allMatch(revision -> run.revisions
                            .at(revision)
                            .flatMap(at -> at.configuration().get(effect.key()))
                            .isPresent()))
                    .ifPresent(effect -> report(
                            "a write did not find %s, which existed throughout the call".formatted(effect.key()),
                            floor.get().step(),
                            Write.answered(call)));
        }
    }

    private void report(String message, Step... story) {
        findings.add(Finding.certain(Rule.WRITES, message, story));
    }
}
