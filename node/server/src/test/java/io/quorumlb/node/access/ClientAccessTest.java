package io.quorumlb.node.access;

import static io.quorumlb.node.access.NodeWithRoles.SEGMENT;
import static io.quorumlb.node.access.NodeWithRoles.failed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.CreateWebhookRequest;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListWebhooksRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdateWebhookRequest;
import io.quorumlb.proto.v1.WatchRequest;
import io.quorumlb.proto.v1.WebhookSettings;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests authentication and authorisation on the gRPC port, the HTTP port and the unix socket. */
@Tag("slow")
class ClientAccessTest {
    @TempDir
    private Path directory;

    private NodeWithRoles site;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        site = new NodeWithRoles(directory);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void socketUserIsAdministratorUnderOwnName() throws Exception {
        Path socket = directory.resolve("api.sock");
        String body = "{\"segment\": {\"name\": \"p2\", \"prefix\": \"10.20.0.0/24\"}}";
        String request =
                "POST /quorumlb.v1.ControlService/CreateSegment HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(body.length(), body);
        try (var _ = site.node.local(socket);
                var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
            String answer = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(answer.startsWith("HTTP/1.1 200"), answer);
        }
        var done = site.audit(ListAuditRecordsRequest.newBuilder()).getRecords(0);
        assertEquals(
                "%s (uid %s)".formatted(System.getProperty("user.name"), Files.getAttribute(directory, "unix:uid")),
                done.getCaller());
        assertEquals("unix socket", done.getAddress());
    }

    @Test
    void unauthenticatedCallIsRejectedAndAuditedOnBothPorts() throws Exception {
        String message = String.valueOf(failed(
                        Code.UNAUTHENTICATED,
                        () -> site.node.api(site.anonymous()).listSegments(ListSegmentsRequest.getDefaultInstance()))
                .getMessage());
        assertTrue(message.contains("neither a client certificate nor a token; authenticate with"), message);
        HttpResponse<String> refused = site.post("CreateSegment", "not even looked at");
        assertEquals(401, refused.statusCode(), refused.body());
        assertTrue(refused.body().contains("UNAUTHENTICATED"), refused.body());
        List<AuditRecord> records =
                site.audit(ListAuditRecordsRequest.newBuilder()).getRecordsList();
        assertEquals(
                List.of("CreateSegment", "ListSegments"),
                records.stream().map(AuditRecord::getMethod).toList());
        AuditRecord first = records.getFirst();
        assertEquals("UNAUTHENTICATED", first.getStatus());
        assertTrue(first.getAddress().startsWith("127.0.0.1:"), first.getAddress());
        assertEquals("n1", first.getNode());
        assertEquals("", first.getCaller());
    }

    @Test
    void onlyAnAdminSetsAWebhookAndNoRoleReadsItsSecrets() throws IOException {
        var settings = WebhookSettings.newBuilder()
                .setUrl("http://me:hunter2@127.0.0.1:1/hunter2")
                .addSecrets(TestWebhooks.SECRET)
                .setPaused(true);
        var create = CreateWebhookRequest.newBuilder()
                .setName("ops")
                .setSettings(settings)
                .build();
        var update = UpdateWebhookRequest.newBuilder()
                .setName("ops")
                .setSettings(settings.setUrl("ftp://127.0.0.1/hunter2"))
                .build();
        var _ = failed(Code.PERMISSION_DENIED, () -> site.as("operator").createWebhook(create));
        var _ = site.as("admin").createWebhook(create);
        var _ = failed(Code.PERMISSION_DENIED, () -> site.as("operator").updateWebhook(update));
        var _ = failed(Code.INVALID_ARGUMENT, () -> site.as("admin").updateWebhook(update));

        for (String read : List.of(
                site.as("admin")
                        .listWebhooks(ListWebhooksRequest.getDefaultInstance())
                        .toString(),
                site.audit(ListAuditRecordsRequest.newBuilder()).toString())) {
            assertTrue(read.contains("http://127.0.0.1:1/***"), read);
            assertFalse(read.contains("hunter2") || read.contains(TestWebhooks.SECRET), read);
        }
    }

    @Test
    void healthServiceNeedsNoAuthentication() throws IOException {
        var health = HealthGrpc.newBlockingStub(
                        site.node.channel(site.anonymous().build()))
                .withDeadlineAfter(Await.HANG)
                .check(HealthCheckRequest.getDefaultInstance());
        assertNotEquals(ServingStatus.UNKNOWN, health.getStatus());
    }

    @Test
    void viewerCanReadButNotWriteOnBothPorts() throws Exception {
        for (var api : List.of(site.as("viewer"), site.node.api(site.anonymous(), NodeWithRoles.TOKEN))) {
            assertEquals(
                    0,
                    api.listSegments(ListSegmentsRequest.getDefaultInstance()).getSegmentsCount());
            assertTrue(api.watch(WatchRequest.getDefaultInstance()).hasNext());
            assertEquals(
                    1,
                    api.apply(ApplyRequest.newBuilder()
                                    .setSite(Site.newBuilder().addSegments(SEGMENT.getSegment()))
                                    .setDryRun(true)
                                    .build())
                            .getChangesCount());
            String message = String.valueOf(failed(Code.PERMISSION_DENIED, () -> api.createSegment(SEGMENT))
                    .getMessage());
            assertTrue(message.contains("has role viewer, but CreateSegment requires role operator"), message);
        }
        assertEquals(
                200,
                site.post("ListSegments", "", "Authorization", "Bearer " + NodeWithRoles.TOKEN)
                        .statusCode());
        HttpResponse<String> refused = site.post(
                "CreateSegment", "{\"segment\": {\"name\": \"p3\"}}", "Authorization", "Bearer " + NodeWithRoles.TOKEN);
        assertEquals(403, refused.statusCode(), refused.body());
        assertTrue(refused.body().contains("'dashboard' has role viewer"), refused.body());
        assertEquals(
                401,
                site.post("ListSegments", "", "Authorization", "Bearer guess").statusCode());
        List<AuditRecord> records = site.audit(
                        ListAuditRecordsRequest.newBuilder().setCaller("dashboard"))
                .getRecordsList();
        assertEquals(
                List.of("p3", "p2"),
                records.stream().map(AuditRecord::getObject).toList());
        assertTrue(site.node.configured().segments().isEmpty());
    }

    @ParameterizedTest
    // A client does not even show a certificate of an authority that the node does not name.
    @CsvSource({"fake, UNAUTHENTICATED", "ended, UNAVAILABLE"})
    void untrustedAndExpiredCertificatesAreRejected(String alias, Code code) throws Exception {
        TestCa signer = alias.equals("fake")
                ? new TestCa(directory, "stranger").issue("fake", "CN=anna, OU=quorumlb-admin")
                : site.ca.issueEnded("ended", "CN=anna, OU=quorumlb-admin");
        var api = site.node.api(site.as(signer, alias));
        failed(code, () -> api.listSegments(ListSegmentsRequest.getDefaultInstance()));
    }

    private HttpResponse<String> metrics(HttpClient asking, String... headers) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:%d/metrics".formatted(site.node.jsonPort())));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return asking.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void metricsRequireAuthentication() throws Exception {
        HttpResponse<String> unknown = metrics(site.client);
        assertEquals(401, unknown.statusCode());
        assertTrue(unknown.body().startsWith("the request has neither a client certificate"), unknown.body());
        assertEquals(
                401, metrics(site.client, "Authorization", "Bearer nonsense").statusCode());
        HttpResponse<String> known = metrics(site.client, "Authorization", "Bearer " + NodeWithRoles.TOKEN);
        assertEquals(200, known.statusCode(), known::body);
        assertEquals("quorumlb_up 1\n", known.body());
    }
}
