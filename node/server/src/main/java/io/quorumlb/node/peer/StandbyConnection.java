package io.quorumlb.node.peer;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection to the port that a link does not use. It stays open, so a check costs one ping and no TLS handshake.
 * Only the link's thread uses this class.
 */
final class StandbyConnection implements AutoCloseable {
    private final Supplier<ManagedChannel> channels;
    private final LinkTimeouts timeouts;
    private final LongSupplier nanoTime;
    private @Nullable ManagedChannel channel;
    private @Nullable Future<?> ping;
    private long nextPingNanos;

    StandbyConnection(Supplier<ManagedChannel> channels, LinkTimeouts timeouts, LongSupplier nanoTime) {
        this.channels = channels;
        this.timeouts = timeouts;
        this.nanoTime = nanoTime;
        this.nextPingNanos = nanoTime.getAsLong();
    }

    /** Advances the periodic check without blocking. If one has ended, returns whether the port responded. */
    Optional<Boolean> poll() {
        if (ping == null && nanoTime.getAsLong() - nextPingNanos >= 0) {
            Duration limit = channel == null ? timeouts.handshake() : timeouts.response();
            if (channel == null) {
                channel = channels.get();
            }
            ping = HealthGrpc.newFutureStub(channel)
                    .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
                    .check(HealthCheckRequest.getDefaultInstance());
        }
        if (ping == null || !ping.isDone()) {
            return Optional.empty();
        }
        // The Raft port of a starting or stopping peer has no health service.
        boolean responded = ping.state() == Future.State.SUCCESS
                || Status.fromThrowable(ping.exceptionNow()).getCode() == Status.Code.UNIMPLEMENTED;
        ping = null;
        nextPingNanos =
                nanoTime.getAsLong() + (responded ? timeouts.standbyInterval() : timeouts.pingInterval()).toNanos();
        if (!responded) {
            close();
        }
        return Optional.of(responded);
    }

    /** Returns the channel that has just responded. The caller shuts it down. */
    ManagedChannel take() {
        ManagedChannel taken = Objects.requireNonNull(channel, "the port has not responded");
        channel = null;
        return taken;
    }

    @Override
    public void close() {
        if (channel != null) {
            take().shutdownNow();
        }
    }
}
