package io.quorumlb.storm.check;

import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Connection;
import java.util.stream.Stream;

/**
 * Proof that a member's host received a packet of a client.
 *
 * @param time contains the moment at which the packet arrived
 */
record Contact(String host, Span time, Connection connection) {
    /** Returns the contact of a connection's first packet; none if it had no response. */
    static Stream<Contact> first(Connection connection) {
        return connection.member().isEmpty()
                ? Stream.empty()
                : Stream.of(new Contact(
                        connection.member(),
                        new Span(connection.at(), connection.established().orElseThrow()),
                        connection));
    }

    /** Returns the contact of a connection's last request; none if it had no response. */
    static Stream<Contact> last(Connection connection) {
        Span time = new Span(connection.lastRequest(), connection.end());
        return switch (connection.outcome()) {
            case OK -> Stream.of(new Contact(connection.member(), time, connection));
            case MOVED -> Stream.of(new Contact(connection.movedTo(), time, connection));
            case REFUSED, UNREACHABLE, TIMEOUT, RESET, CLOSED -> Stream.empty();
        };
    }

    Step step() {
        return new Step(time.to(), "%s gets a response from %s".formatted(Loss.describe(connection), host));
    }
}
