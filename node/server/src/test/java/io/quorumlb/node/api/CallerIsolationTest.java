package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorumlb.node.access.AccessSettings;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.CreateSegmentResponse;
import io.quorumlb.proto.v1.ListChangesRequest;
import io.quorumlb.proto.v1.ListChangesResponse;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.WaitForGenerationRequest;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import io.quorumlb.proto.v1.WatchRequest;
import io.quorumlb.proto.v1.WatchResponse;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unauthenticated and low-privilege callers cannot exhaust the resources of other callers. */
@Tag("slow")
class CallerIsolationTest {
    /** Of a revision that never comes. */
    private static final WaitForGenerationRequest NEVER = WaitForGenerationRequest.newBuilder()
            .setPool("web")
            .setRevision(1_000_000)
            .setTimeoutMillis(600_000)
            .build();

    @TempDir
    private static Path made;

    private static TestCa ca;

    @TempDir
    private Path directory;

    private SecuredNode node;

    @BeforeAll
    static void authority() throws IOException, GeneralSecurityException {
        ca = new TestCa(made, "ca")
                .issue("node", "CN=n1")
                .issue("viewer", "CN=vera, OU=quorumlb-viewer")
                .issue("admin", "CN=anna, OU=quorumlb-admin");
    }

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        tokens("dashboard viewer " + sha256("look"));
        node = new SecuredNode(new AccessSettings.Secured(
                ca.certificate("node"),
                ca.key("node"),
                ca.certificate("ca"),
                Optional.of(directory.resolve("tokens"))));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void tokens(String line) throws IOException {
        Files.writeString(directory.resolve("tokens"), line + "\n");
    }

    private static String sha256(String token) throws GeneralSecurityException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    private static TlsChannelCredentials.Builder anonymous() throws IOException {
        return TlsChannelCredentials.newBuilder()
                .trustManager(ca.certificate("ca").toFile());
    }

    private static TlsChannelCredentials.Builder as(String alias) throws IOException {
        return anonymous()
                .keyManager(ca.certificate(alias).toFile(), ca.key(alias).toFile());
    }

    /** Keeps how a call begins and ends. */
    private static final class End<T> implements StreamObserver<T> {
        final CompletableFuture<T> first = new CompletableFuture<>();
        final CompletableFuture<Status> status = new CompletableFuture<>();

        @Override
        public void onNext(T answer) {
            first.complete(answer);
        }

        @Override
        public void onError(Throwable cause) {
            status.complete(Status.fromThrowable(cause));
        }

        @Override
        public void onCompleted() {
            status.complete(Status.OK);
        }
    }

    private static Status reflected(Channel channel) throws Exception {
        var end = new End<ServerReflectionResponse>();
        StreamObserver<ServerReflectionRequest> questions =
                ServerReflectionGrpc.newStub(channel).serverReflectionInfo(end);
        questions.onNext(
                ServerReflectionRequest.newBuilder().setListServices("").build());
        questions.onCompleted();
        return end.status.get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void reflectionRequiresAuthentication() throws Exception {
        assertEquals(
                Code.UNAUTHENTICATED,
                reflected(node.channel(anonymous().build())).getCode());
        assertEquals(Code.OK, reflected(node.channel(as("viewer").build())).getCode());
    }

    @Test
    void viewersWaitsBlockNeitherItsReadsNorAnAdministratorsWaits() throws Exception {
        List<CompletableFuture<Status>> waits = new ArrayList<>();
        for (int connection = 0; connection < 8; connection++) {
            var stub = ControlServiceGrpc.newStub(node.channel(as("viewer").build()));
            for (int call = 0; call < 100; call++) {
                var end = new End<WaitForGenerationResponse>();
                stub.waitForGeneration(NEVER, end);
                waits.add(end.status);
            }
        }
        // Those above the share are refused at once, the others go on.
        CompletableFuture<?>[] first = waits.toArray(CompletableFuture[]::new);
        var refused = (Status) CompletableFuture.anyOf(first).get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
        assertEquals(Code.RESOURCE_EXHAUSTED, refused.getCode(), refused::toString);
        assertTrue(
                String.valueOf(refused.getDescription()).contains("too many concurrent calls from 'vera'"),
                refused::toString);
        var _ = node.api(as("viewer")).listSegments(ListSegmentsRequest.getDefaultInstance());
        var admin = node.api(as("admin"));
        assertEquals(
                Code.NOT_FOUND,
                assertThrows(
                                StatusRuntimeException.class,
                                () -> admin.waitForGeneration(NEVER.toBuilder()
                                        .setRevision(0)
                                        .setTimeoutMillis(1)
                                        .build()))
                        .getStatus()
                        .getCode());
    }

    /** Whatever waits or listens ends, and gives back what it held, though nothing happens that it would have to tell. */
    @Test
    void longCallsEndWhenTheTokenIsRevoked() throws Exception {
        var caller = node.api(anonymous(), "look").withDeadlineAfter(60, TimeUnit.SECONDS);
        var watch = new End<WatchResponse>();
        var wait = new End<WaitForGenerationResponse>();
        var changes = new End<ListChangesResponse>();
        var questions = new End<ServerReflectionResponse>();
        var stub = ControlServiceGrpc.newStub(caller.getChannel());
        stub.watch(WatchRequest.getDefaultInstance(), watch);
        stub.waitForGeneration(NEVER, wait);
        stub.listChanges(
                ListChangesRequest.newBuilder()
                        .setAfterIndex(1_000)
                        .setWaitMillis(20_000)
                        .build(),
                changes);
        ServerReflectionGrpc.newStub(caller.getChannel())
                .serverReflectionInfo(questions)
                .onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        watch.first.get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
        questions.first.get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
        tokens("dashboard viewer " + sha256("another"));
        for (End<?> call : List.of(watch, wait, changes, questions)) {
            Status ended = call.status.get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertEquals(Code.UNAUTHENTICATED, ended.getCode(), ended::toString);
            assertTrue(
                    String.valueOf(ended.getDescription())
                            .startsWith("the call's credentials are no longer valid: "
                                    + "the token is not known to this node; authenticate with"),
                    ended::toString);
        }
    }

    @Test
    void writeThatWasOpenedBeforeARevocationOrDemotionIsRejected() throws Exception {
        tokens("a operator %s\nb operator %s".formatted(sha256("revoked"), sha256("demoted")));
        var revoked = node.api(anonymous(), "revoked").getChannel();
        Map<End<CreateSegmentResponse>, StreamObserver<CreateSegmentRequest>> writes = new LinkedHashMap<>();
        for (var channel : List.of(revoked, node.api(anonymous(), "demoted").getChannel())) {
            Await.until("the token is valid", () -> reflected(channel).isOk());
            var end = new End<CreateSegmentResponse>();
            writes.put(
                    end,
                    ClientCalls.asyncClientStreamingCall(
                            channel.newCall(ControlServiceGrpc.getCreateSegmentMethod(), CallOptions.DEFAULT), end));
            // This call follows the headers of the write on the same connection.
            assertTrue(reflected(channel).isOk());
        }

        tokens("b viewer " + sha256("demoted"));
        Await.until("the token is revoked", () -> !reflected(revoked).isOk());

        for (var write : writes.entrySet()) {
            write.getValue()
                    .onNext(CreateSegmentRequest.newBuilder()
                            .setSegment(Segment.newBuilder().setName("late").setPrefix("10.20.0.0/24"))
                            .build());
            write.getValue().onCompleted();
            Status ended = write.getKey().status.get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            assertTrue(Set.of(Code.UNAUTHENTICATED, Code.PERMISSION_DENIED).contains(ended.getCode()), ended::toString);
        }
    }
}
