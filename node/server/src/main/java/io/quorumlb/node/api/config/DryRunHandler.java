package io.quorumlb.node.api.config;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.wire.AuditCodec;
import io.quorumlb.node.api.write.AuditChanges;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.DryRunResponse;
import io.quorumlb.proto.v1.ObjectChange;
import java.util.List;
import java.util.stream.Stream;

/** Handles DryRun: applies the command of any planned write to a copy of the state and reports the difference. */
public final class DryRunHandler {
    private DryRunHandler() {}

    /**
     * Returns the effect of a write.
     *
     * @throws io.grpc.StatusRuntimeException the error that the write would get
     */
    public static DryRunResponse respond(WriteExecutor.Planned write, NodeState state, MonotonicTime now) {
        Command command = write.plan().command();
        ConfigChange change = new PlanContext(state, write.origin(), true, now).simulate(command);
        List<ObjectChange> objects = change.objects();
        return DryRunResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .addAllChanges(objects)
                .addAllPools(change.pools(objects))
                .addAllOtherChanges(AuditCodec.toWire(AuditChanges.outsideConfiguration(state.cluster(), command)))
                .addAllWarnings(Stream.concat(
                                write.plan().response().stream().flatMap(DryRunHandler::warnings),
                                change.warnings().stream())
                        .distinct()
                        .toList())
                .build();
    }

    private static Stream<String> warnings(Message response) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("warnings");
        return field != null && response.getField(field) instanceof List<?> warnings
                ? warnings.stream().map(String::valueOf)
                : Stream.empty();
    }
}
