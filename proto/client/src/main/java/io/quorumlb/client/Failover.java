package io.quorumlb.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorumlb.client.EndpointFailure.Kind;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends each request to one endpoint after another, starting with the one that responded last. Thread-safe. */
final class Failover implements AutoCloseable {
    /** The time to reach a node in the first round while alternatives remain. Later rounds allow multiples of it. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);

    /** The cluster remembers a request ID for ten minutes; a later retry could apply the write again. */
    private static final Duration WRITE_TIMEOUT_MAX = Duration.ofMinutes(9);

    /** No retry at an overloaded node starts with less time, because a timeout would leave its outcome unknown. */
    private static final Duration SHED_RETRY_MIN = Duration.ofSeconds(3);

    /** With less time a node has no real chance: no retry starts, and a timeout is not reported as the node's failure. */
    private static final Duration ATTEMPT_MIN = Duration.ofMillis(200);

    private static final long BACKOFF_STEP_MILLIS = 100;
    private static final long BACKOFF_MAX_MILLIS = 2_000;

    /**
     * Errors that a node returns without looking up the request ID, so they reveal nothing about an earlier attempt.
     */
    private static final Set<Status.Code> BEFORE_LOOKUP = EnumSet.of(
            Status.Code.UNAUTHENTICATED,
            Status.Code.PERMISSION_DENIED,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.UNIMPLEMENTED);

    /** Errors that can occur after a write was proposed. */
    private static final Set<Status.Code> INDEFINITE =
            EnumSet.of(Status.Code.INTERNAL, Status.Code.DATA_LOSS, Status.Code.CANCELLED);

    private final List<NodeClient> nodes;
    private final Optional<Supplier<String>> token;
    private final int rounds;
    private final Consumer<EndpointFailure> listener;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile int preferred;

    /**
     * The timeouts of one request.
     *
     * @param total the time for all attempts
     * @param perEndpoint the maximum time for a response while alternatives remain
     * @param serverWait the additional time for which each node may hold the request open
     */
    record Limits(WaitLimit total, Duration perEndpoint, Duration serverWait) {}

    Failover(List<NodeClient> nodes, Optional<Supplier<String>> token, int rounds, Consumer<EndpointFailure> listener) {
        this.nodes = nodes;
        this.token = token;
        this.rounds = rounds;
        this.listener = listener;
    }

    /**
     * Returns the first response.
     *
     * @throws QuorumlbException if there is none
     */
    ByteString call(Request request, Limits limits) {
        if (closed.getCount() == 0) {
            throw new IllegalStateException("the client is closed");
        }
        return new Call(request, limits).run();
    }

    /** Returns all nodes, starting with the preferred one. */
    List<NodeClient> nodes() {
        int first = preferred;
        NodeClient[] ordered = new NodeClient[nodes.size()];
        for (int i = 0; i < ordered.length; i++) {
            ordered[i] = nodes.get((first + i) % ordered.length);
        }
        return List.of(ordered);
    }

    /** Makes later requests start at a node. */
    void prefer(NodeClient node) {
        preferred = nodes.indexOf(node);
    }

    /** Sends a read request to one node, once. Returns empty if it cannot be sent, or the node fails or rejects it. */
    Optional<ByteString> tryOnce(NodeClient node, Request request, Duration timeout) {
        try {
            return node.call(request, token.map(Supplier::get), WaitLimit.of(timeout), timeout, () -> timeout)
                            instanceof CallAttempt.Responded(var response)
                    ? Optional.of(response)
                    : Optional.empty();
        } catch (CredentialsException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        nodes.forEach(NodeClient::close);
    }

    /** The attempts of one request. */
    private final class Call {
        private final Request request;
        private final Limits limits;
        private final Optional<String> bearer = token.map(Supplier::get);
        private final SequencedMap<Endpoint, EndpointFailure> failures = new LinkedHashMap<>();

        /** The retry hints of the nodes that shed the request in the current round. */
        private final Map<NodeClient, Duration> hints = new HashMap<>();

        private final long startNanos = System.nanoTime();
        private WaitLimit limit;
        private boolean mayBeExecuted;
        private boolean shed;
        private boolean attempted;

        Call(Request request, Limits limits) {
            this.request = request;
            this.limits = limits;
            Duration total = limits.total().remaining();
            limit = limits.total().next(request.isWrite() ? WaitLimit.min(total, WRITE_TIMEOUT_MAX) : total);
        }

        ByteString run() {
            for (int round = 1; ; round++) {
                Optional<ByteString> response = tryAll(round);
                // The stub would replace the response of an interrupted thread with an untyped error.
                if (response.isPresent() && !Thread.currentThread().isInterrupted()) {
                    return response.get();
                }
                Optional<Duration> hint = shortestHint();
                if (hint.isPresent()) {
                    awaitHint(hint.get());
                    continue;
                }
                if (round >= rounds || isOver() || failures.values().stream().noneMatch(EndpointFailure::isTransient)) {
                    throw failure();
                }
                listener.accept(failures.sequencedValues().getLast());
                backOff(round);
            }
        }

        private Optional<ByteString> tryAll(int round) {
            // An attempt that a node has shed does not count.
            List<NodeClient> ordered = nodes().stream()
                    .filter(node -> round <= rounds || hints.containsKey(node))
                    .toList();
            hints.clear();
            for (int i = 0; i < ordered.size() && !isOver(); i++) {
                NodeClient node = ordered.get(i);
                // While another round may follow, the last node must not use up the time either.
                int shares = Math.max(ordered.size() - i, round < rounds ? 2 : 1);
                if (shed) {
                    long affordable = limit.remaining().dividedBy(SHED_RETRY_MIN);
                    if (affordable == 0 && !hints.isEmpty()) {
                        break;
                    }
                    shares = Math.clamp(affordable, 1, shares);
                }
                shares = Math.clamp(limit.remaining().dividedBy(ATTEMPT_MIN), 1, shares);
                boolean hurried = limit.remaining().compareTo(ATTEMPT_MIN) < 0;
                if (i > 0) {
                    listener.accept(failures.sequencedValues().getLast());
                }
                attempted = true;
                switch (attempt(node, round, shares)) {
                    case CallAttempt.Responded(ByteString response) -> {
                        prefer(node);
                        mayBeExecuted = true;
                        return Optional.of(response);
                    }
                    case CallAttempt.Rejected(RejectedException error) -> {
                        prefer(node);
                        throw rejection(node, error);
                    }
                    case CallAttempt.Failed(EndpointFailure failure) -> {
                        record(failure);
                        if (hurried && limit.isExpired()) {
                            failures.remove(failure.endpoint());
                        }
                    }
                    case CallAttempt.Shed(EndpointFailure failure, Duration retryAfter) -> {
                        record(failure);
                        hints.put(node, retryAfter);
                        shed = true;
                    }
                }
            }
            return Optional.empty();
        }

        private CallAttempt attempt(NodeClient node, int round, int shares) {
            // No other node gets a request that must not be repeated, once this one has accepted it.
            int responseShares = request.isIdempotent() ? shares : 1;
            Duration usedBefore = limit.used();
            CallAttempt attempt;
            try {
                attempt = node.call(
                        request,
                        bearer,
                        limit,
                        share(shares, CONNECT_TIMEOUT.multipliedBy(round)),
                        () -> share(responseShares, limits.perEndpoint()).plus(limits.serverWait()));
            } catch (CredentialsException e) {
                // This exception means that nothing was written, so it must not hide an unknown outcome.
                if (!mayBeExecuted || !request.isWrite()) {
                    throw e;
                }
                return new CallAttempt.Failed(new EndpointFailure(node.endpoint(), Kind.MISCONFIGURED, e.getMessage()));
            }

            if (attempt instanceof CallAttempt.Failed(var failure) && failure.kind() == Kind.UNKNOWN_OUTCOME) {
                Duration held = WaitLimit.min(limit.used().minus(usedBefore), limits.serverWait());
                limit = limit.next(limit.total().minus(limit.used()).plus(held));
            }
            return attempt;
        }

        /** Returns one share of the remaining time. The maximum applies only while there are other shares. */
        private Duration share(int shares, Duration max) {
            return shares == 1
                    ? limit.remaining()
                    : WaitLimit.min(limit.remaining().dividedBy(shares), max);
        }

        private void record(EndpointFailure failure) {
            mayBeExecuted |= failure.kind() == Kind.UNKNOWN_OUTCOME;
            failures.putLast(failure.endpoint(), failure);
        }

        private QuorumlbException rejection(NodeClient node, RejectedException error) {
            boolean indefinite = INDEFINITE.contains(error.code());
            boolean ignoresEarlierAttempt = request.requestId().isEmpty() || BEFORE_LOOKUP.contains(error.code());
            if (!request.isWrite() || !(indefinite || (mayBeExecuted && ignoresEarlierAttempt))) {
                return error;
            }
            record(new EndpointFailure(
                    node.endpoint(),
                    indefinite ? Kind.UNKNOWN_OUTCOME : Kind.UNAVAILABLE,
                    error.getMessage(),
                    Optional.of(error.code())));
            return failure();
        }

        private QuorumlbException failure() {
            List<EndpointFailure> all = List.copyOf(failures.values());
            if (mayBeExecuted && request.isWrite()) {
                return new UnknownOutcomeException(request.requestId().orElse(""), all);
            }
            boolean untried = nodes.stream().anyMatch(node -> !failures.containsKey(node.endpoint()));
            return new UnavailableException(all, shortestHint(), untried && isOutOfTime());
        }

        private Optional<Duration> shortestHint() {
            return hints.values().stream().min(Comparator.naturalOrder());
        }

        /** Waits for up to a quarter longer than the hint, so that clients do not return together. */
        private void awaitHint(Duration hint) {
            long millis = Math.max(hint.toMillis(), BACKOFF_STEP_MILLIS);
            Duration pause = Duration.ofMillis(ThreadLocalRandom.current().nextLong(millis, millis + millis / 4 + 1));
            if (isOver() || limit.remaining().compareTo(pause.plus(SHED_RETRY_MIN)) < 0) {
                throw failure();
            }
            listener.accept(failures.sequencedValues().getLast());
            sleep(pause);
            if (isOver()) {
                throw failure();
            }
        }

        private boolean isOutOfTime() {
            return attempted ? limit.remaining().compareTo(ATTEMPT_MIN) < 0 : limit.isExpired();
        }

        private boolean isOver() {
            // The cluster forgets a request ID in real time, also while this process is paused.
            boolean tooOld = request.isWrite() && System.nanoTime() - startNanos > WRITE_TIMEOUT_MAX.toNanos();
            return isOutOfTime()
                    || tooOld
                    || (mayBeExecuted && !request.isIdempotent())
                    || closed.getCount() == 0
                    || Thread.currentThread().isInterrupted();
        }

        private void backOff(int round) {
            long millis = Math.min(BACKOFF_MAX_MILLIS, BACKOFF_STEP_MILLIS * round);
            sleep(Duration.ofMillis(ThreadLocalRandom.current().nextLong(millis / 2, millis + 1)));
        }

        private void sleep(Duration pause) {
            var _ = limit.counting(() -> {
                try {
                    return closed.await(WaitLimit.min(pause, limit.remaining()).toNanos(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            });
        }
    }
}
