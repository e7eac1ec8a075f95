package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** A connection that has had a response breaks only for a cause that the connection guarantee allows. */
final class ConnectionRule {
    /** Connections that break within this time of each other are one finding. */
    private static final long TOGETHER = 2 * SECOND;

    private static final String BROKEN = "broken connections: ";

    private ConnectionRule() {}

    static List<Finding> check(Run run) {
        List<Finding> findings = new ArrayList<>();
        for (Causes causes : run.listeners) {
            List<Connection> unexplained = new ArrayList<>();
            for (Connection connection : causes.service().connections) {
                if (!connection.member().isEmpty() && connection.outcome() != Outcome.OK) {
                    find(connection, causes)
                            .ifPresentOrElse(cause -> run.explain(BROKEN + cause), () -> unexplained.add(connection));
                } else if (!connection.member().isEmpty() && connection.pattern() != Connection.Pattern.SHORT) {
                    // A short connection is over with its first response, so no cause has put it at risk.
                    causes.breaks().findUnused(connection).ifPresent(cause -> run.countUnharmed(BROKEN + cause));
                }
            }
            for (Connection connection : causes.service().distantConnections) {
                if (connection.outcome() != Outcome.OK) {
                    findForDistant(connection, causes)
                            .ifPresentOrElse(cause -> run.explain(BROKEN + cause), () -> unexplained.add(connection));
                }
            }
            for (Span burst : Span.union(unexplained.stream()
                    .map(connection -> Span.at(connection.end()).widen(0, TOGETHER)))) {
                findings.add(finding(
                        unexplained.stream()
                                .filter(connection -> burst.contains(connection.end()))
                                .toList(),
                        causes,
                        run));
            }
        }
        return findings;
    }

    private static Optional<String> find(Connection connection, Causes causes) {
        // A client may give up during an outage, and a router may report one by ICMP.
        boolean lost = connection.outcome() == Outcome.TIMEOUT || connection.outcome() == Outcome.UNREACHABLE;
        return causes.breaks()
                .find(connection)
                .or(() -> lost ? causes.outages().find(Loss.last(connection)) : Optional.empty());
    }

    /** The packets of a distant client's handshake may have met any outage until its first response. */
    private static Optional<String> findForDistant(Connection connection, Causes causes) {
        if (!connection.member().isEmpty()) {
            return find(connection, causes);
        }
        return causes.breaks()
                .find(connection)
                .or(() -> LongStream.iterate(connection.at(), at -> at <= connection.end(), at -> at + SECOND / 10)
                        .mapToObj(at -> causes.outages().find(new Loss(connection, Span.at(at), true, false)))
                        .flatMap(Optional::stream)
                        .findFirst());
    }

    private static Finding finding(List<Connection> broken, Causes causes, Run run) {
        Connection example = Collections.min(
                broken,
                Comparator.comparingLong(
                        connection -> BreakCauses.breaking(connection).length()));
        Span breaking = BreakCauses.breaking(example);
        String client = Loss.describe(example);
        List<Step> story = new ArrayList<>(Cause.nearMiss(causes.breaks().candidates(example), run.episodes, breaking));
        story.add(new Step(
                breaking.from(),
                "%s, open since %s, gets its last response".formatted(client, Span.seconds(example.at()))));
        story.add(new Step(example.end(), ("it ends as " + example.outcome() + " " + example.movedTo()).strip()));
        // Overload at the handshake can lose the connection's copy.
        long from = breaking.from() - example.at() <= Bounds.COPY_REPEAT ? example.at() : breaking.from();
        return new Finding(
                Rule.CONNECTIONS,
                "%d established connection%s to %s broke without an allowed cause"
                        .formatted(broken.size(), broken.size() == 1 ? "" : "s", example.listener()),
                story,
                Optional.of(new Span(from, example.end())));
    }
}
