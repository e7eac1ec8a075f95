package io.quorumlb.lbctl.session;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorumlb.proto.v1.Guard;
import io.quorumlb.proto.v1.GuardHold;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.PoolChange;
import java.util.List;
import java.util.stream.Stream;

/** Records what the responses of a command's dry runs predict: the holds of guards, and a missing role. */
final class Forecast implements ClientInterceptor {
    private volatile List<GuardHold> holds = List.of();
    private volatile boolean denied;
    private volatile boolean leavesMembers;

    /** Returns the holds that the latest dry run predicts. */
    List<GuardHold> holds() {
        return holds;
    }

    /** Returns true if the write changes only objects other than members, which no guard holds. */
    boolean leavesMembers() {
        return leavesMembers;
    }

    /** Returns true if the caller lacks the role for the write. */
    boolean isDenied() {
        return denied;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(R response) {
                                observe((Message) response);
                                super.onMessage(response);
                            }
                        },
                        headers);
            }
        };
    }

    private void observe(Message response) {
        if (MessageFields.find(response, "warnings").isEmpty()) {
            return;
        }
        denied |= values(response, "warnings")
                .anyMatch(warning -> warning.toString().startsWith("permission-denied:"));
        leavesMembers = values(response, "changes").findAny().isPresent()
                && values(response, "changes")
                        .noneMatch(value -> value instanceof ObjectChange change
                                && change.getKind() == ObjectKind.OBJECT_KIND_MEMBER);
        holds = Stream.concat(values(response, "pools"), values(response, "change"))
                .flatMap(value -> value instanceof PoolChange pool ? holds(pool) : Stream.empty())
                .toList();
    }

    private static Stream<?> values(Message response, String name) {
        return MessageFields.find(response, name).stream()
                .map(response::getField)
                .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value));
    }

    /** Returns the lasting holds, as ListGuardHolds would after the write. */
    private static Stream<GuardHold> holds(PoolChange pool) {
        return pool.getHoldsList().stream()
                .map(hold -> GuardHold.newBuilder()
                        .setPool(pool.getPool())
                        .setGeneration(pool.getGeneration())
                        .setGuard(
                                switch (hold.getCode()) {
                                    case "disruption-held" -> Guard.GUARD_DISRUPTION;
                                    case "mass-failure-held" -> Guard.GUARD_MASS_FAILURE;
                                    case "held-down-flapping" -> Guard.GUARD_FLAPPING;
                                    default -> Guard.GUARD_UNSPECIFIED;
                                })
                        .setDetail(hold.getDetail())
                        .build())
                .filter(hold -> hold.getGuard() != Guard.GUARD_UNSPECIFIED);
    }
}
