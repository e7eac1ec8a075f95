package io.quorumlb.node.api;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.machine.Outcome.Cause;
import io.quorumlb.consensus.model.RequestId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** The errors of the API: a gRPC status, a message for people, and google.rpc details for programs. */
final class Refusals {
    private static final String DOMAIN = "quorumlb";

    private Refusals() {}

    /** Returns the error for a request that is wrong by itself. */
    static StatusRuntimeException invalid(String field, String message) {
        return refused(new Outcome.Refused(Cause.INVALID, field, message));
    }

    /**
     * Returns the error for a number that is out of its range; programs find value and range in the ErrorInfo.
     *
     * @param range as people write it, for example 0..1000
     */
    static StatusRuntimeException outside(String field, String value, String range) {
        return outside(field, value, range, "");
    }

    /**
     * Returns the error for a number that is out of its range.
     *
     * @param note ends the message, for example what zero means
     */
    static StatusRuntimeException outside(String field, String value, String range, String note) {
        SortedMap<String, String> more = new TreeMap<>();
        more.put("value", value);
        more.put("limit", range);
        return refused(
                new Outcome.Refused(Cause.INVALID, field, "%s %s is outside %s%s".formatted(field, value, range, note)),
                more);
    }

    /** Returns the error for a request that names something that does not exist. */
    static StatusRuntimeException notFound(String field, String message) {
        return refused(new Outcome.Refused(Cause.NOT_FOUND, field, message));
    }

    /** Returns the error for what the replicated state refused. */
    static StatusRuntimeException refused(Outcome.Refused refused) {
        return refused(refused, new TreeMap<>());
    }

    private static StatusRuntimeException refused(Outcome.Refused refused, SortedMap<String, String> more) {
        Code code = switch (refused.cause()) {
            case INVALID -> Code.INVALID_ARGUMENT;
            case NOT_FOUND -> Code.NOT_FOUND;
            case ALREADY_EXISTS -> Code.ALREADY_EXISTS;
            case IN_USE, STALE, LIMIT -> Code.FAILED_PRECONDITION;
            case CHANGED -> Code.ABORTED;
            case TOO_MANY -> Code.RESOURCE_EXHAUSTED;
        };
        ErrorInfo info = ErrorInfo.newBuilder()
                .setReason(refused.cause().name())
                .setDomain(DOMAIN)
                .putMetadata("field", refused.field())
                .putAllMetadata(more)
                .build();
        String message = ShortMessage.of(refused.message());
        Status.Builder status = status(code, message, info);
        if (refused.cause() == Cause.INVALID && !refused.field().isEmpty()) {
            BadRequest.FieldViolation violation = BadRequest.FieldViolation.newBuilder()
                    .setField(refused.field())
                    .setDescription(message)
                    .build();
            status.addDetails(Any.pack(
                    BadRequest.newBuilder().addFieldViolations(violation).build()));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }

    /** Returns the error for a write that reached no leader: nothing was written. */
    static StatusRuntimeException noLeader(String message) {
        return of(Code.UNAVAILABLE, "NO_LEADER", message);
    }

    /** Returns the error for a rejection that no leader has confirmed: an earlier attempt under the request ID may be committed. */
    static StatusRuntimeException unconfirmed(StatusRuntimeException rejection) {
        return noLeader(
                "no leader confirmed that this node's state is current, and this attempt wrote nothing: try another node. By that state: "
                        + rejection.getStatus().getDescription());
    }

    /**
     * Returns the error for a write that some node could not apply: nothing was written.
     *
     * @param heldBy which nodes, for people; empty if all have been upgraded by now
     */
    static StatusRuntimeException tooNew(ProposeOutcome.TooNew tooNew, String heldBy) {
        return of(
                Code.FAILED_PRECONDITION,
                "FEATURE_LEVEL",
                "needs feature level %d, the cluster is at %d: %s"
                        .formatted(
                                tooNew.needed(),
                                tooNew.committed(),
                                heldBy.isEmpty()
                                        ? "it rises in a moment, then ask again"
                                        : heldBy + "; upgrade what is behind, then ask again"));
    }

    /** Returns the error for a node that has not yet applied what the log has: nothing was written. */
    static StatusRuntimeException late(long revision) {
        return of(
                Code.UNAVAILABLE,
                "LATE",
                "this node has applied revision %d only, the log has more; nothing was written: try again through another node"
                        .formatted(revision));
    }

    /** Returns the error for a node that cannot show yet what was written through it. */
    static StatusRuntimeException behind(long revision, long written) {
        return of(
                Code.UNAVAILABLE,
                "LATE",
                "this node has applied revision %d only, and %d was written through it: the leader's log does not reach it, or it is overloaded; ask another node"
                        .formatted(revision, written));
    }

    /** Returns the error for a node that does not yet know what is committed. */
    static StatusRuntimeException behind() {
        return of(Code.UNAVAILABLE, "LATE", "this node has not caught up with the log yet: ask another node");
    }

    /** Returns the error of a node whose committed state differs from the majority's. */
    static StatusRuntimeException diverged(String difference) {
        return of(
                Code.UNAVAILABLE,
                "STATE_DIFFERS",
                "this node serves only status and doctor (%s): use another node, and see 'lbctl doctor'"
                        .formatted(difference));
    }

    /** Returns the error for who comes too late for the rest of a backup, or asks another node for it. */
    static StatusRuntimeException backupGone() {
        return of(
                Code.ABORTED,
                "BACKUP_GONE",
                "this node does not have the rest of that backup: begin again without page_token");
    }

    /** Returns the error for a write of which nobody can say whether it will be committed. */
    static StatusRuntimeException unknown(String reason, RequestId request) {
        return of(
                Code.UNKNOWN,
                "OUTCOME_UNKNOWN",
                "the write may still be committed (%s): repeat it with request id '%s', which does nothing twice"
                        .formatted(reason, request));
    }

    /** Returns the error for one more who would follow this node. */
    static StatusRuntimeException tooManyWatchers(int watchersMax) {
        return of(
                Code.RESOURCE_EXHAUSTED,
                "TOO_MANY_WATCHERS",
                "%d follow this node, the most it serves: follow another node".formatted(watchersMax));
    }

    /** Returns the error for who follows from an index that is too old. */
    static StatusRuntimeException compacted(long after, long since) {
        return of(
                Code.OUT_OF_RANGE,
                "COMPACTED",
                "changes after index %d are no longer kept here, those after %d are: list the objects, then follow from the index of a first answer"
                        .formatted(after, since));
    }

    /** Returns the error for a revision that is older than what is kept. */
    static StatusRuntimeException forgotten(String message) {
        return of(Code.OUT_OF_RANGE, "TOO_OLD", message);
    }

    /** Returns the error for a caller whose role is less than what it asks for takes. */
    static StatusRuntimeException roleMissing(String message) {
        return of(Code.PERMISSION_DENIED, "ROLE", message);
    }

    /** Returns the error for who follows and takes nothing. */
    static StatusRuntimeException slowWatcher(Duration waited, long index) {
        return of(
                Code.RESOURCE_EXHAUSTED,
                "SLOW_WATCHER",
                "no answer was taken for %d ms: go on after the index of the last one that came, the next is %d"
                        .formatted(waited.toMillis(), index));
    }

    /** Returns the error for a caller that has gone. */
    static StatusRuntimeException cancelled() {
        return of(Code.CANCELLED, "CANCELLED", "the caller has given up");
    }

    /** Returns the error for a node that is stopping. */
    static StatusRuntimeException stopping() {
        return of(Code.UNAVAILABLE, "STOPPING", "this node is stopping: ask another node");
    }

    /** Returns the error for a defect of this program; its log has the rest. */
    static StatusRuntimeException defect() {
        return of(Code.INTERNAL, "DEFECT", "the call failed by a defect of this node: its log says where");
    }

    /** Returns the same error with another message. */
    static StatusRuntimeException withMessage(StatusRuntimeException refusal, String message) {
        Status status = StatusProto.fromThrowable(refusal);
        return status == null
                ? refusal
                : StatusProto.toStatusRuntimeException(
                        status.toBuilder().setMessage(ShortMessage.of(message)).build());
    }

    private static StatusRuntimeException of(Code code, String reason, String message) {
        ErrorInfo info =
                ErrorInfo.newBuilder().setReason(reason).setDomain(DOMAIN).build();
        return StatusProto.toStatusRuntimeException(status(code, message, info).build());
    }

    private static Status.Builder status(Code code, String message, ErrorInfo info) {
        return Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(ShortMessage.of(message))
                .addDetails(Any.pack(info));
    }

    /**
     * Keeps the message of a refusal short. gRPC sends it in trailers, encoded and up to three times, and a client that gets more than
     * 8 KiB of them breaks the connection with all its calls.
     */
    private static final class ShortMessage {
        private static final int BYTES_MAX = 1_024;
        private static final int HEAD = 700;
        private static final String GAP = " ... ";

        private ShortMessage() {}

        /** Returns the message; of one that is longer than 1024 bytes of UTF-8 the beginning and the end, where it says what to do. */
        static String of(String message) {
            if (bytes(message) <= BYTES_MAX) {
                return message;
            }
            int head = 0;
            for (int used = 0; used < HEAD; head = message.offsetByCodePoints(head, 1)) {
                used += bytes(Character.toString(message.codePointAt(head)));
            }
            int tail = message.length();
            int room = BYTES_MAX - GAP.length() - bytes(message.substring(0, head));
            while (true) {
                room -= bytes(Character.toString(message.codePointBefore(tail)));
                if (room < 0) {
                    return message.substring(0, head) + GAP + message.substring(tail);
                }
                tail = message.offsetByCodePoints(tail, -1);
            }
        }

        private static int bytes(String text) {
            return text.getBytes(StandardCharsets.UTF_8).length;
        }
    }
}
