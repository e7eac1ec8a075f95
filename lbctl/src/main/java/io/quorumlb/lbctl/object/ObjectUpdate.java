package io.quorumlb.lbctl.object;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.List;
/**
 * A change to one object, derived from its current state.
 *
 * @param revision the configuration revision at which {@code before} was read
 */
public record ObjectUpdate<T extends Message>(T before, T after, long revision) {
    /** Returns the object in the response to a request by name. */
    public static <T> T only(List<T> objects) {
        if (objects.size() != 1) {
            throw new CommandFailure(ExitCode.UNKNOWN, "the node returned %d objects for one name; retry on another node".formatted(objects.size()));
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
                .setOptions(WriteOptions.newBuilder().setExpectedRevision(revision))
                .build());
    }
}
