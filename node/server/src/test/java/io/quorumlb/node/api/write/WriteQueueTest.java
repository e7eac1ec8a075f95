package io.quorumlb.node.api.write;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteQueueTest {

    private final WriteQueue queue = new WriteQueue();

    @Test
    void aWriteBeyondTheLimitStartsOnlyWhenAnotherHasEnded() throws Exception {
        for (int i = 0; i < WriteQueue.IN_FLIGHT_MAX; i++) {
            assertTrue(enterWithShortDeadline());
        }
        assertFalse(enterWithShortDeadline());

        queue.leave();

        assertTrue(enterWithShortDeadline());
        assertFalse(enterWithShortDeadline());
    }

    private boolean enterWithShortDeadline() throws Exception {
        try (var timer = Executors.newSingleThreadScheduledExecutor();
                var call = Context.current().withDeadlineAfter(20, TimeUnit.MILLISECONDS, timer)) {
            return call.call(queue::enter);
        }
    }
}
