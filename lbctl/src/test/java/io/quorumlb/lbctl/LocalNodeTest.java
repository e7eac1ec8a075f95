package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorumlb.client.Endpoint;
import io.quorumlb.client.LocalNode;
import io.quorumlb.lbctl.run.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests connecting to the local node through its unix socket. */
class LocalNodeTest {
    @TempDir
    private Path directory;

    private final FakeNode node = new FakeNode().answers("GetClusterStatus", Samples.converged());

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void localNodeIsReachedThroughItsSocket() throws IOException {
        Path socket = directory.resolve("api.sock");
        try (var _ = node.local(socket)) {
            CommandResult.line("--endpoints unix:%s cluster status".formatted(socket))
                    .endsWith(ExitCode.SUCCESS)
                    .writesGolden("converged.txt");
        }
    }

    @Test
    void otherNodesAreUsedWhenTheLocalOneIsDown() {
        Path socket = directory.resolve("api.sock");
        CommandResult.line("--endpoints unix:%s,%s cluster status".formatted(socket, node.endpoint()))
                .endsWith(ExitCode.SUCCESS)
                .prints("lbctl: unix:%s cannot open the socket: No such file or directory; trying the next node"
                        .formatted(socket))
                .writesGolden("converged.txt");
    }

    @Test
    void unusableTlsFileIsAUsageErrorOnceTheSocketHasFailed() throws IOException {
        Path socket = directory.resolve("api.sock");
        Path ca = directory.resolve("missing.crt");
        String line = "--endpoints unix:%s,%s --tls-ca %s cluster status".formatted(socket, node.endpoint(), ca);
        CommandResult.line(line).endsWith(ExitCode.USAGE).prints("--tls-ca " + ca);
        try (var _ = node.local(socket)) {
            CommandResult.line(line).endsWith(ExitCode.SUCCESS);
        }
    }

    @Test
    void unusableTlsFileDoesNotHideTheUnknownOutcomeOfAWrite() throws IOException {
        Path socket = directory.resolve("api.sock");
        Path ca = directory.resolve("missing.crt");
        try (var _ = node.fails("DeletePool", Status.UNKNOWN).local(socket)) {
            CommandResult.line(
                            "--endpoints unix:%s,%s --tls-ca %s pool delete web".formatted(socket, node.endpoint(), ca))
                    .endsWith(ExitCode.UNKNOWN)
                    .prints(ca.toString())
                    .prints("the write may still be committed");
        }
    }

    @Test
    void endpointsIncludeThePeersThatTheNodeHasListed() throws IOException {
        var local = new LocalNode(directory.resolve("api.sock"));
        assertFalse(local.reachable());
        try (var _ = node.local(local.socket())) {
            assertTrue(local.reachable());
            assertEquals(List.of(Endpoint.local(local.socket())), local.endpoints());
            Files.writeString(
                    directory.resolve("api.sock.others"), "https://172.30.0.12:7403\nhttps://172.30.0.13:7403\n");
            assertEquals(
                    List.of("unix:" + local.socket(), "172.30.0.12:7403", "172.30.0.13:7403"),
                    local.endpoints().stream().map(Endpoint::toString).toList());
        }
    }
}
