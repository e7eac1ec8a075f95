package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.node.api.SecuredNode;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ListAuditRecordsResponse;
import io.quorumlb.proto.v1.Segment;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.HexFormat;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.function.Executable;

/**
 * A node that serves TLS, with client certificates for the viewer vera, the operator otto, the deployer ci and the admin anna, and the
 * token {@link #TOKEN} for the viewer {@code dashboard}. {@link #TENANT_TOKEN} is confined to {@code team=a}.
 */
final class NodeWithRoles implements AutoCloseable {
    static final String TOKEN = "look";
    static final String TENANT_TOKEN = "confined";
    static final CreateSegmentRequest SEGMENT = CreateSegmentRequest.newBuilder()
            .setSegment(Segment.newBuilder().setName("p2").setPrefix("10.20.0.0/24"))
            .build();

    final TestCa ca;
    private final Path directory;
    final SecuredNode node;
    final HttpClient client;

    /** Starts the node; its files, and those of the authority, are in the directory. */
    NodeWithRoles(Path directory) throws IOException, GeneralSecurityException {
        this(directory, TestStates.latest());
    }

    /** Starts the node from one of the {@link TestStates}. */
    NodeWithRoles(Path directory, ClusterState initial) throws IOException, GeneralSecurityException {
        this(directory, settings -> new SecuredNode(settings, initial));
    }

    /** Starts a node with the given access settings. */
    interface Starter {
        SecuredNode start(AccessSettings settings) throws IOException;
    }

    NodeWithRoles(Path directory, Starter starter) throws IOException, GeneralSecurityException {
        this.directory = directory;
        ca = new TestCa(Files.createDirectory(directory.resolve("ca")), "ca")
                .issue("one", "CN=n1")
                .issue("two", "CN=n1, O=renewed")
                .issue("viewer", "CN=vera, OU=quorumlb-viewer")
                .issue("operator", "CN=otto, OU=quorumlb-operator")
                .issue("deployer", "CN=ci, OU=quorumlb-deployer")
                .issue("admin", "CN=anna, OU=quorumlb-admin");
        install("one");
        Files.writeString(
                directory.resolve("tokens"),
                "dashboard viewer %s\ntina tenant %s team=a\n".formatted(sha256(TOKEN), sha256(TENANT_TOKEN)));
        node = starter.start(new AccessSettings.Secured(
                directory.resolve("node.crt"),
                directory.resolve("node.key"),
                ca.certificate("ca"),
                Optional.of(directory.resolve("tokens"))));
        client = HttpClient.newBuilder().sslContext(trusting()).build();
    }

    /** Puts a certificate where the node finds its own. */
    void install(String alias) throws IOException {
        Files.copy(ca.certificate(alias), directory.resolve("node.crt"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(ca.key(alias), directory.resolve("node.key"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static String sha256(String token) throws GeneralSecurityException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns what trusts the node's certificate and shows none. */
    SSLContext trusting() throws IOException, GeneralSecurityException {
        try (var in = Files.newInputStream(ca.certificate("ca"))) {
            Certificate authority = CertificateFactory.getInstance("X.509").generateCertificate(in);
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry("ca", authority);
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        }
    }

    /** Returns the credentials of who trusts the node and does not say who it is. */
    TlsChannelCredentials.Builder anonymous() throws IOException {
        return TlsChannelCredentials.newBuilder()
                .trustManager(ca.certificate("ca").toFile());
    }

    /** Returns the credentials of a certificate, which another authority may have signed. */
    TlsChannelCredentials.Builder as(TestCa authority, String alias) throws IOException {
        return anonymous()
                .keyManager(
                        authority.certificate(alias).toFile(),
                        authority.key(alias).toFile());
    }

    /** Returns the API for {@code viewer}, {@code operator}, {@code deployer} or {@code admin}. */
    ControlServiceGrpc.ControlServiceBlockingStub as(String role) throws IOException {
        return node.api(as(ca, role));
    }

    /** Returns the address of a call over HTTP and JSON. */
    URI call(String method) {
        return URI.create("https://127.0.0.1:%d/quorumlb.v1.ControlService/%s".formatted(node.jsonPort(), method));
    }

    /** Calls over HTTP and JSON without a certificate. */
    HttpResponse<String> post(String method, String body, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(call(method))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Returns how a call failed: it must be with this code. */
    static StatusRuntimeException failed(Code code, Executable call) {
        StatusRuntimeException failed = assertThrows(StatusRuntimeException.class, call);
        assertEquals(code, failed.getStatus().getCode(), failed::getMessage);
        return failed;
    }

    /** Returns what is recorded of calls. */
    ListAuditRecordsResponse audit(ListAuditRecordsRequest.Builder request) throws IOException {
        return as("viewer").listAuditRecords(request.build());
    }

    @Override
    public void close() {
        client.close();
        node.close();
    }
}
