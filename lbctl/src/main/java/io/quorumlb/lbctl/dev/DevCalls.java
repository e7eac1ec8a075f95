package io.quorumlb.lbctl.dev;

import io.grpc.Status;
import io.quorumlb.client.QuorumlbClient;
import io.quorumlb.client.RejectedException;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DevServiceGrpc;
import io.quorumlb.proto.v1.DevServiceGrpc.DevServiceBlockingStub;
import java.time.Duration;
import java.util.function.Function;

/** Calls the DevService, which only a development cluster provides. */
final class DevCalls {
    /**
     * The extra time for a request that stops or starts a node, which takes seconds. Each endpoint gets only a share of
     * the timeout, and a retry on the next one would find the fault healed, or fail the next leader.
     */
    static final Duration NODE_RESTART = Duration.ofSeconds(40);

    private DevCalls() {}

    /**
     * Adapts a DevService call to a command's connection. Reports a production cluster as such, not as an outdated
     * version.
     */
    static <R> Function<ControlServiceBlockingStub, R> of(Function<DevServiceBlockingStub, R> call) {
        return node -> {
            try {
                return call.apply(DevServiceGrpc.newBlockingStub(node.getChannel())
                        .withOption(
                                QuorumlbClient.WAIT_LIMIT, node.getCallOptions().getOption(QuorumlbClient.WAIT_LIMIT)));
            } catch (RejectedException e) {
                throw e.code() == Status.Code.UNIMPLEMENTED
                        ? new CommandFailure(
                                ExitCode.FAILURE, "rejected: fault injection requires an 'lbnode dev' cluster")
                        : e;
            }
        };
    }
}
