package io.quorumlb.node.dev;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Blocks a frozen node's loop and its client calls. */
final class FreezeGate implements ServerInterceptor {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition thawed = lock.newCondition();
    private boolean frozen;

    /** Closes the gate. */
    void freeze() {
        set(true);
    }

    /** Opens the gate and releases all waiting threads. */
    void thaw() {
        set(false);
    }

    private void set(boolean value) {
        lock.lock();
        try {
            frozen = value;
            thawed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Blocks until the node is thawed or the thread is interrupted. */
    void awaitThaw() {
        lock.lock();
        try {
            while (frozen) {
                thawed.await();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        awaitThaw();
        return next.startCall(call, headers);
    }
}
