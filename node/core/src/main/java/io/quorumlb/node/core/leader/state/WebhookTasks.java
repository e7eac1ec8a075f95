package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leader's progress with webhooks. Losing it costs at most one duplicate message per webhook.
 *
 * @param attempts the latest attempt per stream
 * @param observeAt the earliest time of the next observation of services and nodes
 * @param unconfirmed the subjects that differed from their recorded state in the last observation, each with the
 *     time since which it does
 */
@RecordBuilder
public record WebhookTasks(
        SortedMap<Long, Attempt> attempts, MonotonicTime observeAt, SortedMap<String, MonotonicTime> unconfirmed)
        implements WebhookTasksBuilder.With {
    /** An attempt to send the head of a queue. */
    public sealed interface Attempt {
        /** The request is in flight. The shell always reports a result. */
        record Sending() implements Attempt {}

        /**
         * The request has ended.
         *
         * @param version the queue's version when it was sent
         * @param retryAfter the delay that the receiver has requested
         */
        record Finished(long version, DeliveryResult result, Duration retryAfter, MonotonicTime at)
                implements Attempt {}
    }

    public WebhookTasks {
        attempts = Collections.unmodifiableSortedMap(new TreeMap<>(attempts));
        unconfirmed = Collections.unmodifiableSortedMap(new TreeMap<>(unconfirmed));
    }

    static WebhookTasks initial(MonotonicTime now) {
        return new WebhookTasks(new TreeMap<>(), now, new TreeMap<>());
    }
}
