package io.quorumlb.storm.check;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.WriteOptions;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * One write with all its attempts.
 *
 * @param id the request ID; empty if the client sent none, and then there is one attempt
 * @param attempts in the order of their start
 */
record Write(String id, List<Call> attempts) {
    /** The codes which promise that the write was not committed, by this or an earlier attempt. */
    static final Set<String> REJECTIONS = Set.of("NOT_FOUND", "ALREADY_EXISTS", "FAILED_PRECONDITION", "ABORTED");

    /** The further codes which promise that this attempt committed nothing. */
    private static final Set<String> FAILURES = Set.of(
            "UNAVAILABLE",
            "RESOURCE_EXHAUSTED",
            "INVALID_ARGUMENT",
            "OUT_OF_RANGE",
            "UNAUTHENTICATED",
            "PERMISSION_DENIED");

    static List<Write> of(List<Call> calls) {
        Map<Object, List<Call>> attempts = new LinkedHashMap<>();
        for (Call call : calls) {
            if (Fields.get(call.request(), "options").orElse("") instanceof WriteOptions options
                    && !Fields.isTrue(call.request(), "dry_run")) {
                Object key = options.getRequestId().isEmpty() ? call : call.request();
                attempts.computeIfAbsent(key, _ -> new ArrayList<>()).add(call);
            }
        }
        return attempts.values().stream()
                .map(list -> new Write(Fields.text(list.getFirst().request(), "options.request_id"), list))
                .toList();
    }

    Message request() {
        return attempts.getFirst().request();
    }

    WriteOptions options() {
        return (WriteOptions) Fields.get(request(), "options").orElseThrow();
    }

    /** Returns the first attempt that may have committed the write; empty if all failed for certain. */
    Optional<Call> firstPossible() {
        return attempts.stream()
                .filter(call -> !REJECTIONS.contains(call.code()) && !FAILURES.contains(call.code()))
                .findFirst();
    }

    /** Returns the successful attempt that ended first. */
    Optional<Call> acknowledgement() {
        return attempts.stream().filter(call -> call.response().isPresent()).min(Comparator.comparingLong(Call::end));
    }

    /** Returns the revision with which the write was acknowledged. */
    OptionalLong revision() {
        return acknowledgement().map(Write::revision).orElse(OptionalLong.empty());
    }

    static OptionalLong revision(Call call) {
        return call.response()
                .map(response -> Fields.number(response, "revision"))
                .orElse(OptionalLong.empty());
    }

    /** Returns the step in which an attempt starts. */
    static Step sent(Call call) {
        return new Step(call.at(), "%s sends %s to %s".formatted(call.client(), describe(call), call.node()));
    }

    /** Returns the step in which an attempt ends. */
    static Step answered(Call call) {
        OptionalLong revision = revision(call);
        String result = revision.isPresent()
                ? "OK, revision " + revision.getAsLong()
                : (call.code() + " " + Fields.brief(call.error())).strip();
        return new Step(
                call.end(),
                "%s gets from %s, for %s sent at %s: %s"
                        .formatted(call.client(), call.node(), describe(call), Span.seconds(call.at()), result));
    }

    private static String describe(Call call) {
        return "%s %s [%s]"
                .formatted(
                        call.method(),
                        Fields.brief(Fields.without(call.request(), List.of("options"))),
                        Fields.text(call.request(), "options.request_id"));
    }
}
