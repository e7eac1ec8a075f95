package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.connection.CallThreads;
import io.quorumlb.node.connection.EventLoops;
import io.quorumlb.node.connection.TestChannels;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ExportRequest;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.quota.ConnectionLimits;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a client that repeatedly requests 8 MB and never reads the responses. */
class UnreadResponsesTest {
    private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");
    private static final ExportResponse LONG = ExportResponse.newBuilder()
            .setSite(Site.newBuilder().addSegments(Segment.newBuilder().setName("x".repeat(8 << 20))))
            .build();

    private final EventLoops loops = new EventLoops("test-io-", 1);
    private final ExecutorService handlers = Executors.newCachedThreadPool();
    private final List<Runnable> ends = new ArrayList<>();

    @AfterEach
    void stop() {
        ends.reversed().forEach(Runnable::run);
        // A handler that is still writing needs the event loop to release its response.
        handlers.close();
        loops.close();
    }

    private Server serve(Duration patience) throws IOException {
        var guard = new AccessInterceptor(
                new NodeId("n1"),
                new AnonymousAccess(),
                new RejectedCalls(() -> 0),
                new CallLimits(patience),
                new OpenCalls());
        var service = new ControlServiceGrpc.ControlServiceImplBase() {
            @Override
            public void export(ExportRequest request, StreamObserver<ExportResponse> response) {
                response.onNext(LONG);
                response.onCompleted();
            }
        };
        Server server = loops.bootstrap(
                        NettyServerBuilder.forAddress(
                                new InetSocketAddress(HERE, 0), InsecureServerCredentials.create()),
                        new ConnectionLimits(10, 10),
                        1 << 20)
                .executor(CallThreads.forGrpc(handlers))
                .addService(ServerInterceptors.intercept(service, guard))
                .build()
                .start();
        ends.add(() -> Await.until("the end of the server", server.shutdownNow()::isTerminated));
        return server;
    }

    private ManagedChannel connect(Server server) {
        ManagedChannel channel = TestChannels.to(new InetSocketAddress(HERE, server.getPort()))
                .maxInboundMessageSize(16 << 20)
                .build();
        ends.add(channel::shutdownNow);
        return channel;
    }

    /** Asks, and takes no message. */
    private static CompletableFuture<Status> ask(ManagedChannel channel) {
        var end = new CompletableFuture<Status>();
        ClientCall<ExportRequest, ExportResponse> call =
                channel.newCall(ControlServiceGrpc.getExportMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(ExportRequest.getDefaultInstance());
        call.halfClose();
        return end;
    }

    private static void awaitState(ManagedChannel channel, ConnectivityState wanted) throws Exception {
        ConnectivityState state = channel.getState(false);
        while (state != wanted) {
            var changed = new CompletableFuture<Void>();
            channel.notifyWhenStateChanged(state, () -> changed.complete(null));
            changed.get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
            state = channel.getState(false);
        }
    }

    @Test
    void unreadResponsesCloseTheConnection() throws Exception {
        ManagedChannel lazy = connect(serve(Duration.ofMillis(500)));
        var _ = ask(lazy);
        awaitState(lazy, ConnectivityState.READY);
        awaitState(lazy, ConnectivityState.IDLE);
    }

    @Test
    void unreadResponseBytesAreBounded() throws Exception {
        Server server = serve(Duration.ofMinutes(10));
        ManagedChannel lazy = connect(server);
        List<CompletableFuture<Status>> requested = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            requested.add(ask(lazy));
        }
        var refused = (Status) CompletableFuture.anyOf(requested.toArray(CompletableFuture[]::new))
                .get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
        assertEquals(Code.RESOURCE_EXHAUSTED, refused.getCode(), refused::toString);
        assertTrue(String.valueOf(refused.getDescription()).contains("too many unread responses"), refused::toString);
    }
}
