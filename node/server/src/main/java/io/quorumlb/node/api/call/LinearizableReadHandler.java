package io.quorumlb.node.api.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.proto.v1.LinearizableReadRequest;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import java.util.Map;

/**
 * Handles LinearizableRead: passes a read barrier, then calls the handler of the wrapped request. It is an RPC and not a
 * request field because an older node would ignore an unknown field and return a stale response.
 */
public record LinearizableReadHandler(ReadConsistency reads, MethodRegistry methods)
        implements MethodRegistry.UnaryHandler<LinearizableReadRequest, LinearizableReadResponse> {
    @Override
    public LinearizableReadResponse handle(LinearizableReadRequest request) throws InterruptedException {
        Map.Entry<FieldDescriptor, Object> field = request.getAllFields().entrySet().stream()
                .findFirst()
                .orElseThrow(() -> ApiErrors.invalid(
                        "request", "the request has no read that this node knows: set one field, such as list_pools"));
        Message read = (Message) field.getValue();
        FieldDescriptor dryRun = read.getDescriptorForType().findFieldByName("dry_run");
        if (dryRun != null && !read.hasField(dryRun)) {
            String path = field.getKey().getName() + ".dry_run";
            throw ApiErrors.invalid(path, path + " must be set: send a write through its own RPC");
        }
        if (!reads.passBarrier()) {
            throw ApiErrors.noLeader(
                    "no leader with a majority of the voters confirmed this node's state in time: retry on another node, or use a read that is not linearizable");
        }
        reads.awaitCurrent();
        return LinearizableReadResponse.newBuilder()
                .setField(
                        LinearizableReadResponse.getDescriptor()
                                .findFieldByNumber(field.getKey().getNumber()),
                        methods.handlerOf(read).handle(read))
                .build();
    }
}
