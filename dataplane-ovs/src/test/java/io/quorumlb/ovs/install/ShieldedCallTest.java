package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class ShieldedCallTest {
    @Test
    void interruptEndsTheWaitButNotTheRequest() {
        Thread caller = Thread.currentThread();
        var response = new Semaphore(0);
        var requestInterrupted = new CompletableFuture<Boolean>();

        assertThrows(
                DatapathException.class,
                () -> ShieldedCall.run(() -> {
                    caller.interrupt();
                    response.acquireUninterruptibly();
                    return requestInterrupted.complete(Thread.currentThread().isInterrupted());
                }));

        assertTrue(Thread.interrupted());
        response.release();
        assertFalse(requestInterrupted.join());
    }

    @Test
    void failureReachesTheCaller() {
        var failure = new DatapathException(DatapathException.Outcome.REFUSED, "rejected");
        assertSame(
                failure,
                assertThrows(
                        DatapathException.class,
                        () -> ShieldedCall.run(() -> {
                            throw failure;
                        })));
    }
}
