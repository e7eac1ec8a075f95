package io.quorumlb.ovs.openflow;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A sequence of requests that get a reply only on error, followed by a barrier with the last xid. */
final class BarrierExchange implements Exchange {
    private final int firstXid;
    private final int requests;
    private final String what;
    private final IntPredicate dispensable;
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();
    private @Nullable OpenFlowException dispensed;

    /**
     * Creates the exchange.
     *
     * @param firstXid xid of the first request
     * @param requests number of requests before the barrier
     * @param what describes the requests in error messages
     * @param dispensable selects, by index from 0, the requests whose rejection is ignored unless another request is
     *     rejected too
     */
    BarrierExchange(int firstXid, int requests, String what, IntPredicate dispensable) {
        this.firstXid = firstXid;
        this.requests = requests;
        this.what = what;
        this.dispensable = dispensable;
    }

    /** Creates an exchange in which every request must succeed. */
    BarrierExchange(int firstXid, int requests, String what) {
        this(firstXid, requests, what, _ -> false);
    }

    static int xids(int requests) {
        return requests + 1;
    }

    int barrierXid() {
        return firstXid + requests;
    }

    /** Completes on the barrier reply; fails if a request is rejected. */
    CompletableFuture<Boolean> settled() {
        return settled;
    }

    @Override
    public boolean owns(int xid) {
        return Integer.compareUnsigned(xid - firstXid, xids(requests)) < 0;
    }

    @Override
    public void receive(Message message) {
        switch (message) {
            case Message.BarrierReply(int xid) when xid == barrierXid() -> settled.complete(true);
            case Message.Failure failure
            when dispensable.test(failure.xid() - firstXid) -> dispensed = Exchange.refused(what, failure);
            case Message.Failure failure -> {
                // The first error explains the one that followed.
                OpenFlowException first = dispensed;
                settled.completeExceptionally(first == null ? Exchange.refused(what, failure) : first);
            }
            default -> throw Exchange.unexpected(message);
        }
    }

    @Override
    public void fail(OpenFlowException cause) {
        settled.completeExceptionally(cause);
    }
}
