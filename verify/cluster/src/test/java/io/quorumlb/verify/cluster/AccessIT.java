package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorumlb.ovs.testbed.LabScript;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.testing.Await;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Tests authentication, roles, the audit log and certificate renewal on a lab node. */
@ClusterTest
@Order(10)
final class AccessIT {
    private static final String NODE = "n2";
    private static final int JSON_PORT = 7403;
    private static final ListPoolsRequest POOLS = ListPoolsRequest.getDefaultInstance();
    private static final DrainMemberRequest DRAIN = DrainMemberRequest.newBuilder()
            .setPool(LabPool.WEB.poolName())
            .setMember("be1")
            .build();

    private static ControlServiceBlockingStub api(ManagedChannel channel) {
        return ControlServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Await.HANG);
    }

    private static HttpRequest.Builder call(Lab lab, String method) {
        return HttpRequest.newBuilder(URI.create("https://%s:%d/quorumlb.v1.ControlService/%s"
                        .formatted(lab.api(NODE).address(), JSON_PORT, method)))
                .timeout(Await.HANG)
                .POST(BodyPublishers.noBody());
    }

    @Test
    void unauthenticatedCallIsRejectedOnBothPorts(Lab lab) throws Exception {
        ManagedChannel channel = lab.api(NODE).channel(LabCredentials.anonymous());
        try (HttpClient client =
                HttpClient.newBuilder().sslContext(LabCredentials.context()).build()) {
            StatusRuntimeException refused = assertThrows(
                    StatusRuntimeException.class, () -> api(channel).listPools(POOLS));
            assertEquals(Status.Code.UNAUTHENTICATED, refused.getStatus().getCode(), refused::getMessage);
            var answer = client.send(call(lab, "ListPools").build(), HttpResponse.BodyHandlers.ofString());
            assertEquals(401, answer.statusCode(), answer.body());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aViewerReadsAndDoesNotDrainAndTheAuditShowsIt(Lab lab) throws Exception {
        ManagedChannel channel = lab.api(NODE).channel(LabCredentials.anonymous());
        try {
            Metadata headers = new Metadata();
            headers.put(
                    Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                    "Bearer " + LabCredentials.viewerToken());
            ControlServiceBlockingStub viewer =
                    api(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
            assertEquals(LabPool.values().length, viewer.listPools(POOLS).getPoolsCount());
            StatusRuntimeException refused =
                    assertThrows(StatusRuntimeException.class, () -> viewer.drainMember(DRAIN));
            assertEquals(Status.Code.PERMISSION_DENIED, refused.getStatus().getCode(), refused::getMessage);
        } finally {
            channel.shutdownNow();
        }
        String failed = lab.container("n1").run("lbctl", "audit", "--failed", "--who", "viewer");
        assertTrue(failed.contains("DrainMember") && failed.contains("web/be1"), failed);
        assertTrue(failed.contains("PERMISSION_DENIED"), failed);
        try {
            lab.api(NODE).drain("be1");
            String done = lab.container("n3").run("lbctl", "audit", "--who", "admin");
            assertTrue(done.contains("DrainMember") && done.contains("web/be1"), done);
        } finally {
            lab.api(NODE).enable("be1");
            lab.awaitConverged(Lab.ALL);
        }
    }

    @Test
    void aCertificateIsExchangedUnderRunningCallsAndNoneFails(Lab lab) throws Exception {
        String token = LabCredentials.viewerToken();
        BigInteger before = shown(lab, token);
        LabScript.run("cluster-compose/access", "--renew", NODE);
        int calls = 0;
        BigInteger now = before;
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (now.equals(before) && System.nanoTime() < end) {
            lab.api(NODE).status();
            now = shown(lab, token);
            calls++;
        }
        assertTrue(!now.equals(before), NODE + " still shows the old certificate");
        lab.api(NODE).status();
        Measurements.print("certificate exchanged under %d calls on each port, none failed", calls);
    }

    /** Returns the serial number of the certificate presented to a new connection. The call must succeed. */
    private static BigInteger shown(Lab lab, String token) throws Exception {
        try (HttpClient client =
                HttpClient.newBuilder().sslContext(LabCredentials.context()).build()) {
            var answer = client.send(
                    call(lab, "ListPools")
                            .header("Authorization", "Bearer " + token)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertEquals(200, answer.statusCode(), answer.body());
            X509Certificate certificate =
                    (X509Certificate) answer.sslSession().orElseThrow().getPeerCertificates()[0];
            return certificate.getSerialNumber();
        }
    }
}
