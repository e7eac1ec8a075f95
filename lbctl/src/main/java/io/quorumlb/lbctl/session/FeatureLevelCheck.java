package io.quorumlb.lbctl.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.quorumlb.feature.Feature;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.LevelProto;
import io.quorumlb.proto.v1.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stops a write that sets a field which some node does not know. A node of the previous release ignores unknown request
 * fields, so it would report success without their effect.
 */
final class FeatureLevelCheck implements ClientInterceptor {

    private final Supplier<GetClusterStatusResponse> status;

    /** A field that is set in a request, and the feature level that introduced it. */
    private record Requirement(String field, int level) {}

    /** Creates a check that reads the cluster status only for requests with recent fields. */
    FeatureLevelCheck(Supplier<GetClusterStatusResponse> status) {
        this.status = status;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q request) {
                if (request instanceof Message message && isWrite(message)) {
                    requirements(message)
                            .max(Comparator.comparingInt(Requirement::level))
                            // The previous release knows all other fields, which saves their writes a request.
                            .filter(highest -> highest.level() == Feature.highestLevel())
                            .ifPresent(FeatureLevelCheck.this::require);
                }
                super.sendMessage(request);
            }
        };
    }

    private static boolean isWrite(Message request) {
        return MessageFields.find(request, "options").isPresent();
    }

    private static Stream<Requirement> requirements(Object value) {
        return switch (value) {
            case Message message ->
                message.getAllFields().entrySet().stream()
                        .flatMap(field ->
                                Stream.concat(Stream.of(requirement(field.getKey())), requirements(field.getValue())));
            case List<?> values -> values.stream().flatMap(FeatureLevelCheck::requirements);
            default -> Stream.empty();
        };
    }

    private static Requirement requirement(FieldDescriptor field) {
        return new Requirement(
                field.getContainingType().getName() + "." + field.getName(),
                field.getOptions().getExtension(LevelProto.since));
    }

    private void require(Requirement requirement) {
        GetClusterStatusResponse cluster = status.get();
        List<String> behind = cluster.getNodesList().stream()
                .filter(node -> node.getReport().getFeatureLevel() < requirement.level())
                .map(NodeStatus::getNode)
                .toList();
        if (cluster.getFeatureLevel() < requirement.level() && !behind.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "rejected: %s needs feature level %d, but the cluster is at level %d: upgrade or start %s first"
                            .formatted(
                                    requirement.field(),
                                    requirement.level(),
                                    cluster.getFeatureLevel(),
                                    String.join(", ", behind)));
        }
    }
}
