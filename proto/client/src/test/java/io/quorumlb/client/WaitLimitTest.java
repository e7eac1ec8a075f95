package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WaitLimitTest {
    private final WaitLimit request = WaitLimit.of(Duration.ofHours(3));
    private final WaitLimit attempt = request.next(Duration.ofHours(1));

    @Test
    void socketThatTimesOutEarlyUsesUpExactlyItsLimit() {
        assertThrows(
                SocketTimeoutException.class,
                () -> attempt.await(_ -> {
                    throw new SocketTimeoutException();
                }));
        assertTrue(attempt.isExpired());
        assertEquals(Duration.ofHours(2), request.remaining());
    }

    @Test
    void otherErrorLeavesTheRemainingTime() {
        assertThrows(
                ConnectException.class,
                () -> attempt.await(_ -> {
                    throw new ConnectException();
                }));
        assertFalse(attempt.isExpired());
    }
}
