package io.quorumlb.storm.history;

import java.util.List;
import java.util.OptionalLong;

/**
 * One TCP connection or UDP flow from a client to a listener, recorded when it ends. The client sends a request, waits
 * for the response, which names the member's host, and repeats that as often as it likes.
 *
 * <p>To judge outages, the checker needs at least five new connections per second to each listener that is tested.
 * The client of a long TCP connection should wait at least 30 s for a response, so that a stall is not taken for a
 * broken connection. The client of a long UDP flow repeats a lost request, and records the wait as a stall.
 *
 * @param at a time before the first packet was sent
 * @param end the time at which the client closed the connection or noticed its failure
 * @param listener the listener's name
 * @param source the client's address and port, to find the connection in a capture; may be empty
 * @param established the time at which the TCP handshake completed, or the first UDP response arrived; empty if it
 *     never did
 * @param member the host that sent the first response, such as {@code be1}; empty if none did
 * @param lastResponse the time of the last response from that host; empty if there was none
 * @param lastRequest the time at which the last request was first sent, which after a failure is the unanswered one;
 *     {@code at} if there was none
 * @param movedTo with {@link Outcome#MOVED}, the other host; otherwise empty
 * @param stalls the requests that were answered, but after more than a second
 */
public record Connection(
        long at,
        long end,
        String listener,
        Transport transport,
        Pattern pattern,
        String source,
        OptionalLong established,
        String member,
        OptionalLong lastResponse,
        long lastRequest,
        Outcome outcome,
        String movedTo,
        List<Stall> stalls)
        implements Event {
    public Connection {
        stalls = List.copyOf(stalls);
        if (member.isEmpty() != lastResponse.isEmpty() || (lastResponse.isPresent() && established.isEmpty())) {
            throw new IllegalArgumentException(
                    "a connection with a response has 'established', 'member' and 'lastResponse'");
        }
    }

    /** The listener's protocol. */
    public enum Transport {
        TCP,
        UDP
    }

    /** How the client uses the connection. */
    public enum Pattern {
        /** One request. */
        SHORT,
        /** A request at least every second. */
        LONG,
        /** Long silences between requests, without keepalives. */
        IDLE,
        /** UDP only: as {@code LONG}, but all datagrams after the first exchange are fragmented. */
        FRAGMENTED,
        /** TCP only: a few requests of a connection whose client's or member's packets are 0.3 to 2 s late, and sometimes repeated. */
        DISTANT
    }

    /** How the connection ended. */
    public enum Outcome {
        /** Every request was answered by the same host, and the client closed the connection. */
        OK,
        /** A reset in response to the SYN, or an ICMP port unreachable. */
        REFUSED,
        /** Another ICMP error, or no route or neighbour. */
        UNREACHABLE,
        /** The client gave up waiting for the handshake or a response. */
        TIMEOUT,
        /** A reset after the handshake. */
        RESET,
        /** The server closed the connection while the client still used it. */
        CLOSED,
        /** UDP only: another host responded. If the client continues, that is a new flow. */
        MOVED
    }

    /** The time from a request until its late response. */
    public record Stall(long from, long to) {}
}
