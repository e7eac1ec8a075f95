package io.quorumlb.node.api.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import java.util.Objects;
import java.util.Set;

/**
 * Rejects API calls with UNAVAILABLE while this node's committed state differs from the majority's, so that clients try
 * another node.
 */
public final class DivergenceFence implements ServerInterceptor {
    /** The calls that an operator needs to diagnose the node. */
    private static final Set<String> ALLOWED =
            Set.of("GetClusterStatus", "GetNodeStatus", "Diagnose", "ListNeighbours", "TransferLeadership");

    private final StateWatch watch;

    public DivergenceFence(StateWatch watch) {
        this.watch = watch;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        NodeState state = watch.current();
        if (!state.committed().diverged()
                || ALLOWED.contains(String.valueOf(call.getMethodDescriptor().getBareMethodName()))) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException error = ApiErrors.diverged(state.committed().mismatch());
        call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
    }
}
