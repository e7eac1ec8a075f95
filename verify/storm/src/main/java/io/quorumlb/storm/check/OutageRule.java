package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** New connections fail, and requests stall, only for a documented cause and within its time bound. */
final class OutageRule {
    /** Losses that start within this time of each other are one outage. */
    static final long TOGETHER = 2 * SECOND;

    /** Any network loses a packet now and then. This many delayed requests, or one long delay, are an outage. */
    private static final int DELAYS_MIN = 3;

    private static final long DELAY_MAX = 5 * SECOND / 2;

    private static final String FAILED = "failed connection attempts: ";

    private OutageRule() {}

    static List<Finding> check(Run run) {
        List<Finding> findings = new ArrayList<>();
        for (Causes causes : run.listeners) {
            List<Loss> unexplained = new ArrayList<>();
            for (Connection connection : causes.service().connections) {
                if (!connection.member().isEmpty()) {
                    causes.outages().findUnused(connection).ifPresent(cause -> run.countUnharmed(FAILED + cause));
                }
                for (Loss loss : Loss.of(connection)) {
                    find(loss, causes)
                            .ifPresentOrElse(
                                    cause -> run.explain((loss.failed() ? FAILED : "delayed requests: ") + cause),
                                    () -> unexplained.add(loss));
                }
            }
            unexplained.sort(Comparator.comparingLong(loss -> loss.span().from()));
            for (Span burst : Span.union(
                    unexplained.stream().map(loss -> Span.at(loss.span().from()).widen(0, TOGETHER)))) {
                List<Loss> losses = unexplained.stream()
                        .filter(loss -> burst.contains(loss.span().from()))
                        .toList();
                if (losses.size() >= DELAYS_MIN
                        || losses.stream()
                                .anyMatch(loss -> loss.failed() || loss.span().length() > DELAY_MAX)) {
                    findings.add(finding(losses, causes, run));
                } else {
                    losses.forEach(_ -> run.explain("delayed requests: isolated packet loss"));
                }
            }
        }
        return findings;
    }

    private static Optional<String> find(Loss loss, Causes causes) {
        // Whatever may reset an established connection may also reset it before its first response.
        boolean reset = loss.failed() && loss.connection().outcome() == Outcome.RESET;
        // The datagram that ends a UDP flow's old path may be lost.
        boolean moved = loss.connection().outcome() == Outcome.MOVED
                && loss.span().from() >= loss.connection().lastRequest()
                && loss.span().length() <= DELAY_MAX;
        return causes.outages()
                .find(loss)
                .or(() -> reset || moved ? causes.breaks().find(loss.connection()) : Optional.empty());
    }

    private static Finding finding(List<Loss> losses, Causes causes, Run run) {
        Loss first = losses.getFirst();
        Loss last = losses.getLast();
        Span outage = new Span(
                first.span().from(),
                losses.stream().mapToLong(Loss::lastedUntil).max().orElseThrow());
        List<Step> story = new ArrayList<>(Cause.nearMiss(
                causes.outages().candidates(first),
                run.episodes,
                new Span(outage.from(), first.isNew() ? outage.from() : first.lastedUntil())));
        story.addAll(List.of(first.step(), last.step()));
        long failed = losses.stream().filter(Loss::failed).count();
        return new Finding(
                Rule.OUTAGES,
                "%s had an outage without an allowed cause: %d failed and %d delayed requests"
                        .formatted(first.connection().listener(), failed, losses.size() - failed),
                story,
                Optional.of(outage.widen(0, SECOND)));
    }
}
