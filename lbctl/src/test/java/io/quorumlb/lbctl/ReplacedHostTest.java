package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.peer.ReplacedHosts;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedHostTest {
    private static final NodeId N3 = new NodeId("n3");

    private static Optional<String> objection(X509Certificate certificate, String address, Enrollment enrollment) {
        var node = new ClusterNode(N3, IpAddress.parse(address), VotingRole.VOTER, "", enrollment);
        return ReplacedHosts.rejectionReason(certificate, N3, Map.of(N3, node));
    }

    @Test
    void theOldHostsCertificateIsRejectedOnceTheNodeHasMoved(@TempDir Path ca) {
        CommandResult.line("ca init --ca " + ca).endsWith(ExitCode.SUCCESS);
        CommandResult.line("ca issue n3 --for node --address 192.0.2.13 --ca " + ca)
                .endsWith(ExitCode.SUCCESS);
        X509Certificate old =
                PemFile.certificates(new InputFile("FILE", ca + "/n3/node.crt")).getFirst();

        assertEquals(Optional.empty(), objection(old, "192.0.2.13", Enrollment.of(1)));
        assertEquals(Optional.empty(), objection(old, "192.0.2.23", Enrollment.NONE), "as released");
        String message = objection(old, "192.0.2.23", Enrollment.of(2)).orElseThrow();
        assertTrue(message.startsWith("its certificate is for 192.0.2.13, but node n3 is at 192.0.2.23"), message);
    }
}
