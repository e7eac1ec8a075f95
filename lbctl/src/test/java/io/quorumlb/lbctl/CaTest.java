package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ca.Validity;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the files that 'lbctl ca' writes and preserves. {@link CaTrustTest} checks that nodes accept them. */
class CaTest {
    @TempDir
    private Path directory;

    private Path ca;

    @BeforeEach
    void init() {
        ca = directory.resolve("ca");
        CommandResult ran = CommandResult.line("ca init --ca " + ca)
                .endsWith(ExitCode.SUCCESS)
                .prints("keep " + ca.resolve("ca.key"));
        assertTrue(ran.out().contains("authority quorumlb authority"), ran.out());
    }

    private CommandResult run(String line) {
        return CommandResult.line("%s --ca %s".formatted(line, ca));
    }

    private static X509Certificate certificate(Path file) {
        return PemFile.certificates(new InputFile("test", file.toString())).getFirst();
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void keysAreReadableOnlyByTheirOwner() throws Exception {
        run("ca issue n1 --for node --address 192.0.2.11").endsWith(ExitCode.SUCCESS);
        assertEquals("rwx------", mode(ca));
        assertEquals("rw-------", mode(ca.resolve("ca.key")));
        assertEquals("rw-------", mode(ca.resolve("n1/node.key")));
        assertEquals("rw-r--r--", mode(ca.resolve("n1/node.crt")));
        assertEquals(Files.readString(ca.resolve("ca.crt")), Files.readString(ca.resolve("n1/ca.crt")));
        try (Stream<Path> files = Files.walk(ca).filter(Files::isRegularFile)) {
            assertEquals(5, files.count());
        }
    }

    @Test
    void subjectAndExpiryAreShown() {
        CommandResult ran = run("ca issue n1 --for node --address 192.0.2.11,lb1.example.org")
                .endsWith(ExitCode.SUCCESS);
        assertTrue(ran.out().contains("node n1"), ran.out());
        assertTrue(ran.out().contains("127.0.0.1 192.0.2.11"), ran.out());
        assertTrue(ran.out().contains("lb1.example.org localhost n1"), ran.out());
        assertTrue(ran.out().contains("no expiry"), ran.out());
        String json = run("ca issue anna --for admin -o json")
                .endsWith(ExitCode.SUCCESS)
                .out();
        assertTrue(json.contains("\"for\": \"admin anna\""), json);
    }

    @Test
    void tenantCertificateCarriesItsSelector() {
        run("ca issue deploy --for tenant --selector team=web").endsWith(ExitCode.SUCCESS);
        String subject = certificate(ca.resolve("deploy/client.crt"))
                .getSubjectX500Principal()
                .toString();
        assertTrue(subject.contains("quorumlb-tenant") && subject.contains("selector:team=web"), subject);
    }

    @Test
    void existingFilesAreNotOverwrittenByDefault() throws Exception {
        byte[] authority = Files.readAllBytes(ca.resolve("ca.key"));
        CommandResult.line("ca init --ca " + ca)
                .endsWith(ExitCode.FAILURE)
                .prints("ca.key already exists; nothing was written");
        assertArrayEquals(authority, Files.readAllBytes(ca.resolve("ca.key")));

        run("ca issue n1 --for node").endsWith(ExitCode.SUCCESS);
        String key = Files.readString(ca.resolve("n1/node.key"));
        run("ca issue n1 --for node").endsWith(ExitCode.FAILURE).prints("node.key already exists; nothing was written");
        assertEquals(key, Files.readString(ca.resolve("n1/node.key")));
        run("ca issue n1 --for node --replace").endsWith(ExitCode.SUCCESS);
        assertNotEquals(key, Files.readString(ca.resolve("n1/node.key")));
    }

    @Test
    void otherCaInTheSameDirectoryIsKept() throws Exception {
        Path access = Files.createDirectory(directory.resolve("access"));
        Files.writeString(access.resolve("ca.crt"), "two of them");
        run("ca issue n1 --for node --out " + access).endsWith(ExitCode.FAILURE).prints("ca.crt already exists");
        assertEquals("two of them", Files.readString(access.resolve("ca.crt")));
        assertTrue(Files.notExists(access.resolve("node.key")));
    }

    @Test
    void renewalKeepsSubjectKeyAndPath() throws Exception {
        run("ca issue n1 --for node --address 192.0.2.11 --days 2").endsWith(ExitCode.SUCCESS);
        Path file = ca.resolve("n1/node.crt");
        String key = Files.readString(ca.resolve("n1/node.key"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        X509Certificate before = certificate(file);
        run("ca renew " + file).endsWith(ExitCode.SUCCESS);
        X509Certificate after = certificate(file);
        assertEquals(before.getPublicKey(), after.getPublicKey());
        assertEquals(before.getSubjectX500Principal(), after.getSubjectX500Principal());
        assertEquals(List.copyOf(before.getSubjectAlternativeNames()), List.copyOf(after.getSubjectAlternativeNames()));
        assertEquals(before.getExtendedKeyUsage(), after.getExtendedKeyUsage());
        assertNotEquals(before.getSerialNumber(), after.getSerialNumber());
        assertEquals(Validity.UNLIMITED, Validity.of(after));
        assertEquals(key, Files.readString(ca.resolve("n1/node.key")));
    }

    @Test
    void certificateNeverOutlivesItsCa() {
        Path young = directory.resolve("young");
        CommandResult.line("ca init --days 30 --ca " + young).endsWith(ExitCode.SUCCESS);
        CommandResult.line("ca issue n1 --for node --ca " + young)
                .endsWith(ExitCode.SUCCESS)
                .prints("expire with their CA");
        assertEquals(
                certificate(young.resolve("ca.crt")).getNotAfter(),
                certificate(young.resolve("n1/node.crt")).getNotAfter());
    }

    @ParameterizedTest
    @CsvSource({"node, node, 0", "admin, client, 365", "viewer --no-expiry, client, 0"})
    void onlyClientsExpireByDefaultAlsoAfterARenewal(String options, String name, int days) {
        Path file = ca.resolve("x/" + name + ".crt");
        for (String line : List.of("ca issue x --for " + options, "ca renew " + file)) {
            run(line).endsWith(ExitCode.SUCCESS);
            Validity period = Validity.of(certificate(file));
            assertEquals(
                    days,
                    period.equals(Validity.UNLIMITED)
                            ? 0
                            : Duration.between(period.from(), period.until()).toDays());
        }
    }

    @Test
    void renewedCaDoesNotLimitTheFilesAfterIt() {
        run("ca renew --days 1 " + ca.resolve("ca.crt")).endsWith(ExitCode.SUCCESS);
        run("ca issue n1 --for node").endsWith(ExitCode.SUCCESS);
        run("ca renew %s %s".formatted(ca.resolve("ca.crt"), ca.resolve("n1/node.crt")))
                .endsWith(ExitCode.SUCCESS);
        assertEquals(Validity.UNLIMITED, Validity.of(certificate(ca.resolve("n1/node.crt"))));
    }

    @Test
    void foreignCertificatesAreNotRenewed() {
        Path other = directory.resolve("other");
        CommandResult.line("ca init --name other --ca " + other).endsWith(ExitCode.SUCCESS);
        CommandResult.line("ca issue n1 --for node --ca " + other).endsWith(ExitCode.SUCCESS);
        run("ca renew " + other.resolve("n1/node.crt"))
                .endsWith(ExitCode.USAGE)
                .prints(
                        "the certificate is signed by CN=other, not by this CA (CN=quorumlb authority); specify another --ca");
    }

    @Test
    void requestIsSignedForTheSubjectOnTheCommandLine() {
        Path out = directory.resolve("n2");
        CommandResult.line("ca request n2 --for node --address 192.0.2.12 --out " + out)
                .endsWith(ExitCode.SUCCESS)
                .writes(out.resolve("node.csr") + "\n");
        run("ca issue n2 --for node --csr %s --out %s".formatted(out.resolve("node.csr"), out))
                .endsWith(ExitCode.SUCCESS);
        run("ca issue eve --for viewer --csr " + out.resolve("node.csr")).endsWith(ExitCode.SUCCESS);
        assertEquals(
                "CN=eve,OU=quorumlb-viewer",
                certificate(ca.resolve("eve/client.crt"))
                        .getSubjectX500Principal()
                        .getName());
        assertEquals(
                certificate(ca.resolve("eve/client.crt")).getPublicKey(),
                certificate(out.resolve("node.crt")).getPublicKey());
        assertEquals(List.of("client.crt", "ca.crt"), names(ca.resolve("eve")));
    }

    private static List<String> names(Path dir) {
        return Stream.of("client.crt", "client.key", "ca.crt")
                .filter(name -> Files.exists(dir.resolve(name)))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ca issue n1| --for",
                "ca issue n1 --for root| --for: 'root' is not one of [node, viewer, tenant, operator, deployer, admin]",
                "ca issue N1 --for node| NAME 'N1' is not valid with --for node; expected a node ID of 1..63 characters from a-z, 0-9 and -",
                "ca issue a/b --for admin| NAME 'a/b' is not valid with --for admin; expected 1..64 letters, digits and . _ @ -, starting with a letter or digit",
                "ca issue n1 --for node --address 192.0.2| --address '192.0.2' is neither an IP address nor a host name",
                "ca issue n1 --for node --address n1:7403| --address 'n1:7403' is neither",
                "ca issue anna --for admin --address n1| --address applies only to nodes",
                "ca issue n1 --for node --days 0| --days: '0' is not an integer in 1..36500",
                "ca issue n1 --for node --ca /nowhere| --ca /nowhere/ca.crt: no such file",
                "ca renew /nowhere/node.crt --ca /nowhere| no such file",
                "ca renew --days 3 --no-expiry| --days and --no-expiry contradict each other",
                "ca init --name x| --name 'x': expected 2..64 letters",
                "ca| one of: init, issue, renew, request",
            })
    void invalidArgumentsAreReportedWithTheirLimit(String line, String output) {
        CommandResult.line(line).endsWith(ExitCode.USAGE).prints(output).writes("");
    }

    @Test
    void aFileOfAnotherKindIsNamed() throws Exception {
        Files.copy(directory.resolve("ca/ca.crt"), directory.resolve("x.csr"));
        run("ca issue n1 --for node --csr " + directory.resolve("x.csr"))
                .endsWith(ExitCode.USAGE)
                .prints("the file contains no certificate request (-----BEGIN CERTIFICATE REQUEST-----)");
        Path mixed = Files.createDirectory(directory.resolve("mixed"));
        run("ca issue n1 --for node").endsWith(ExitCode.SUCCESS);
        Files.copy(ca.resolve("ca.crt"), mixed.resolve("ca.crt"));
        Files.copy(ca.resolve("n1/node.key"), mixed.resolve("ca.key"));
        CommandResult.line("ca issue n2 --for node --ca " + mixed)
                .endsWith(ExitCode.USAGE)
                .prints("the key does not match " + mixed.resolve("ca.crt"));
    }
}
