package io.quorumlb.storm.check;

import com.google.protobuf.Message;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A successful read of the configuration. The request and response of a linearizable read are unwrapped. */
record Read(Call call, Message request, Message response, boolean linearizable, long revision) {
    private static final Set<String> LISTS = Set.of(
            "ExportResponse",
            "ListSegmentsResponse",
            "ListPoolsResponse",
            "ListMembersResponse",
            "ListListenersResponse",
            "ListLoadBalancersResponse");

    static Optional<Read> of(Call call) {
        boolean linearizable = call.method().equals("LinearizableRead");
        Message request = linearizable ? unwrap(call.request()) : call.request();
        return call.response()
                .map(response -> linearizable ? unwrap(response) : response)
                .filter(response ->
                        LISTS.contains(response.getDescriptorForType().getName()))
                .map(response -> new Read(
                        call,
                        request,
                        response,
                        linearizable,
                        Fields.number(response, "revision").orElse(0)));
    }

    private static Message unwrap(Message wrapper) {
        return wrapper.getAllFields().values().stream()
                .filter(Message.class::isInstance)
                .map(Message.class::cast)
                .findFirst()
                .orElse(wrapper);
    }

    boolean isFullExport() {
        return request instanceof ExportRequest export
                && export.getLabelSelector().isEmpty();
    }

    /** Returns the objects that the response shows. */
    List<Message> objects() {
        Message holder = response instanceof ExportResponse export ? export.getSite() : response;
        return Stream.of("segments", "pools", "members", "listeners", "load_balancers", "prefix_lists")
                .flatMap(field -> Fields.get(holder, field).stream())
                .flatMap(list -> ((List<?>) list).stream())
                .map(item -> item instanceof MemberStatus status ? status.getMember() : (Message) item)
                .filter(object ->
                        !(object instanceof Member member && member.getAdmin() == AdminState.ADMIN_STATE_RETIRED))
                .toList();
    }

    Step step() {
        String method = response.getDescriptorForType().getName().replace("Response", "");
        return new Step(
                call.end(),
                "%s gets revision %d from %s, for a %s%s sent at %s"
                        .formatted(
                                call.client(),
                                revision,
                                call.node(),
                                linearizable ? "linearizable " : "plain ",
                                method,
                                Span.seconds(call.at())));
    }
}
