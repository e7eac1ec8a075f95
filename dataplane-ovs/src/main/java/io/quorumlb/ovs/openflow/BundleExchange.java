package io.quorumlb.ovs.openflow;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Fills and commits a bundle. Its xids are, in order: open, one per flow-mod, close, commit, discard, barrier. */
final class BundleExchange implements Exchange {
    private final int firstXid;
    private final int bundle;
    private final int mods;
    private final IntFunction<String> modName;
    private final CompletableFuture<Boolean> filled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> completion = new CompletableFuture<>();
    private volatile @Nullable OpenFlowException rejection;
    private boolean committed;

    /**
     * Creates the exchange.
     *
     * @param firstXid xid of the open request
     * @param bundle bundle ID
     * @param mods number of flow-mods
     * @param modName describes the flow-mod at an index in error messages
     */
    BundleExchange(int firstXid, int bundle, int mods, IntFunction<String> modName) {
        this.firstXid = firstXid;
        this.bundle = bundle;
        this.mods = mods;
        this.modName = modName;
    }

    static int xids(int mods) {
        return mods + 5;
    }

    int modXid(int index) {
        return firstXid + 1 + index;
    }

    int closeXid() {
        return firstXid + mods + 1;
    }

    int commitXid() {
        return firstXid + mods + 2;
    }

    int discardXid() {
        return firstXid + mods + 3;
    }

    int barrierXid() {
        return firstXid + mods + 4;
    }

    /** Completes with true when the switch has accepted all flow-mods; fails on the first rejection. */
    CompletableFuture<Boolean> filled() {
        return filled;
    }

    /** Completes on the barrier reply, with whether the bundle was committed. */
    CompletableFuture<Boolean> completion() {
        return completion;
    }

    /** Returns the first rejection, or null if there was none. */
    @Nullable
    OpenFlowException rejection() {
        return rejection;
    }

    @Override
    public boolean owns(int xid) {
        return Integer.compareUnsigned(xid - firstXid, xids(mods)) < 0;
    }

    @Override
    public void receive(Message message) {
        switch (message) {
            case Message.BundleControl(int xid, int id, BundleStep step) when id == bundle -> step(xid, step, message);
            case Message.BarrierReply(int xid) when xid == barrierXid() -> completion.complete(committed);
            case Message.Failure failure -> onError(failure);
            default -> throw Exchange.unexpected(message);
        }
    }

    private void step(int xid, BundleStep step, Message message) {
        if (step == BundleStep.CLOSE_REPLY && xid == closeXid()) {
            filled.complete(true);
        } else if (step == BundleStep.COMMIT_REPLY && xid == commitXid()) {
            committed = true;
        } else if (!(step == BundleStep.OPEN_REPLY && xid == firstXid)
                && !(step == BundleStep.DISCARD_REPLY && xid == discardXid())) {
            throw Exchange.unexpected(message);
        }
    }

    private void onError(Message.Failure failure) {
        // The first error is the cause. Later ones, such as the failed commit, are its consequences.
        if (rejection == null) {
            int index = failure.xid() - firstXid - 1;
            String description = index >= 0 && index < mods ? modName.apply(index) : "the bundle";
            OpenFlowException first = Exchange.rejected(description, failure);
            rejection = first;
            filled.completeExceptionally(first);
        }
    }

    @Override
    public void fail(OpenFlowException cause) {
        filled.completeExceptionally(cause);
        completion.completeExceptionally(cause);
    }
}
