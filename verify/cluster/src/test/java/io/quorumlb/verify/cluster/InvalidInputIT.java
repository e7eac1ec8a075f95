package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GossipRequest;
import io.quorumlb.proto.v1.GossipResponse;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.proto.v1.ProposeRequest;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that invalid configurations, requests and peers are rejected clearly and change nothing. */
@ClusterTest
@Tag("long")
@Order(7)
final class InvalidInputIT {
    private static final String NODE = "n2";
    private static final int PEER_PORT = 7402;
    private static final int JSON_PORT = 7403;
    private static final int USAGE = 64;

    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "s/raft: 7401/raft: 99999/ | ports.raft",
                "s/^node: n2/node: [/      | node",
            })
    void aWrongConfigurationIsNamedAndExits64(String edit, String field, Lab lab) {
        Container node = lab.container(NODE);
        node.shell("sed -e '%s' /etc/quorumlb/node.yaml > /run/wrong.yaml".formatted(edit));
        assertTrue(
                node.exec("cmp", "-s", "/etc/quorumlb/node.yaml", "/run/wrong.yaml")
                                .status()
                        != 0,
                "edit did nothing");
        Container.Output output = node.exec("/opt/quorumlb/lbnode/bin/lbnode", "--check", "/run/wrong.yaml");
        assertEquals(USAGE, output.status(), output.toString());
        assertTrue(output.err().contains(field), output.err());
        assertTrue(output.err().contains("wrong.yaml"), output.err());
        assertTrue(!output.err().contains("\tat "), output.err());
    }

    @Test
    void theRightConfigurationPasses(Lab lab) {
        Container.Output output =
                lab.container(NODE).exec("/opt/quorumlb/lbnode/bin/lbnode", "--check", "/etc/quorumlb/node.yaml");
        assertEquals(0, output.status(), output.toString());
    }

    @ParameterizedTest
    @CsvSource({"other-site, n1", "quorumlb-site, n9", "quorumlb-site, n2", "'', n1", "quorumlb-site, ''"})
    void unauthenticatedClientOnThePeerPortIsRejectedAndCounted(String cluster, String caller, Lab lab)
            throws Exception {
        GetClusterStatusResponse before = lab.api(NODE).status();
        double counted = refused(lab);
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        lab.api(NODE).address(), PEER_PORT, LabCredentials.node("n1"))
                .build();
        try {
            Caller foreign =
                    Caller.newBuilder().setClusterId(cluster).setNode(caller).build();
            Status proposal = assertThrows(
                            StatusRuntimeException.class,
                            () -> PeerServiceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(Await.HANG)
                                    .propose(ProposeRequest.newBuilder()
                                            .setCaller(foreign)
                                            .build()))
                    .getStatus();
            assertEquals(Status.Code.PERMISSION_DENIED, proposal.getCode(), proposal.toString());
            Status gossip = gossip(channel, foreign);
            assertEquals(Status.Code.PERMISSION_DENIED, gossip.getCode(), gossip.toString());
        } finally {
            channel.shutdownNow();
        }
        // Metrics are rendered once a second.
        PollTimer.start().until("two refusals more than " + counted, () -> {
            double now = refused(lab);
            return now == counted + 2 ? Optional.empty() : Optional.of(Double.toString(now));
        });
        assertUnchanged(lab, before);
    }

    private static Status gossip(ManagedChannel channel, Caller foreign) throws Exception {
        CompletableFuture<Status> end = new CompletableFuture<>();
        StreamObserver<GossipRequest> stream = PeerServiceGrpc.newStub(channel).gossip(new StreamObserver<>() {
            @Override
            public void onNext(GossipResponse response) {
                // Only the final status matters.
            }

            @Override
            public void onError(Throwable cause) {
                end.complete(Status.fromThrowable(cause));
            }

            @Override
            public void onCompleted() {
                end.complete(Status.OK);
            }
        });
        stream.onNext(GossipRequest.newBuilder().setCaller(foreign).build());
        return end.get(Await.HANG.toSeconds(), TimeUnit.SECONDS);
    }

    /** Sums the counters of refused peer calls of all reasons. */
    private static double refused(Lab lab) {
        return metrics(lab)
                .lines()
                .filter(line -> line.startsWith("quorumlb_peers_refused_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static String metrics(Lab lab) {
        try (HttpClient client =
                HttpClient.newBuilder().sslContext(LabCredentials.context()).build()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(
                            "https://%s:%d/metrics".formatted(lab.api(NODE).address(), JSON_PORT)))
                    .header("Authorization", "Bearer " + LabCredentials.viewerToken())
                    .timeout(Await.HANG)
                    .build();
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response.body());
            return response.body();
        } catch (Exception e) {
            throw new IllegalStateException("no metrics of " + NODE, e);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {7400, 7401, 7402, 7403, 7480})
    void garbageOnAPortChangesNothing(int port, Lab lab) {
        GetClusterStatusResponse before = lab.api(NODE).status();
        var random = new Random(port);
        for (int connection = 0; connection < 20; connection++) {
            byte[] garbage = new byte[1 + random.nextInt(20_000)];
            random.nextBytes(garbage);
            send(lab.api(NODE).address(), port, garbage);
        }
        // A 2 GB length prefix without a body, and a client that sends nothing.
        send(lab.api(NODE).address(), port, new byte[] {0x7f, -1, -1, -1, 0, 0});
        send(lab.api(NODE).address(), port, new byte[0]);
        assertUnchanged(lab, before);
    }

    private static void send(String address, int port, byte[] bytes) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), 2000);
            OutputStream out = socket.getOutputStream();
            out.write(bytes);
            out.flush();
        } catch (IOException _) {
            // Closing the connection is a valid response to garbage.
        }
    }

    @Test
    void anUnknownMemberIsNamed(Lab lab) {
        GetClusterStatusResponse before = lab.api(NODE).status();
        for (String node : Lab.NODES) {
            Status status = assertThrows(
                            StatusRuntimeException.class, () -> lab.api(node).drain("be9"))
                    .getStatus();
            assertEquals(Status.Code.NOT_FOUND, status.getCode(), status.toString());
            assertTrue(String.valueOf(status.getDescription()).contains("be9"), status.toString());
        }
        Status weight = assertThrows(
                        StatusRuntimeException.class, () -> lab.api(NODE).setWeight("be1", 1001))
                .getStatus();
        assertEquals(Status.Code.INVALID_ARGUMENT, weight.getCode(), weight.toString());
        assertTrue(String.valueOf(weight.getDescription()).contains("1001"), weight.toString());
        assertUnchanged(lab, before);
    }

    /** The same process, leader and term; the same configuration, generations and installed digests; still converged. */
    private static void assertUnchanged(Lab lab, GetClusterStatusResponse before) {
        PollTimer.start().until("nothing has changed", () -> {
            GetClusterStatusResponse now = lab.api(NODE).status();
            boolean same = now.getConverged()
                    && now.getRevision() == before.getRevision()
                    && now.getPoolsList().equals(before.getPoolsList())
                    && NodeApi.reportOf(now, NODE).getTerm()
                            == NodeApi.reportOf(before, NODE).getTerm()
                    && NodeApi.reportOf(now, NODE).getDatapath().getFlowModsSent()
                            == NodeApi.reportOf(before, NODE).getDatapath().getFlowModsSent();
            return same ? Optional.empty() : Optional.of(now.getVerdict() + " was " + before.getVerdict());
        });
        Lab.NODES.forEach(node -> assertEquals(Lab.ALL, lab.dump(node).tables(), node));
    }
}
