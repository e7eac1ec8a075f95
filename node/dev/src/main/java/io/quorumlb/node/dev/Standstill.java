package io.quorumlb.node.dev;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Blocks a frozen node's loop and its client calls. */
final class Standstill implements ServerInterceptor {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition over = lock.newCondition();
    private boolean still;

    /** Closes the gate. */
    void begin() {
        set(true);
    }

    /** Opens the gate and releases all waiting threads. */
    void end() {
        set(false);
    }

    private void set(boolean wanted) {
        lock.lock();
        try {
            still = wanted;
            over.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Blocks until the node is thawed or the thread is interrupted. */
    void pass() {
        lock.lock();
        try {
            while (still) {
                over.await();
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
        pass();
        return next.startCall(call, headers);
    }
}
