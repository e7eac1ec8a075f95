package io.quorumlb.ovs.openflow;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;

/** The deadline of a call, on the monotonic clock. Used by one thread. */
final class Deadline {
    private final Duration timeout;
    private long end;

    private Deadline(Duration timeout, long end) {
        this.timeout = timeout;
        this.end = end;
    }

    static Deadline in(Duration timeout) {
        return new Deadline(timeout, System.nanoTime() + timeout.toNanos());
    }

    /** Returns the nanoseconds left, zero if it has passed. */
    long remainingNanos() {
        return Math.max(0, end - System.nanoTime());
    }

    OpenFlowException timeoutOf(String operation) {
        return new OpenFlowException(
                OpenFlowException.Kind.TIMEOUT, operation + " timed out after " + timeout.toMillis() + " ms");
    }

    /**
     * Waits for a response. A timeout closes the connection.
     *
     * @param operation describes the operation in error messages
     * @throws OpenFlowException if the operation failed, or the deadline passed
     */
    <T> T await(Future<T> response, String operation, SwitchHandler handler) throws OpenFlowException {
        try {
            return response.get(remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            OpenFlowException timedOut = timeoutOf(operation);
            handler.fail(timedOut);
            throw timedOut;
        } catch (InterruptedException interrupted) {
            throw interrupted(interrupted, handler);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof OpenFlowException known) {
                throw known;
            }
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            var unreachable =
                    new OpenFlowException(OpenFlowException.Kind.UNREACHABLE, operation + " failed: " + cause, cause);
            handler.fail(unreachable);
            throw unreachable;
        }
    }

    /**
     * Waits for a multipart response. The timeout applies to the gap between parts, not to the whole response.
     *
     * @param parts supplies the number of parts received
     */
    <T> T await(Future<T> response, IntSupplier parts, String operation, SwitchHandler handler)
            throws OpenFlowException {
        int known = -1;
        while (!response.isDone() && known != parts.getAsInt()) {
            known = parts.getAsInt();
            end = System.nanoTime() + timeout.toNanos();
            try {
                return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                // Unless a part has arrived meanwhile, the final wait reports the timeout.
            } catch (InterruptedException interrupted) {
                throw interrupted(interrupted, handler);
            } catch (ExecutionException _) {
                break;
            }
        }
        return await(response, operation, handler);
    }

    /** Closes the connection, whose state is now unknown, and returns the exception to throw. */
    static OpenFlowException interrupted(InterruptedException cause, SwitchHandler handler) {
        Thread.currentThread().interrupt();
        var failure = new OpenFlowException(
                OpenFlowException.Kind.UNREACHABLE, "the call to the switch was interrupted", cause);
        handler.fail(failure);
        return failure;
    }
}
