package io.quorumlb.consensus.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WebhookQueueTest {
    private static final DeliveryResult OK = DeliveryResult.of(204);
    private static final DeliveryResult FAILED = DeliveryResult.of(500);

    private final WebhookQueue empty =
            WebhookQueue.empty(TestWebhooks.webhook("ops").withAttemptsMax(2), 1);

    private static List<WebhookEvent> events(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(i -> WebhookEvent.of(WebhookEventType.MEMBER_DOWN, "m" + i))
                .toList();
    }

    @Test
    void overflowKeepsTheHeadDropsTheOldestAndReportsThem() {
        int total = EventBacklog.CAPACITY + 8;
        WebhookQueue one = empty.append(events(1, 1), 1);
        WebhookQueue queue = one.append(events(2, total), 2);
        assertEquals(one.head(), queue.head());
        assertEquals(7, queue.counters().lost());

        queue = queue.afterAttempt(OK, 3);
        assertEquals(Optional.of(new WebhookMessage(2, 9, 7, events(9, 108), 3)), queue.head());
        List<WebhookEvent> received = new ArrayList<>();
        while (queue.head().isPresent()) {
            received.addAll(queue.head().get().events());
            queue = queue.afterAttempt(OK, 4);
        }
        assertEquals(events(9, total), received);
    }

    @Test
    void aDroppedMessageIsReportedEvenIfNoEventFollows() {
        WebhookQueue queue = empty.append(events(1, 3), 1).afterAttempt(FAILED, 2);
        assertEquals(0, queue.counters().lost());
        for (int i = 0; i < 5; i++) {
            queue = queue.afterAttempt(FAILED, 3);
            assertEquals(Optional.of(new WebhookMessage(2, 4, 3, List.of(), 3)), queue.head());
        }
        assertEquals(3, queue.counters().lost());
        assertEquals(Optional.empty(), queue.afterAttempt(OK, 4).head());
        assertEquals(
                Optional.of(new WebhookMessage(3, 4, 3, events(4, 4), 5)),
                queue.append(events(4, 4), 4).afterAttempt(FAILED, 5).head());
    }

    @Test
    void withoutALimitTheHeadStaysUntilTheBacklogIsFull() {
        WebhookQueue queue = empty.withWebhook(empty.webhook().withAttemptsMax(Webhook.UNLIMITED))
                .append(events(1, 1), 1)
                .append(events(2, EventBacklog.CAPACITY), 1);
        for (int i = 0; i < 20_000; i++) {
            queue = queue.afterAttempt(FAILED, 2);
        }
        assertEquals(EventBacklog.CAPACITY, queue.size());
        assertEquals(0, queue.counters().lost());

        queue = queue.append(events(0, 0), 3).afterAttempt(FAILED, 4);
        assertEquals(Optional.of(new WebhookMessage(2, 2, 1, events(2, 101), 4)), queue.head());
    }

    @Test
    void gonePausesWithoutLoss() {
        WebhookQueue queue =
                empty.append(events(1, 1), 1).afterAttempt(FAILED, 2).afterAttempt(DeliveryResult.of(410), 3);
        assertTrue(queue.webhook().paused());
        assertEquals(1, queue.size());
    }
}
