package io.quorumlb.node.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.quorumlb.quota.ConnectionLimits;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests calls that start and then stall. */
class OpenStreamsTest {
    private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");
    private static final int MIB = 1 << 20;

    private final EventLoops loops = new EventLoops("test-io-", 1);
    private final List<RawCalls> clients = new ArrayList<>();
    private final Server server = loops.bootstrap(
                    NettyServerBuilder.forAddress(new InetSocketAddress(HERE, 0), InsecureServerCredentials.create()),
                    new ConnectionLimits(50, 50),
                    8 * MIB)
            .addService(new HealthStatusManager().getHealthService())
            .build()
            .start();

    OpenStreamsTest() throws IOException {
        // Only the field initializers throw.
    }

    @AfterEach
    void stop() throws InterruptedException {
        clients.forEach(RawCalls::close);
        server.shutdownNow().awaitTermination();
        loops.close();
    }

    private RawCalls client(int from) throws IOException {
        var client = RawCalls.connect(
                new InetSocketAddress(HERE, server.getPort()),
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0." + from), 0));
        clients.add(client);
        return client;
    }

    private void assertServes() {
        var channel = NettyChannelBuilder.forAddress(new InetSocketAddress(HERE, server.getPort()))
                .usePlaintext()
                .build();
        try {
            assertEquals(
                    ServingStatus.SERVING,
                    HealthGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(Await.HANG)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .getStatus());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void connectionThatBuffersTheMostIsClosed() throws Exception {
        RawCalls modest = client(3);
        modest.call("/grpc.health.v1.Health/Check");
        modest.begin(2 * MIB, MIB);
        RawCalls first = client(2);
        RawCalls second = client(2);
        for (RawCalls greedy : List.of(first, second)) {
            for (int i = 0; i < 2 && !greedy.ended(1); i++) {
                greedy.call("/grpc.health.v1.Health/Check");
                greedy.begin(4 * MIB, 2 * MIB - 1000 * i);
            }
        }
        Await.until("the end of a greedy connection", () -> first.ended(1) || second.ended(1));
        assertFalse(modest.ended(1));
        assertServes();
    }

    @Test
    void streamsWithoutRequestsAreCounted() throws Exception {
        var client = client(2);
        int begun = 0;
        while (!client.ended(0) && begun < 5000) {
            try {
                client.call("/grpc.health.v1.Health/Watch");
                begun++;
            } catch (IOException _) {
                break;
            }
        }
        assertTrue(client.ended(Await.HANG.toMillis()), begun + " streams");
        assertServes();
    }
}
