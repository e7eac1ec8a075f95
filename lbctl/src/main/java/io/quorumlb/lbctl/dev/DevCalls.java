package io.quorumlb.lbctl.dev;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.DevServiceGrpc.DevServiceBlockingStub;
import java.util.function.Function;

/** Calls the DevService, which only a development cluster provides. */
final class DevCalls {
    private DevCalls() {}

    /**
     * Adapts a DevService call to a command's connection. Reports a production cluster as such, not as an outdated
     * version.
     */
    static <R> Function<ControlServiceBlockingStub, R> of(Function<DevServiceBlockingStub, R> call) {
        return node -> {
            try {
                return call.apply(DevServiceGrpc.newBlockingStub(node.getChannel()));
            } catch (StatusRuntimeException e) {
                throw e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                        ? Status.FAILED_PRECONDITION
                                .withDescription("fault injection requires an 'lbnode dev' cluster")
                                .asRuntimeException()
                        : e;
            }
        };
    }
}
