package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.HttpLimits;
import io.quorumlb.node.http.Response;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The JDK reads its TLS policy once, so this runs in a process of its own. */
@Tag("slow")
class RsaKeyExchangeTest {
    private static final String RSA_ONLY = "AES128-GCM-SHA256";

    @Test
    void probesAcceptItAndTheNodesOwnPortDoesNot() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertTrue(
                output.lines()
                        .toList()
                        .containsAll(List.of("curl: true", "probe: true", "port, ECDHE: true", "port, RSA: false")),
                output);
    }

    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws Exception {
            ProbeTlsPolicy.install();
            X509Bundle certificate = new CertificateBuilder()
                    .rsa2048()
                    .subject("CN=server")
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
            try (var member = new OpensslServer(certificate, List.of("-tls1_2", "-cipher", RSA_ONLY))) {
                var check = new MonitorCheck.Tls(new ProbeTls(new Trust.AnyCertificate(), ""));
                System.out.println("curl: " + reaches(member.port(), "DEFAULT"));
                System.out.println(
                        "probe: " + LocalProbes.probe(check, member.port()).success());
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
            try (HttpEndpoint endpoint = HttpEndpoint.start(
                    new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                    0,
                    _ -> Response.of(200, "text/plain", new byte[0]),
                    Optional.of(context),
                    HttpLimits.DEFAULT)) {
                int port = endpoint.listening().getFirst().getPort();
                System.out.println("port, ECDHE: " + reaches(port, "ECDHE-RSA-" + RSA_ONLY));
                System.out.println("port, RSA: " + reaches(port, RSA_ONLY));
            }
        }

        private static boolean reaches(int port, String ciphers) throws Exception {
            return Curl.run("--insecure", "--tls-max", "1.2", "--ciphers", ciphers, "https://127.0.0.1:" + port)
                    .success();
        }
    }
}
