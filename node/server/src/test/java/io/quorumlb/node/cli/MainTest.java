package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationFileTest;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.runtime.RaftLogFailedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainTest {
    private static final String PLAINTEXT = ConfigurationFileTest.GOOD + "peers: plaintext\n";

    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<NodeConfiguration> started = new ArrayList<>();

    private int run(Environment.Runner runner, String... arguments) {
        return Main.run(List.of(arguments), TestEnvironment.of(out, err, directory, runner));
    }

    @Test
    void checksWithoutStarting() throws Exception {
        // The check requires that this user can write the node's directories.
        String configuration = PLAINTEXT.replaceAll("/(var/lib|run)/quorumlb", directory.toString())
                + "socket: %s\n".formatted(directory.resolve("api.sock"));
        Path file = Files.writeString(directory.resolve("node.yaml"), configuration);
        assertEquals(0, run(started::add, "--check", file.toString()), () -> err.toString(StandardCharsets.UTF_8));
        assertEquals(file + " is valid: node n1 of cluster quorumlb-site\n", out.toString(StandardCharsets.UTF_8));
        assertEquals(List.of(), started);
    }

    @Test
    void checkReportsAllProblemsWithNamedFiles() throws Exception {
        Path work = Files.createDirectory(directory.resolve("work"));
        var ca = new TestCa(work, "ca")
                .issue("n1", "CN=n1, OU=quorumlb-node")
                .issue("n2", "CN=n2, OU=quorumlb-node")
                .issueEnded("old", "CN=n1, OU=quorumlb-node");
        for (String alias : List.of("n1", "n2", "old")) {
            Files.setPosixFilePermissions(ca.key(alias), PosixFilePermissions.fromString("rw-------"));
        }
        Path file = directory.resolve("node.yaml");
        String good = ConfigurationFileTest.GOOD
                .replaceAll("/run/quorumlb|/var/lib/quorumlb", work.toString())
                .concat("socket: off\n");
        Files.writeString(file, good + identity(ca, "n1", "n1"));
        assertEquals(0, run(started::add, "--check", file.toString()), err.toString(StandardCharsets.UTF_8));

        Files.writeString(
                file,
                good.replace("data: " + work, "data: " + ca.certificate("n1") + "/data")
                        + identity(ca, "n2", "n1")
                        + "access: {certificate: %s, key: %s, clientCa: /nowhere/ca.crt}\n"
                                .formatted(ca.certificate("old"), ca.key("old")));
        assertEquals(1, run(started::add, "--check", file.toString()));
        String output = err.toString(StandardCharsets.UTF_8);
        for (String part : List.of(
                "peers.key: %s: the key does not match the certificate %s"
                        .formatted(ca.key("n1"), ca.certificate("n2")),
                "access.certificate: %s: expired at ".formatted(ca.certificate("old")),
                "access.clientCa: /nowhere/ca.crt: no such file",
                "data: %s is not a directory".formatted(ca.certificate("n1")))) {
            assertTrue(output.contains("\n  " + part), output);
        }

        err.reset();
        Files.writeString(file, good + identity(ca, "n2", "n2"));
        assertEquals(1, run(started::add, "--check", file.toString()));
        output = err.toString(StandardCharsets.UTF_8);
        assertTrue(output.contains("the certificate is for node 'n2', but this is node 'n1'"), output);
        assertEquals(List.of(), started);
    }

    private static String identity(TestCa ca, String certificate, String key) {
        return "peers: {certificate: %s, key: %s, ca: %s}\n"
                .formatted(ca.certificate(certificate), ca.key(key), ca.certificate("ca"));
    }

    @Test
    void startsTheConfiguredNode() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), PLAINTEXT);
        assertEquals(0, run(started::add, file.toString()));
        assertEquals(List.of(ConfigurationFile.load(file)), started);
    }

    @Test
    void nodeWithoutPeersStartsOnlyOnLoopback() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), ConfigurationFileTest.GOOD);
        assertEquals(64, run(started::add, file.toString()));
        assertEquals(64, run(started::add, "--check", file.toString()));
        assertEquals(List.of(), started);
        String output = err.toString(StandardCharsets.UTF_8);
        assertTrue(output.contains("peers: is missing, so any host that reaches 172.30.0.11 "), output);
        assertTrue(output.contains("'peers: plaintext'"), output);

        Files.writeString(file, ConfigurationFileTest.GOOD.replace("172.30.0.", "127.0.0."));
        assertEquals(0, run(started::add, file.toString()));
        assertEquals(List.of(ConfigurationFile.load(file)), started);
    }

    @Test
    void invalidConfigurationExitsWith64() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), "node: n1\n");
        assertEquals(64, run(started::add, file.toString()));
        assertTrue(
                err.toString(StandardCharsets.UTF_8).contains("\n  cluster: is missing; "),
                err.toString(StandardCharsets.UTF_8));
        assertEquals(64, run(started::add, "--check", file.toString()));
        assertEquals(64, run(started::add));
        assertEquals(List.of(), started);
    }

    @Test
    void failedStartPrintsOneLine() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), PLAINTEXT);
        int exit = run(
                _ -> {
                    throw new IOException("port 172.30.0.11:7480 cannot be opened");
                },
                file.toString());
        assertEquals(1, exit);
        assertEquals(
                "lbnode: node n1 cannot run: port 172.30.0.11:7480 cannot be opened\n",
                err.toString(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"DISK,74", "STORED,65", "OTHER,1"})
    void logFaultSelectsExitCode(LogFault fault, int exit) throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), PLAINTEXT);
        int ended = run(
                _ -> {
                    throw new RaftLogFailedException(fault, "the log is closed");
                },
                file.toString());
        assertEquals(exit, ended);
        assertEquals("lbnode: node n1 cannot run: the log is closed\n", err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void internalErrorPrintsNoStackTrace() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), PLAINTEXT);
        int exit = run(
                _ -> {
                    throw new IllegalStateException("unknown log entry");
                },
                file.toString());
        assertEquals(1, exit);
        assertFalse(err.toString(StandardCharsets.UTF_8).contains("\tat "), err.toString(StandardCharsets.UTF_8));
    }
}
