package io.quorumlb.consensus.webhook;

import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The committed counters of a webhook. Times are milliseconds since 1970, or 0 for never.
 *
 * @param delivered the number of acknowledged events
 * @param deliveredMillis the time of the last successful attempt
 * @param lost the number of dropped events
 * @param lostMillis the time of the last loss
 * @param failures the number of failed attempts
 * @param consecutiveFailures the failures since the last success, update or test, which determine the backoff
 * @param error the reason why the last attempt failed; empty if it succeeded
 */
@RecordBuilder
public record DeliveryCounters(
        long delivered,
        long deliveredMillis,
        long lost,
        long lostMillis,
        long failures,
        long consecutiveFailures,
        String error)
        implements DeliveryCountersBuilder.With {
    static final DeliveryCounters ZERO = new DeliveryCounters(0, 0, 0, 0, 0, 0, "");

    DeliveryCounters afterSuccess(int events, long millis) {
        return new DeliveryCounters(delivered + events, millis, lost, lostMillis, failures, 0, "");
    }

    DeliveryCounters afterFailure(String reason) {
        return with().failures(failures + 1)
                .consecutiveFailures(consecutiveFailures + 1)
                .error(reason)
                .build();
    }

    DeliveryCounters afterLoss(long events, long millis) {
        return events == 0
                ? this
                : with().lost(lost + events).lostMillis(millis).build();
    }
}
