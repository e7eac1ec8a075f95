package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ca.Validity;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.CertificateRenewal;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.NodeCertificates;
import io.quorumlb.proto.v1.RenewCertificatesRequest;
import io.quorumlb.proto.v1.RenewCertificatesResponse;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of the certificates that a cluster reports 'lbctl ca renew' signs. */
class CaRenewTest {
    @TempDir
    private Path directory;

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private CommandResult ca(String line) {
        return CommandResult.at(node, "ca %s --ca %s".formatted(line.replace("~", directory.toString()), directory));
    }

    private void prepare(String... lines) {
        Stream.of(lines).forEach(line -> ca(line).endsWith(ExitCode.SUCCESS));
    }

    private void present(String file, String error) throws IOException {
        var own = NodeCertificates.newBuilder()
                .setNode("n1")
                .addChains(Files.readString(directory.resolve(file)))
                .setError(error);
        var member = ClusterNode.newBuilder().setId("n1").setAddress("192.0.2.11");
        node.answers(
                        "ListNodes",
                        ListNodesResponse.newBuilder().addNodes(member).build())
                .answers(
                        "RenewCertificates",
                        RenewCertificatesResponse.newBuilder().addNodes(own).build());
    }

    private List<CertificateRenewal> sent() {
        return node.requests().stream()
                .filter(RenewCertificatesRequest.class::isInstance)
                .flatMap(request -> ((RenewCertificatesRequest) request).getRenewalsList().stream())
                .toList();
    }

    private Validity sentValidity() throws GeneralSecurityException {
        return Validity.of(Pem.certificates(sent().getFirst().getChainBytes().toByteArray())
                .getFirst());
    }

    private Validity validity(String file) throws IOException, GeneralSecurityException {
        return Validity.of(
                Pem.certificates(Files.readAllBytes(directory.resolve(file))).getFirst());
    }

    @Test
    void nodeItsCopyAndTheCaLoseTheirExpiry() throws Exception {
        prepare("init --days 3650", "issue n1 --for node --days 365");
        present("n1/node.crt", "");
        ca("renew").endsWith(ExitCode.SUCCESS).prints("ca.crt no longer expires");
        assertEquals(Validity.UNLIMITED, sentValidity());
        assertEquals(Validity.UNLIMITED, validity("n1/node.crt"));
        assertEquals(Validity.UNLIMITED, validity("ca.crt"));
    }

    @ParameterizedTest
    @CsvSource({"init --days 90 --name company, renew, 90", "init --days 90, renew --days 30, 30"})
    void ownOrSufficientCaIsKept(String init, String renew, int days) throws Exception {
        prepare(init, "issue n1 --for node --days 2 --out ~/elsewhere");
        Validity before = validity("ca.crt");
        present("elsewhere/node.crt", "");
        ca(renew).endsWith(ExitCode.SUCCESS);
        assertEquals(before, validity("ca.crt"));
        assertEquals(
                days, Duration.between(before.from(), sentValidity().until()).toDays());
    }

    @Test
    void certificateWithoutExpiryIsUnchanged() throws IOException {
        prepare("init", "issue n1 --for node");
        present("n1/node.crt", "");
        assertTrue(ca("renew -o json").endsWith(ExitCode.SUCCESS).out().contains("\"result\": \"unchanged\""));
        assertEquals(List.of(), sent());
    }

    @ParameterizedTest
    @CsvSource({
        "issue n1 --for admin --out ~/x, x/client.crt, not for this node",
        "issue n2 --for node, n2/node.crt, not for this node",
        "issue n2 --for node, ca.crt, not for this node",
        "issue n2 --for node, n2/node.key, no readable PEM certificate",
        "issue n1 --for node --out ~/x, x/node.crt, its key differs",
        "issue n1 --for node --address 192.0.2.11 --out ~/n1@192.0.2.11, n1/node.crt, its key differs"
    })
    void otherIdentitiesAndSupersededKeysAreNotSigned(String issue, String file, String error) throws Exception {
        prepare("init --days 90", "issue n1 --for node --address 192.0.2.99", issue);
        present(file, "");
        ca("renew").endsWith(ExitCode.FAILURE).prints(error);
        assertEquals(List.of(), sent());
        assertNotEquals(Validity.UNLIMITED, validity("ca.crt"));
    }

    @Test
    void certificateOfAnotherCaWithTheSameNameIsNotSigned() throws IOException {
        prepare("init", "issue n1 --for node --days 2");
        Files.delete(directory.resolve("ca.crt"));
        Files.delete(directory.resolve("ca.key"));
        prepare("init");
        present("n1/node.crt", "");
        ca("renew").endsWith(ExitCode.FAILURE).prints("node n1: its certificate is not signed by");
        assertEquals(List.of(), sent());
    }

    @Test
    void failedDeliveryIsReported() throws IOException {
        prepare("init", "issue n1 --for node --days 2");
        present("n1/node.crt", "");
        present("n1/node.crt", "disk full");
        ca("renew").endsWith(ExitCode.FAILURE).prints("node n1: disk full");
    }
}
