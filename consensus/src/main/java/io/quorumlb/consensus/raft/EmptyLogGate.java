package io.quorumlb.consensus.raft;

import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides which nodes a server with an empty log may respond to. Thread-safe.
 *
 * <p>A bootstrapped log is empty on the first start of a cluster, and after the loss of a disk. In the second case the
 * node would vote for a candidate that lacks committed entries. Only the other nodes know the difference, so the server
 * neither votes nor accepts entries until the sender has been asked. The log therefore stays empty across restarts. A
 * log that joins a cluster needs no check: it starts as a listener.
 */
final class EmptyLogGate implements Predicate<String> {
    private final BooleanSupplier hasEntries;
    private final Predicate<String> isFirstLog;
    private volatile boolean open;

    EmptyLogGate(LogStart start, BooleanSupplier hasEntries, Predicate<String> isFirstLog) {
        this.hasEntries = hasEntries;
        this.isFirstLog = isFirstLog;
        this.open = start == LogStart.JOIN;
    }

    /** Returns true if the server may process a message from the named node. */
    @Override
    public boolean test(String sender) {
        if (!open && hasEntries.getAsBoolean()) {
            open = true;
        }
        return open || isFirstLog.test(sender);
    }
}
