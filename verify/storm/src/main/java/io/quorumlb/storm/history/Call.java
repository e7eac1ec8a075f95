package io.quorumlb.storm.history;

import com.google.protobuf.Message;
import java.util.Optional;

/**
 * One attempt of one unary RPC at one node, with the API's own messages. A retry is another call with the same
 * {@code options.request_id}, so the runner must not let a client library retry or fail over unseen.
 *
 * <p>The checker needs these calls, and ignores methods that it does not know:
 *
 * <ul>
 *   <li>every write, each with a request ID. Writes through {@code lbctl} need not be recorded.
 *   <li>{@code Export}: linearizable before the first write and connection, and on every node at the end; in between,
 *       both linearizable and plain ones. {@code ListMembers}, {@code ListPools} and {@code ListListeners} are checked
 *       too.
 *   <li>{@code ListChanges}: one long-polling client per node, which starts without {@code after_index} before that
 *       first {@code Export} and then passes the last {@code index} that it received, to the same or another node. Its
 *       responses give the checker the order, content, request ID and time of every commit. After OUT_OF_RANGE it asks
 *       another node or starts again without {@code after_index}.
 *   <li>{@code GetClusterStatus} and {@code ListServices}: from every node about once a second, also if they fail,
 *       until the end of the run. They carry the node reports, leaders, digests and service states.
 * </ul>
 *
 * <p>Do not record responses that contain keys or backups.
 *
 * @param at a time before the request was sent
 * @param end a time after the response or error arrived
 * @param client names one sequential caller: its calls do not overlap
 * @param node the node that was called, such as {@code n1}
 * @param request the request, whose type names the method
 * @param response the response; empty unless the code is {@code OK}
 * @param code the name of the gRPC status code. Record {@code UNAVAILABLE} only if the node sent it or no connection
 *     was made. A timeout is {@code DEADLINE_EXCEEDED} and a lost connection {@code UNKNOWN}.
 * @param error the error message, or empty
 */
public record Call(
        long at,
        long end,
        String client,
        String node,
        Message request,
        Optional<Message> response,
        String code,
        String error)
        implements Event {
    public Call {
        if (response.isPresent() != code.equals("OK")) {
            throw new IllegalArgumentException("a call has a response if and only if its code is OK, not " + code);
        }
    }

    /** Returns a call that succeeded. */
    public static Call ok(long at, long end, String client, String node, Message request, Message response) {
        return new Call(at, end, client, node, request, Optional.of(response), "OK", "");
    }

    /** Returns a call that failed or whose outcome is unknown. */
    public static Call failed(
            long at, long end, String client, String node, Message request, String code, String error) {
        return new Call(at, end, client, node, request, Optional.empty(), code, error);
    }

    /** Returns the name of the RPC, such as {@code DrainMember}. */
    public String method() {
        String type = request.getDescriptorForType().getName();
        return type.endsWith("Request") ? type.substring(0, type.length() - "Request".length()) : type;
    }
}
