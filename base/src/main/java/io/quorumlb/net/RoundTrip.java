package io.quorumlb.net;

import java.time.Duration;

/** The distance of the clients and members that every wait for one of them allows for. */
public final class RoundTrip {
    /** A round trip of 2 s, and a fifth of it for jitter. An earlier silence proves nothing. */
    public static final Duration MAX = Duration.ofMillis(2400);

    private RoundTrip() {}
}
