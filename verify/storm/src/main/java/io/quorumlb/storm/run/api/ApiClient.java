package io.quorumlb.storm.run.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Deadline;
import io.quorumlb.client.EndpointFailure;
import io.quorumlb.client.RejectedException;
import io.quorumlb.client.UnavailableException;
import io.quorumlb.client.UnknownOutcomeException;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.run.plan.Dice;
import io.quorumlb.storm.run.plan.Layout;
import io.quorumlb.storm.run.record.Recorder;
import io.quorumlb.storm.run.record.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One sequential caller of the API. It records every attempt as a {@link Call}. Not thread-safe. */
public final class ApiClient {
    /** A node retries a write by itself for 5 s. */
    static final Duration TIMEOUT = Duration.ofSeconds(6);

    static final Duration RETRY_PAUSE = Duration.ofMillis(300);

    /** Longer than any round's faults, and far shorter than the ten minutes for which a request ID is kept. */
    private static final Duration RETRY_LIMIT = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final Recorder recorder;
    private final String name;
    private final Dice dice;

    public ApiClient(Cluster cluster, Recorder recorder, long seed, String name) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.name = name;
        this.dice = new Dice(seed, name + " nodes");
    }

    /** Returns true if a write may have been applied although the call failed. */
    static boolean isUnknown(Call call) {
        return call.code().equals("UNKNOWN") || call.code().equals("DEADLINE_EXCEEDED");
    }

    /** Returns true if the call failed, but another node or a later attempt may give a result. */
    static boolean isRetryable(Call call) {
        return isUnknown(call)
                || call.code().equals("UNAVAILABLE")
                || call.code().equals("RESOURCE_EXHAUSTED");
    }

    /** Returns the response of a call; empty if it failed. */
    public static <R extends Message> Optional<R> response(Call call, Class<R> type) {
        return call.response().map(type::cast);
    }

    /** Returns why a call failed. */
    public static String failure(Call call) {
        return "%s at %s: %s: %s".formatted(call.method(), call.node(), call.code(), call.error());
    }

    String name() {
        return name;
    }

    String randomNode() {
        return dice.pick(Layout.NODES);
    }

    /** Makes one attempt with the usual timeout. */
    public Call call(String node, Message request) {
        return call(node, request, TIMEOUT);
    }

    /** Makes one attempt. */
    public Call call(String node, Message request, Duration timeout) {
        long at = recorder.now();
        Call call;
        try {
            Message response = cluster.send(node, request, timeout);
            call = Call.ok(at, recorder.now(), name, node, request, response);
        } catch (RejectedException e) {
            call = Call.failed(at, recorder.now(), name, node, request, e.code().name(), e.getMessage());
        } catch (UnavailableException e) {
            call = failed(at, node, request, timeout, e.failures());
        } catch (UnknownOutcomeException e) {
            call = failed(at, node, request, timeout, e.failures());
        }
        recorder.write(call);
        return call;
    }

    private Call failed(long at, String node, Message request, Duration timeout, List<EndpointFailure> failures) {
        long end = recorder.now();
        if (failures.isEmpty()) {
            return Call.failed(at, end, name, node, request, "DEADLINE_EXCEEDED", "timed out before it was sent");
        }
        EndpointFailure failure = failures.getLast();
        String code = "UNAVAILABLE";
        if (failure.kind() == EndpointFailure.Kind.UNKNOWN_OUTCOME) {
            code = end - at >= TimeUnit.MICROSECONDS.convert(timeout) ? "DEADLINE_EXCEEDED" : "UNKNOWN";
        }
        return Call.failed(
                at, end, name, node, request, failure.code().map(Enum::name).orElse(code), failure.message());
    }

    /** Returns a write with a new request ID, and any other request unchanged. */
    Message identify(Message request) {
        return identify(request, WriteOptions.newBuilder());
    }

    /** The same with further options. */
    Message identify(Message request, WriteOptions.Builder options) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("options");
        return field == null
                ? request
                : request.toBuilder()
                        .setField(
                                field,
                                options.setRequestId(cluster.newRequestId(name)).build())
                        .build();
    }

    /** Sends a request to one node after another, with one request ID, and returns the first success or rejection. */
    public Call resolve(Message request) {
        return repeat(request, Duration.ZERO, Duration.ZERO);
    }

    /**
     * Tries a change that faults may forbid for a while, and returns the last attempt. Once an attempt has an unknown
     * outcome, only a success counts: a paused node could still commit that attempt after a rejection elsewhere.
     *
     * @param retryLimit the time for which a rejection is retried
     * @throws IllegalStateException if the outcome stays unknown
     */
    public Call attempt(Message request, Duration retryLimit) {
        return repeat(request, retryLimit, RETRY_LIMIT);
    }

    /**
     * Repeats a request until it succeeds, and returns its response.
     *
     * @throws IllegalStateException if it does not within two minutes
     */
    public <R extends Message> R require(Message request, Class<R> type) {
        Call call = attempt(request, RETRY_LIMIT);
        return response(call, type).orElseThrow(() -> new IllegalStateException(failure(call)));
    }

    private Call repeat(Message request, Duration retryLimit, Duration retryLimitIfUnknown) {
        Message identified = identify(request);
        Deadline limit = after(RETRY_LIMIT);
        Deadline rejections = after(retryLimit);
        Deadline rejectionsIfUnknown = after(retryLimitIfUnknown);
        for (String node = randomNode(); ; node = Cluster.nodeAfter(node)) {
            Call call = call(node, identified);
            if (isUnknown(call)) {
                rejections = rejectionsIfUnknown;
            }
            if (call.response().isPresent()) {
                return call;
            }
            if (limit.isExpired()) {
                throw new IllegalStateException(
                        "no success within %s s: %s".formatted(RETRY_LIMIT.toSeconds(), failure(call)));
            }
            // Without an expected revision, ABORTED means that concurrent writes kept winning.
            if (!isRetryable(call) && !call.code().equals("ABORTED") && rejections.isExpired()) {
                return call;
            }
            Signal.pause(RETRY_PAUSE);
        }
    }

    private static Deadline after(Duration time) {
        return Deadline.after(time.toNanos(), TimeUnit.NANOSECONDS);
    }
}
