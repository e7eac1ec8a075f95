package io.quorumlb.lbctl.object;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.quorumlb.lbctl.output.ApplyView;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * A change to one object, derived from its current state.
 *
 * @param revision the configuration revision at which {@code before} was read
 */
public record ObjectUpdate<T extends Message>(T before, T after, long revision) {
    /** Returns the object in the response to a request by name. */
    public static <T> T only(List<T> objects) {
        if (objects.size() != 1) {
            throw new CommandFailure(
                    ExitCode.UNKNOWN,
                    "the node returned %d objects for one name; retry on another node".formatted(objects.size()));
        }
        return objects.getFirst();
    }

    /** Applies a manifest with only this object. It is rejected if the configuration has changed since the read. */
    public ApplyResponse apply(ControlServiceBlockingStub stub) {
        FieldDescriptor list = Site.getDescriptor().getFields().stream()
                .filter(field -> field.isRepeated() && field.getMessageType().equals(after.getDescriptorForType()))
                .findFirst()
                .orElseThrow();
        return stub.apply(ApplyRequest.newBuilder()
                .setSite(Site.newBuilder().addRepeatedField(list, after))
                .setOptions(precondition())
                .build());
    }

    /**
     * Sends the changed fields through an update RPC. Uses {@link #apply} if nothing differs,
     * which a field mask cannot express.
     *
     * @param rpc sends the updated object with the mask and the options
     */
    public ApplyResponse send(ControlServiceBlockingStub stub, BiFunction<FieldMask, WriteOptions, Message> rpc) {
        List<String> paths = changedPaths(before, after);
        if (paths.isEmpty()) {
            return apply(stub);
        }
        return ApplyView.convert(
                rpc.apply(FieldMask.newBuilder().addAllPaths(paths).build(), precondition()));
    }

    private WriteOptions precondition() {
        return WriteOptions.newBuilder().setExpectedRevision(revision).build();
    }

    private static List<String> changedPaths(Message before, Message after) {
        List<String> paths = new ArrayList<>();
        for (FieldDescriptor field : after.getDescriptorForType().getFields()) {
            if (before.getField(field) instanceof Message old && after.getField(field) instanceof Message nested) {
                changedPaths(old, nested).forEach(path -> paths.add(field.getName() + "." + path));
            } else if (!isolate(field, before).equals(isolate(field, after))) {
                paths.add(field.getName());
            }
        }
        return paths;
    }

    /** Isolates a field, so that equality covers its presence and ignores the order of map entries. */
    private static Message isolate(FieldDescriptor field, Message message) {
        Message.Builder isolated = message.newBuilderForType();
        if (field.isRepeated() || message.hasField(field)) {
            isolated.setField(field, message.getField(field));
        }
        return isolated.build();
    }
}
