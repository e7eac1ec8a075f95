package io.quorumlb.node.access;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.node.connection.GrpcConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * The resources that one call holds: a call slot, a slot for receiving, its request bytes and its unread response
 * bytes. A caller that is too slow to send the request or to read the response loses its connection.
 */
final class CallResources {
    private final Caller caller;
    private final CallerQuota slots;
    private final CallerQuota arriving;
    private final CallerQuota requests;
    private final CallerQuota responses;
    private final Optional<GrpcConnection> connection;
    private final Duration transferTimeout;
    private Optional<Future<?>> timeout;
    private boolean arrived;
    private long requestBytes;
    private long responseBytes;
    private boolean ended;

    CallResources(
            Caller caller,
            CallerQuota slots,
            CallerQuota arriving,
            CallerQuota requests,
            CallerQuota responses,
            Optional<GrpcConnection> connection,
            Duration transferTimeout) {
        this.caller = caller;
        this.slots = slots;
        this.arriving = arriving;
        this.requests = requests;
        this.responses = responses;
        this.connection = connection;
        this.transferTimeout = transferTimeout;
        this.timeout = connection.map(it -> it.closeAfter(transferTimeout));
    }

    private void arrived() {
        if (!arrived) {
            arrived = true;
            arriving.release(caller, 1);
            timeout.ifPresent(it -> it.cancel(false));
        }
    }

    /** Reserves the request's bytes. Returns false if the caller's quota is exhausted. */
    synchronized boolean reserveRequest(long size) {
        arrived();
        boolean reserved = !ended && requests.tryAcquire(caller, size);
        requestBytes += reserved ? size : 0;
        return reserved;
    }

    /**
     * Reserves the bytes of a response.
     *
     * @param size in bytes
     * @param earlierRead true if the caller has read all earlier responses
     * @return false if the caller has too many unread responses
     */
    synchronized boolean reserveResponse(long size, boolean earlierRead) {
        if (earlierRead) {
            releaseResponseBytes();
        }
        boolean reserved = !ended && responses.tryAcquire(caller, size);
        responseBytes += reserved ? size : 0;
        return reserved;
    }

    /** Marks the response as complete and starts the caller's time to read it. */
    synchronized void responseComplete() {
        arrived();
        if (!ended) {
            timeout = connection.map(it -> it.closeAfter(transferTimeout));
        }
    }

    /** Releases everything, once the caller has read the response or disconnected. */
    synchronized void end() {
        arrived();
        if (!ended) {
            ended = true;
            releaseResponseBytes();
            if (requestBytes > 0) {
                requests.release(caller, requestBytes);
            }
            slots.release(caller, 1);
            timeout.ifPresent(it -> it.cancel(false));
        }
    }

    private void releaseResponseBytes() {
        if (responseBytes > 0) {
            responses.release(caller, responseBytes);
            responseBytes = 0;
        }
    }
}
