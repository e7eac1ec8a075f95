package io.quorumlb.node.http;

import io.quorumlb.quota.ConnectionLimits;
import java.time.Duration;

/**
 * The client limits of an HTTP port. A client that exceeds a timeout is disconnected.
 *
 * @param request the time to send a request's head, counted from connecting, and again for its body
 * @param idle the time that a connection may stay idle between requests
 * @param response the time to read a response
 * @param connections the connection limits on each address of the port
 */
public record HttpLimits(Duration request, Duration idle, Duration response, ConnectionLimits connections) {
    /** The limits of a production node. */
    public static final HttpLimits DEFAULT = new HttpLimits(
            Duration.ofSeconds(5), Duration.ofSeconds(30), Duration.ofSeconds(10), new ConnectionLimits(256, 64));
}
