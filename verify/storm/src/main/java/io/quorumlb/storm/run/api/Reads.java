package io.quorumlb.storm.run.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.LinearizableReadRequest;
import io.quorumlb.proto.v1.LinearizableReadResponse;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListLoadBalancersRequest;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.run.plan.Dice;

/** The read requests of a storm, and the revisions that responses show. */
public final class Reads {
    /** Reads the whole configuration, including every write that has been acknowledged. */
    public static final LinearizableReadRequest LINEARIZABLE_EXPORT = LinearizableReadRequest.newBuilder()
            .setExport(ExportRequest.getDefaultInstance())
            .build();

    private Reads() {}

    /** Returns the configuration revision in the response of a read or write; 0 if there is none. */
    public static long revision(Call call) {
        return call.response()
                .map(response -> response instanceof LinearizableReadResponse wrapper ? unwrap(wrapper) : response)
                .map(response -> {
                    FieldDescriptor field = response.getDescriptorForType().findFieldByName("revision");
                    return field == null ? 0 : (long) response.getField(field);
                })
                .orElse(0L);
    }

    /** Draws a read. Most are linearizable, and most are small. */
    static Message draw(Dice dice) {
        LinearizableReadRequest.Builder read = LinearizableReadRequest.newBuilder();
        String scratch = ScratchWrites.SELECTOR;
        switch (dice.between(0, 7)) {
            case 0 -> read.setExport(ExportRequest.getDefaultInstance());
            case 1 -> read.setListPools(ListPoolsRequest.newBuilder().setLabelSelector(scratch));
            case 2 -> read.setListListeners(ListListenersRequest.newBuilder().setLabelSelector(scratch));
            case 3, 4 -> read.setListMembers(ListMembersRequest.newBuilder().setLabelSelector(scratch));
            default -> read.setListLoadBalancers(ListLoadBalancersRequest.getDefaultInstance());
        }
        return dice.percent(80) ? read.build() : unwrap(read.build());
    }

    private static Message unwrap(Message wrapper) {
        return (Message) wrapper.getAllFields().values().iterator().next();
    }
}
