package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS connections with certificates, tokens and contexts. */
@Tag("slow")
class TlsTest {
    private static final String TOKEN = "s3cret-token-of-nobody";

    @TempDir
    private static Path made;

    private static TlsFiles files;

    @TempDir
    private Path home;

    private FakeNode node;

    @BeforeAll
    static void make() throws IOException, GeneralSecurityException {
        files = new TlsFiles(made);
    }

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        node = new FakeNode(files.ofNode());
        node.answers("ListPools", ObjectSamples.pools());
        Files.writeString(home.resolve("token"), TOKEN + "\n");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private CommandResult run(String line) {
        SortedMap<String, String> environment = new TreeMap<>(Map.of("HOME", home.toString()));
        CommandResult ran = CommandResult.with(environment, Console.Colour.OFF, line);
        assertFalse((ran.out() + ran.err()).contains(TOKEN), ran::toString);
        return ran;
    }

    private String ca() {
        return " --tls-ca " + files.crt("ca");
    }

    private String endpoint() {
        return " --endpoints https://" + node.endpoint();
    }

    @Test
    void requestUsesTls() {
        run("pool list" + endpoint() + ca()).endsWith(ExitCode.SUCCESS);
        run("pool list --endpoints " + node.endpoint() + ca()).endsWith(ExitCode.SUCCESS);
        assertEquals(List.of(), node.callers());
    }

    @Test
    void clientCertificateIdentifiesTheCaller() {
        run("pool list" + endpoint() + ca() + " --tls-cert " + files.crt("client") + " --tls-key "
                        + files.key("client"))
                .endsWith(ExitCode.SUCCESS);
        assertEquals(List.of("CN=anna,OU=quorumlb-admin"), node.callers());
    }

    @Test
    void certificateOfAnUnlistedCaIsNotSent() throws Exception {
        var others = new TlsFiles(Files.createDirectory(home.resolve("others")), "CN=another-ca");
        run("pool list" + endpoint() + ca() + " --tls-cert " + others.crt("client") + " --tls-key "
                        + others.key("client"))
                .endsWith(ExitCode.SUCCESS);
        assertEquals(List.of(), node.callers());
    }

    @Test
    void authenticationErrorExplainsWhyTheCertificateWasNotSent() throws Exception {
        var others = new TlsFiles(Files.createDirectory(home.resolve("others")), "CN=another-ca");
        node.fails(
                "ListSegments", Status.UNAUTHENTICATED.withDescription("the call came without a client certificate"));
        run("segment list" + endpoint() + ca() + " --tls-cert " + others.crt("client") + " --tls-key "
                        + others.key("client"))
                .endsWith(ExitCode.FAILURE)
                .prints(
                        "the client certificate was not presented: it is issued by CN=another-ca, but the node accepts certificates issued by CN=ca;"
                                + " if there is an intermediate CA, append its certificate to the file");
    }

    @Test
    void tokenIdentifiesTheCaller() {
        run("pool list" + endpoint() + ca() + " --token-file " + home.resolve("token"))
                .endsWith(ExitCode.SUCCESS);
        assertEquals(List.of("Bearer " + TOKEN), node.callers());
    }

    @Test
    void aTokenDoesNotGoOverPlainConnections() {
        try (var plain = new FakeNode()) {
            run("pool list --endpoints " + plain.endpoint() + " --token-file " + home.resolve("token"))
                    .endsWith(ExitCode.USAGE)
                    .prints("a token requires TLS: use https://" + plain.endpoint());
            assertEquals(List.of(), plain.requests());
        }
    }

    @Test
    void aTokenFileIsRefusedWithoutShowingIt() throws IOException {
        Files.writeString(home.resolve("token"), TOKEN + " and more");
        run("pool list" + endpoint() + ca() + " --token-file " + home.resolve("token"))
                .endsWith(ExitCode.USAGE)
                .prints("printable ASCII characters without spaces");
    }

    @Test
    void nodeWithAnotherCaOrNameGetsNoRequest() throws Exception {
        run("pool list" + endpoint() + " --tls-ca " + files.crt("client"))
                .endsWith(ExitCode.UNKNOWN)
                .prints("presented a certificate from an untrusted CA");
        run("pool list" + endpoint() + ca() + " --tls-server-name n2.example.org")
                .endsWith(ExitCode.UNKNOWN)
                .prints("presented a certificate for another host name");
        run("pool list" + endpoint() + ca() + " --tls-server-name n1.example.org")
                .endsWith(ExitCode.SUCCESS);
        assertEquals(1, node.requests().size());
    }

    @Test
    void plainRequestToATlsPortIsExplained() {
        run("pool list --endpoints " + node.endpoint())
                .endsWith(ExitCode.UNKNOWN)
                .prints(node.endpoint()
                        + " requires TLS: prefix the endpoint with https://, or set a CA (see --tls-ca)");
    }

    @Test
    void tlsRequestToAPlainNodeIsExplained() {
        try (var plain = new FakeNode()) {
            run("pool list --endpoints https://" + plain.endpoint() + ca())
                    .endsWith(ExitCode.UNKNOWN)
                    .prints("does not use TLS: prefix the endpoint with http:// if that is intended");
        }
    }

    @Test
    void tlsRequestToAPlainPortIsExplained() throws IOException {
        try (var plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> refuse(plain));
            run("pool list --endpoints https://127.0.0.1:" + plain.getLocalPort() + ca())
                    .endsWith(ExitCode.UNKNOWN)
                    .prints("does not use TLS: prefix the endpoint with http://");
        }
    }

    /** Answers whatever comes as a server without TLS does that has read a line of it. */
    private static void refuse(ServerSocket plain) {
        try (Socket socket = plain.accept()) {
            socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void contextStoresTheTlsSettings() throws IOException {
        run("config set-context site" + endpoint() + ca() + " --token-file " + home.resolve("token"))
                .endsWith(ExitCode.SUCCESS)
                .prints("context site set in " + home.resolve(".config/lbctl/config.yaml"));
        run("config set-context other --endpoints 127.0.0.1:1").endsWith(ExitCode.SUCCESS);
        run("pool list").endsWith(ExitCode.SUCCESS);
        run("pool list --context other").endsWith(ExitCode.UNKNOWN).prints("127.0.0.1:1 connection refused");
        run("config use-context other").endsWith(ExitCode.SUCCESS);
        run("pool list").endsWith(ExitCode.UNKNOWN);
        run("pool list --context site").endsWith(ExitCode.SUCCESS);
        String listed = run("config list").endsWith(ExitCode.SUCCESS).out();
        assertTrue(listed.contains("*        other"), listed);
        String shown = run("config show --context site -o json")
                .endsWith(ExitCode.SUCCESS)
                .out();
        assertTrue(shown.contains("\"endpoints\": \"https://" + node.endpoint() + "\""), shown);
        run("config delete-context other").endsWith(ExitCode.SUCCESS);
        run("config show").endsWith(ExitCode.USAGE).prints("no current context");
        Path file = home.resolve(".config/lbctl/config.yaml");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        try (var beside = Files.list(home.resolve(".config/lbctl"))) {
            assertEquals(1, beside.count());
        }
    }

    @Test
    void contextFindsItsFilesFromAnyDirectory() {
        run("config set-context site --token-file target/../token").endsWith(ExitCode.SUCCESS);
        String shown = run("config show -o json").endsWith(ExitCode.SUCCESS).out();
        assertTrue(shown.contains(Path.of("token").toAbsolutePath().toString()), shown);
    }

    @Test
    void unwritableContextPathIsReported() throws IOException {
        Path taken =
                Files.createFile(Files.createDirectory(home.resolve(".config")).resolve("lbctl"));
        run("config set-context site --endpoints n1:7403")
                .endsWith(ExitCode.USAGE)
                .prints("%s is not a directory".formatted(taken));
    }

    @Test
    void aBadFileIsNamedWithItsLine() throws IOException {
        Path file = home.resolve(".config/lbctl/config.yaml");
        Files.createDirectories(home.resolve(".config/lbctl"));
        Files.writeString(file, "current: a\ncontexts:\n  a:\n    tls: yes\n");
        run("pool list").endsWith(ExitCode.USAGE).prints(file + ": line 4: 'tls' is not one of endpoints, tls-ca");
    }
}
