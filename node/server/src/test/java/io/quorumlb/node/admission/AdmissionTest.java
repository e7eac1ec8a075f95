package io.quorumlb.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.rpc.RetryInfo;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.json.HostNames;
import io.quorumlb.node.json.JsonGateway;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListServicesRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetMemberWeightResponse;
import io.quorumlb.proto.v1.StepMemberRunRequest;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdmissionTest {
    private static final SetMemberWeightRequest WRITE = SetMemberWeightRequest.getDefaultInstance();

    /** Uses up more than a burst, so that the next call is rejected without a wait. */
    private static final SetMemberWeightRequest LARGE =
            WRITE.toBuilder().setPool("p".repeat(256 << 10)).build();

    private static final SetMemberWeightRequest STUCK =
            WRITE.toBuilder().setPool("stuck").build();

    private final AtomicBoolean starved = new AtomicBoolean();
    private final AtomicBoolean leaderStarved = new AtomicBoolean();
    private final AtomicBoolean hasLeader = new AtomicBoolean(true);
    private final AtomicLong now = new AtomicLong();
    private final Semaphore started = new Semaphore(0);
    private final Semaphore commits = new Semaphore(0);
    private final Admission admission =
            new Admission(new Admission.Signals(starved::get, leaderStarved::get, hasLeader::get), now::get);
    private final ServerServiceDefinition service = ServerInterceptors.intercept(new Handlers(), admission);
    private final Server server;
    private final ManagedChannel channel;
    private final ControlServiceGrpc.ControlServiceBlockingStub stub;

    AdmissionTest() throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .addService(service)
                .build()
                .start();
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
                .build();
        stub = ControlServiceGrpc.newBlockingStub(channel);
    }

    private final class Handlers extends ControlServiceGrpc.ControlServiceImplBase {
        @Override
        public void setMemberWeight(SetMemberWeightRequest request, StreamObserver<SetMemberWeightResponse> response) {
            started.release();
            if (request.equals(STUCK)) {
                commits.acquireUninterruptibly();
            }
            response.onNext(SetMemberWeightResponse.getDefaultInstance());
            response.onCompleted();
        }

        @Override
        public void drainMember(DrainMemberRequest request, StreamObserver<DrainMemberResponse> response) {
            response.onNext(DrainMemberResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    @AfterEach
    void stop() {
        commits.release(WriteBacklog.LATE_WRITES_MIN);
        channel.shutdownNow();
        server.shutdownNow();
    }

    @ParameterizedTest(name = "leader: {0}")
    @ValueSource(booleans = {false, true})
    void excessWriteIsRejectedWithAHintBeforeItsHandler(boolean leader) throws Exception {
        (leader ? leaderStarved : starved).set(true);
        var _ = stub.setMemberWeight(LARGE);

        StatusRuntimeException error = assertThrows(StatusRuntimeException.class, () -> stub.setMemberWeight(WRITE));

        com.google.rpc.Status status = Objects.requireNonNull(StatusProto.fromThrowable(error));
        assertEquals(Status.Code.UNAVAILABLE, error.getStatus().getCode());
        assertEquals("OVERLOADED", ApiErrors.info(status).getReason());
        assertEquals(
                3, status.getDetails(1).unpack(RetryInfo.class).getRetryDelay().getSeconds());
        assertEquals(
                "3000",
                Objects.requireNonNull(error.getTrailers())
                        .get(Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER)));
        assertEquals(1, started.availablePermits());
        assertEquals(1, admission.rejected(CallClass.WRITE));
        var _ = stub.drainMember(DrainMemberRequest.getDefaultInstance());
    }

    @Test
    void floodOfOneMethodBlocksNoOtherStepOfADrain() {
        starved.set(true);
        var _ = stub.setMemberWeight(LARGE);
        String large = LARGE.getPool();
        var padding = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(9999, ByteString.copyFromUtf8(large))
                .build();
        for (Supplier<?> flood : List.<Supplier<?>>of(
                () -> stub.listServices(ListServicesRequest.newBuilder()
                        .setUnknownFields(padding)
                        .build()),
                () -> stub.listMembers(
                        ListMembersRequest.newBuilder().setPool(large).build()))) {
            assertAdmitted(flood);
            assertEquals(Status.Code.UNAVAILABLE, errorOf(flood));
        }

        var _ = stub.drainMember(DrainMemberRequest.getDefaultInstance());
        assertAdmitted(() -> stub.stepMemberRun(StepMemberRunRequest.getDefaultInstance()));
        assertAdmitted(() -> stub.waitForGeneration(WaitForGenerationRequest.getDefaultInstance()));
    }

    /** The call reaches its handler, which this test's service lacks. */
    private static void assertAdmitted(Supplier<?> call) {
        assertEquals(Status.Code.UNIMPLEMENTED, errorOf(call));
    }

    private static Status.Code errorOf(Supplier<?> call) {
        return assertThrows(StatusRuntimeException.class, call::get).getStatus().getCode();
    }

    @Test
    void httpClientGetsTheHintAsRetryAfter() throws Exception {
        starved.set(true);
        var _ = stub.setMemberWeight(LARGE);
        var gateway = new JsonGateway(service, new HostNames(new TreeSet<>(), HostNames.UnknownNames.SERVED));
        try (var http = HttpEndpoint.start(new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))), 0, gateway);
                var client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:%d/quorumlb.v1.ControlService/SetMemberWeight"
                    .formatted(http.listening().getFirst().getPort()));
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(uri)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());

            assertEquals(503, response.statusCode(), response::body);
            assertEquals(Optional.of("3"), response.headers().firstValue("Retry-After"));
            assertTrue(response.body().contains("\"retryDelay\": \"3s\""), response::body);
        }
    }

    @Test
    void lateWritesStopFurtherOnesExceptDuringAnElection() throws Exception {
        for (int i = 0; i < WriteBacklog.LATE_WRITES_MIN; i++) {
            var _ = ControlServiceGrpc.newFutureStub(channel).setMemberWeight(STUCK);
        }
        started.acquire(WriteBacklog.LATE_WRITES_MIN);
        var _ = stub.setMemberWeight(WRITE);

        now.addAndGet(WriteBacklog.LATE.toNanos());
        hasLeader.set(false);
        var _ = stub.setMemberWeight(WRITE);

        hasLeader.set(true);
        assertThrows(StatusRuntimeException.class, () -> stub.setMemberWeight(WRITE));
        assertEquals(2, started.availablePermits());
        var _ = stub.drainMember(DrainMemberRequest.getDefaultInstance());
    }

    @Test
    void handshakesSlowDownWhileTheNodeIsStarved() {
        var usual = admission.handshakeInterval();
        starved.set(true);
        assertTrue(admission.handshakeInterval().compareTo(usual) > 0);
    }

    @Test
    void costTablesNameExistingMethods() {
        Set<String> methods = ControlServiceGrpc.getServiceDescriptor().getMethods().stream()
                .map(method -> String.valueOf(method.getBareMethodName()))
                .collect(Collectors.toSet());
        assertTrue(methods.containsAll(CallCost.URGENT));
        assertTrue(methods.containsAll(CallCost.EXPENSIVE_READS));
    }
}
