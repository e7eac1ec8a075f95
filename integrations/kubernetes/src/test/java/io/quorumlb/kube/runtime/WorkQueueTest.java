package io.quorumlb.kube.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.kube.reconcile.Key;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkQueueTest {
    private static final Key A = new Key.OfPool("a");
    private static final Key B = new Key.OfPool("b");

    private final WorkQueue queue = new WorkQueue();

    @Test
    void keysKeepTheirFirstPosition() {
        Stream.of(B, A, B).forEach(queue::add);
        assertEquals(Optional.of(B), queue.take(0));
        assertEquals(Optional.of(A), queue.take(0));
        assertEquals(Optional.empty(), queue.take(0));
    }

    @Test
    void aKeyMovedToTheFrontStaysThere() {
        Stream.of(A, B).forEach(queue::add);
        queue.addFirst(B);
        queue.add(B);

        assertEquals(Optional.of(B), queue.take(0));
        assertEquals(Optional.of(A), queue.take(0));
        assertEquals(Optional.empty(), queue.take(0));
    }

    @Test
    void backoffDoublesUpToItsLimitAndDelaysNoOtherKey() {
        for (long millis : List.of(250, 500, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000)) {
            queue.retry(A, 0);
            queue.add(B);
            assertEquals(Optional.of(B), queue.take(0));
            assertEquals(Optional.empty(), queue.take(millis * 1_000_000 - 1));
            assertEquals(Optional.of(A), queue.take(millis * 1_000_000));
        }
        queue.resetBackoff(A);
        queue.retry(A, 0);
        assertEquals(Optional.of(A), queue.take(250_000_000));
    }

    @Test
    void changeOvertakesAndCancelsOnlyItsOwnTimer() {
        queue.addAt(A, 10);
        queue.addAt(B, 10);
        queue.add(A);
        assertEquals(Optional.of(A), queue.take(0));
        assertEquals(Optional.of(B), queue.take(10));
        assertEquals(Optional.empty(), queue.take(10));
    }
}
