package io.quorumlb.client;

import io.grpc.Deadline;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Converts between durations and gRPC's monotonic deadlines. */
final class Deadlines {
    private Deadlines() {}

    static Deadline after(Duration time) {
        return Deadline.after(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS);
    }

    /** Returns the remaining time; zero once the deadline has passed. */
    static Duration remaining(Deadline deadline) {
        return Duration.ofNanos(Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    /** Returns the remaining time as a socket timeout. Never returns 0, which would mean no timeout. */
    static int socketTimeout(Deadline deadline) throws SocketTimeoutException {
        if (deadline.isExpired()) {
            throw new SocketTimeoutException("deadline exceeded");
        }
        return Math.clamp(remaining(deadline).toMillis(), 1, Integer.MAX_VALUE);
    }

    static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
