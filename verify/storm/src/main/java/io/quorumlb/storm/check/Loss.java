package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Connection.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A time in which a client got no response.
 *
 * @param span from the first packet that may have been lost until the response, the error or the client's timeout
 * @param isNew true for the first request of a connection, whose member is unknown
 * @param failed true if no response ever came
 */
record Loss(Connection connection, Span span, boolean isNew, boolean failed) {
    /** The first retransmission of a SYN. A shorter wait is latency. */
    private static final long WAIT_MIN = SECOND;

    static List<Loss> of(Connection connection) {
        if (connection.member().isEmpty()) {
            return connection.outcome() == Outcome.OK
                    ? List.of()
                    : List.of(new Loss(connection, new Span(connection.at(), connection.end()), true, true));
        }
        List<Loss> losses = new ArrayList<>();
        long established = connection.established().orElseThrow();
        if (connection.transport() == Transport.TCP && established - connection.at() >= WAIT_MIN) {
            losses.add(new Loss(connection, new Span(connection.at(), established), true, false));
        }
        connection
                .stalls()
                .forEach(stall -> losses.add(
                        new Loss(connection, new Span(stall.from(), stall.to()), stall.from() < established, false)));
        return losses;
    }

    /** Returns the unanswered request of a connection that broke. */
    static Loss last(Connection connection) {
        return new Loss(connection, new Span(connection.lastRequest(), connection.end()), false, true);
    }

    /**
     * Returns a time until which the path certainly did not work. TCP doubles its pauses, so it may notice a recovery
     * only after as long again.
     */
    long lastedUntil() {
        long wait = span.length() - WAIT_MIN;
        return span.from() + Math.max(0, connection.transport() == Transport.TCP ? wait / 2 : wait);
    }

    Step step() {
        String client = describe(connection);
        if (failed) {
            return new Step(
                    span.from(),
                    "%s sends a request and ends as %s after %s"
                            .formatted(client, connection.outcome(), Span.seconds(span.length())));
        }
        return new Step(span.from(), "%s waits %s for a response".formatted(client, Span.seconds(span.length())));
    }

    static String describe(Connection connection) {
        return "%s %s %s%s to %s%s"
                .formatted(
                        connection.pattern().name().toLowerCase(Locale.ROOT),
                        connection.transport(),
                        connection.transport() == Transport.TCP ? "connection" : "flow",
                        connection.source().isEmpty() ? "" : " from " + connection.source(),
                        connection.listener(),
                        connection.member().isEmpty() ? "" : " on " + connection.member());
    }
}
