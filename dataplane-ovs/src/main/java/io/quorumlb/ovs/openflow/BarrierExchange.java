package io.quorumlb.ovs.openflow;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A sequence of requests that get a reply only on error, followed by a barrier with the last xid. */
final class BarrierExchange implements Exchange {
    private final int firstXid;
    private final int requests;
    private final String description;
    private final IntPredicate mayFail;
    private final CompletableFuture<Boolean> completion = new CompletableFuture<>();
    private @Nullable OpenFlowException toleratedError;

    /**
     * Creates the exchange.
     *
     * @param firstXid xid of the first request
     * @param requests number of requests before the barrier
     * @param description describes the requests in error messages
     * @param mayFail selects, by index from 0, the requests whose rejection is ignored unless another request is
     *     rejected too
     */
    BarrierExchange(int firstXid, int requests, String description, IntPredicate mayFail) {
        this.firstXid = firstXid;
        this.requests = requests;
        this.description = description;
        this.mayFail = mayFail;
    }

    /** Creates an exchange in which every request must succeed. */
    BarrierExchange(int firstXid, int requests, String description) {
        this(firstXid, requests, description, _ -> false);
    }

    static int xids(int requests) {
        return requests + 1;
    }

    int barrierXid() {
        return firstXid + requests;
    }

    /** Completes on the barrier reply; fails if a request is rejected. */
    CompletableFuture<Boolean> completion() {
        return completion;
    }

    @Override
    public boolean owns(int xid) {
        return Integer.compareUnsigned(xid - firstXid, xids(requests)) < 0;
    }

    @Override
    public void receive(Message message) {
        switch (message) {
            case Message.BarrierReply(int xid) when xid == barrierXid() -> completion.complete(true);
            case Message.Failure failure
            when mayFail.test(failure.xid() - firstXid) -> toleratedError = Exchange.rejected(description, failure);
            case Message.Failure failure -> {
                // The first error explains the one that followed.
                OpenFlowException first = toleratedError;
                completion.completeExceptionally(first == null ? Exchange.rejected(description, failure) : first);
            }
            default -> throw Exchange.unexpected(message);
        }
    }

    @Override
    public void fail(OpenFlowException cause) {
        completion.completeExceptionally(cause);
    }
}
