package io.quorumlb.node.dev;

import com.google.protobuf.util.JsonFormat;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.ServiceState;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The example configuration that a dev cluster starts with. */
final class ExampleManifest {
    private static final String FILE = "example.json";
    private static final Duration CALL_MAX = Duration.ofSeconds(10);

    /** Errors of a cluster that is slow or between leaders. Applying the manifest is idempotent. */
    private static final Set<Status.Code> TRANSIENT = EnumSet.of(
            Status.Code.DEADLINE_EXCEEDED, Status.Code.UNAVAILABLE, Status.Code.UNKNOWN, Status.Code.ABORTED);

    private ExampleManifest() {}

    /** Applies the manifest to a cluster without a witness. */
    static void apply(int api, StartupWait wait) throws IOException, InterruptedException {
        apply(api, new TreeSet<>(), wait);
    }

    /**
     * Applies the manifest through the API and waits until its services are served.
     *
     * @param api a node's gRPC port
     * @param witnesses the nodes that get no gateway addresses
     * @throws IOException if the cluster rejects the manifest
     */
    static void apply(int api, SortedSet<NodeId> witnesses, StartupWait wait) throws IOException, InterruptedException {
        ManagedChannel channel = connect(api);
        try {
            var request = ApplyRequest.newBuilder();
            read(request);
            for (Segment.Builder segment : request.getSiteBuilder().getSegmentsBuilderList()) {
                List<Gateway> gateways = segment.getGatewaysList().stream()
                        .filter(gateway -> !witnesses.contains(new NodeId(gateway.getNode())))
                        .toList();
                segment.clearGateways().addAllGateways(gateways);
            }
            wait.until(
                    "the example configuration to be committed",
                    () -> attempt(() -> node(channel).apply(request.build()).getRevision() > 0));
            awaitServed(channel, wait);
        } catch (StatusRuntimeException e) {
            throw new IOException("the example configuration was rejected: " + e.getMessage(), e);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Waits until the node with the given gRPC port reports the example's services as served. */
    static void awaitServed(int api, StartupWait wait) throws InterruptedException {
        ManagedChannel channel = connect(api);
        try {
            awaitServed(channel, wait);
        } finally {
            channel.shutdownNow();
        }
    }

    private static void awaitServed(ManagedChannel channel, StartupWait wait) throws InterruptedException {
        wait.until("the example services to be served", () -> attempt(() -> isServed(channel)));
    }

    private static ManagedChannel connect(int api) {
        return Grpc.newChannelBuilderForAddress("127.0.0.1", api, InsecureChannelCredentials.create())
                .build();
    }

    private static void read(ApplyRequest.Builder request) throws IOException {
        try (InputStream file = Objects.requireNonNull(ExampleManifest.class.getResourceAsStream(FILE), FILE)) {
            JsonFormat.parser().merge(new InputStreamReader(file, StandardCharsets.UTF_8), request.getSiteBuilder());
        }
    }

    private static boolean attempt(BooleanSupplier call) {
        try {
            return call.getAsBoolean();
        } catch (StatusRuntimeException e) {
            // gRPC reports an interrupt as CANCELLED; the wait ends with it.
            if (TRANSIENT.contains(e.getStatus().getCode())
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            throw e;
        }
    }

    private static boolean isServed(ManagedChannel channel) {
        var services = node(channel)
                .listServices(ListServicesRequest.getDefaultInstance())
                .getServicesList();
        return !services.isEmpty()
                && services.stream().allMatch(service -> service.getState() == ServiceState.SERVICE_STATE_SERVING);
    }

    private static ControlServiceBlockingStub node(ManagedChannel channel) {
        return ControlServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
}
