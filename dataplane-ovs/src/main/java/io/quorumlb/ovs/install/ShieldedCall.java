package io.quorumlb.ovs.install;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Keeps a caller's interrupt away from the shared OpenFlow connection. An interrupted request closes that connection,
 * and the node would take this for a switch restart and leave traffic.
 */
final class ShieldedCall {
    private ShieldedCall() {}

    /** A request to the switch, with its own timeout. */
    @FunctionalInterface
    interface Request<T> {
        T send() throws DatapathException;
    }

    /** Sends the request on another thread. An interrupt ends only the wait for it. */
    static <T> T run(Request<T> request) throws DatapathException {
        var task = new FutureTask<T>(request::send);
        Thread.ofVirtual().name("switch-request").start(task);
        try {
            return task.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new DatapathException(
                    DatapathException.Outcome.UNKNOWN, "interrupted while waiting for the switch", interrupted);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof DatapathException cause) {
                throw cause;
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        }
    }
}
