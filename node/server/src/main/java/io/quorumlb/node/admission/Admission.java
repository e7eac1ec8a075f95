package io.quorumlb.node.admission;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.connection.HttpDeadline;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays or rejects API calls before their handlers run, so that an overloaded node keeps CPU time for Raft, gossip and
 * probes. Thread priorities cannot do that: a CPU quota stops all threads of the process at once.
 *
 * <p>It belongs inside access control, which identifies the caller. Thread-safe.
 */
public final class Admission implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /** At most about the handshakes that one core completes. */
    private static final Duration HANDSHAKE_INTERVAL = Duration.ofMillis(4);

    private static final Duration STARVED_HANDSHAKE_INTERVAL = Duration.ofMillis(100);

    private final Signals signals;
    private final LongSupplier nanoTime;
    private final RateLimiter rates;
    private final WriteBacklog backlog = new WriteBacklog();
    private final Map<CallClass, Long> rejected = new EnumMap<>(CallClass.class);
    private long nextLog;

    /**
     * The state of the node, read for every call.
     *
     * @param starved true while this node is short of CPU time
     * @param leaderStarved true while the leader reports that it is
     * @param hasLeader false during an election, when writes are late without any overload
     */
    public record Signals(BooleanSupplier starved, BooleanSupplier leaderStarved, BooleanSupplier hasLeader) {}

    public Admission(Signals signals, LongSupplier nanoTime) {
        this.signals = signals;
        this.nanoTime = nanoTime;
        this.nextLog = nanoTime.getAsLong();
        this.rates = new RateLimiter(nextLog);
    }

    /** Returns the time that a client port leaves between two TLS handshakes. */
    public Duration handshakeInterval() {
        return signals.starved().getAsBoolean() ? STARVED_HANDSHAKE_INTERVAL : HANDSHAKE_INTERVAL;
    }

    /** Returns the number of rejected calls since the start. */
    public synchronized long rejected(CallClass kind) {
        return rejected.getOrDefault(kind, 0L);
    }

    /** Returns the writes per second that one caller may make; empty while there is no limit. */
    public OptionalDouble rateLimit() {
        return rates.limit(nanoTime.getAsLong());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var admitted = new AdmittedCall<>(call);
        return admitted.guard(next.startCall(admitted, headers));
    }

    private RateLimiter.Decision decide(RateLimiter.Key key, CallCost cost, Duration waitMax) {
        long now = nanoTime.getAsLong();
        boolean congested = signals.hasLeader().getAsBoolean() && backlog.isCongested(now);
        if (congested && cost.write() && backlog.contains(key)) {
            return rates.reject(key, now);
        }
        boolean overloaded =
                signals.starved().getAsBoolean() || signals.leaderStarved().getAsBoolean() || congested;
        return rates.admit(key, cost.units(), waitMax, overloaded, now);
    }

    private synchronized void recordRejection(RateLimiter.Key key, String method) {
        rejected.merge(key.kind(), 1L, Long::sum);
        long now = nanoTime.getAsLong();
        if (now - nextLog >= 0) {
            nextLog = now + LOG_INTERVAL_NANOS;
            LOG.warn(
                    "event=api-overloaded rejecting API calls caller='{}' method={} cause={} rejected={}",
                    key.caller(),
                    method,
                    cause(now),
                    rejected.values().stream().mapToLong(Long::longValue).sum());
        }
    }

    private String cause(long now) {
        if (backlog.isCongested(now)) {
            return "slow-commits";
        }
        return signals.leaderStarved().getAsBoolean() ? "leader-cpu" : "cpu";
    }

    /** Holds a request back until it is admitted, and charges its response. */
    private final class AdmittedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final String method;
        private volatile Optional<CallCost> cost = Optional.empty();
        private volatile Optional<RateLimiter.Key> payer = Optional.empty();

        AdmittedCall(ServerCall<Q, R> call) {
            super(call);
            method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        }

        @Override
        public void sendMessage(R response) {
            // A watch sends the changes of other callers.
            if (getMethodDescriptor().getType().serverSendsOneMessage()) {
                payer.ifPresent(key -> rates.charge(key, CallCost.unitsOf((Message) response), nanoTime.getAsLong()));
            }
            super.sendMessage(response);
        }

        Listener<Q> guard(Listener<Q> handler) {
            return new SimpleForwardingServerCallListener<>(handler) {
                @Override
                public void onMessage(Q request) {
                    cost = Optional.of(CallCost.of(method, (Message) request));
                    super.onMessage(request);
                }

                @Override
                public void onHalfClose() {
                    cost.ifPresentOrElse(known -> run(known, super::onHalfClose), super::onHalfClose);
                }
            };
        }

        private void run(CallCost known, Runnable handler) {
            String caller = CallContext.author()
                    .map(author -> author.caller().quotaKey())
                    .orElse("");
            var key = RateLimiter.Key.of(caller, known.kind(), method);
            try {
                switch (decide(key, known, withinDeadline(RateLimiter.WAIT_MAX))) {
                    case RateLimiter.Decision.Admit(Duration delay) -> {
                        pause(delay);
                        payer = Optional.of(key);
                        start(key, known, handler);
                    }
                    case RateLimiter.Decision.Reject(Duration retryAfter, Duration hold) -> {
                        recordRejection(key, method);
                        pause(withinDeadline(hold));
                        fail(ApiErrors.overloaded(retryAfter));
                    }
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                fail(ApiErrors.stopping());
            }
        }

        private void start(RateLimiter.Key key, CallCost known, Runnable handler) {
            if (Context.current().isCancelled()) {
                fail(ApiErrors.cancelled());
            } else if (known.write()) {
                try (var _ = backlog.begin(key, nanoTime.getAsLong())) {
                    handler.run();
                }
            } else {
                handler.run();
            }
        }

        /** Shortens a delay so that the call keeps three quarters of its time. */
        private Duration withinDeadline(Duration delay) {
            return Optional.ofNullable(Context.current().getDeadline())
                    .or(() -> Optional.ofNullable(getAttributes().get(HttpDeadline.KEY)))
                    .map(deadline -> Duration.ofNanos(
                            Math.clamp(deadline.timeRemaining(TimeUnit.NANOSECONDS) / 4, 0, delay.toNanos())))
                    .orElse(delay);
        }

        private static void pause(Duration time) throws InterruptedException {
            if (time.isPositive()) {
                Thread.sleep(time);
            }
        }

        private void fail(StatusRuntimeException error) {
            close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        }
    }
}
