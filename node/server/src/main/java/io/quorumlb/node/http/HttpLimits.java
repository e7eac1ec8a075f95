package io.quorumlb.node.http;

import io.quorumlb.node.connection.ConnectionLimits;
import java.time.Duration;

/**
 * What clients can hold of a port that speaks HTTP. Who takes longer loses the connection.
 *
 * @param request how long a client may keep the node waiting for a request, from its connection on, and again for its body
 * @param idle how long a connection may be without a further request
 * @param answer how long a client may take for an answer
 * @param connections how many there are, on each address of the port
 */
public record HttpLimits(Duration request, Duration idle, Duration answer, ConnectionLimits connections) {
    /** What a node allows. */
    public static final HttpLimits USUAL = new HttpLimits(
            Duration.ofSeconds(5), Duration.ofSeconds(30), Duration.ofSeconds(10), new ConnectionLimits(256, 64));
}
