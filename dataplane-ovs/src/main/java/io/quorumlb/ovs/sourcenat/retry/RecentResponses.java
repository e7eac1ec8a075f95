package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.net.RoundTrip;
import io.quorumlb.ovs.pipeline.sourcenat.RetryActions.Route;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;

/** Remembers how members have lately responded to retried handshakes. Times are those of the monotonic clock. */
final class RecentResponses {
    /** Shorter than the pause between two servers of a rolling restart. */
    private static final long REFUSAL_LASTS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long DELAY_LASTS = TimeUnit.MINUTES.toNanos(1);
    private static final int REMEMBERED_MAX = 1 << 12;

    private record Port(int member, int port) {
        static Port of(Route route) {
            return new Port(route.member(), route.asked().destinationPort());
        }
    }

    /** The latest response of a port. {@code delay} is the time that a SYN-ACK has taken. */
    private record Response(long at, boolean accepted, long delay) {}

    private final LinkedHashMap<Port, Response> latest = new LinkedHashMap<>();

    void onRefused(Route route, long now) {
        put(route, new Response(now, false, 0));
    }

    /** Notes a SYN-ACK. One that no distance explains comes from a server that has resumed, and predicts nothing. */
    void onAccepted(Route route, long delay, long now) {
        put(route, new Response(now, true, delay > RoundTrip.MAX.toNanos() ? 0 : delay));
    }

    private void put(Route route, Response response) {
        latest.putLast(Port.of(route), response);
        if (latest.size() > REMEMBERED_MAX) {
            latest.pollFirstEntry();
        }
    }

    /** Returns true if the port has refused another client a moment ago. */
    boolean isRefusing(Route route, long now) {
        Response response = latest.get(Port.of(route));
        return response != null && !response.accepted() && now - response.at() < REFUSAL_LASTS;
    }

    /** Returns the additional time that a slow member gets, so that its clients' SYNs do not burden the others. */
    long patience(Route route, long now) {
        Response response = latest.get(Port.of(route));
        return response != null && now - response.at() < DELAY_LASTS
                ? Math.min(2 * response.delay(), RoundTrip.MAX.toNanos())
                : 0;
    }
}
