package io.quorumlb.node.config;

import static io.quorumlb.node.config.ConfigurationFileTest.GOOD;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The packages' script must stop an upgrade if, and only if, the node would not start for lack of {@code peers}. */
@Tag("system")
class UpgradeCheckTest {
    private static final String JSON = """
            {"node":"n1","data":"/d","cluster":{"id":"peers","nodes":[{"id":"n1","address":"10.0.0.1"}]},%s
             "ovs":{"bridge":"b","rundir":"/run"},"uplink":{"link":"peers"},"links":{"peers":{"shared":"eth0"}}}""";

    @TempDir
    private Path root;

    private Path file;

    @BeforeEach
    void install() throws IOException {
        file = Files.createDirectories(root.resolve("etc/quorumlb")).resolve("node.yaml");
        Files.createFile(Files.createDirectories(root.resolve("usr/lib/quorumlb-node/bin"))
                .resolve("lbnode"));
    }

    static Stream<String> open() {
        return Stream.of(
                GOOD,
                GOOD + "access: open\n",
                GOOD + "#peers: plaintext\n",
                GOOD + "socket: off # peers: plaintext\n",
                GOOD + "peers: null\n",
                GOOD + "peers:\n  #certificate: /a\naccess:\n  certificate: /a\n  key: /b\n  clientCa: /c\n",
                GOOD.replace("node: n1\n", "") + "node: 'n1'",
                JSON.formatted(""));
    }

    static Stream<String> startable() {
        return Stream.of(
                GOOD.replace("172.30.0.", "127.0.0."),
                GOOD + "peers: plaintext",
                "peers: \"Plaintext\" # trusted\n" + GOOD,
                GOOD + "peers: {tls: accept, certificate: /a, key: /b, ca: /c}\n",
                GOOD + "peers: # TLS\n\n  # Schlüssel\n  key: /b\n  certificate: /a\n  ca: /c\n",
                JSON.formatted("\"peers\":{\"ca\":\"/c\",\"certificate\":\"/a\",\"key\":\"/b\"},"));
    }

    @ParameterizedTest
    @MethodSource("open")
    void stopsWithoutPeers(String text) throws Exception {
        for (byte[] content : encodings(text)) {
            Files.write(file, content);
            assertDoesNotThrow(() -> ConfigurationFile.load(file));
            assertThrows(ConfigurationException.class, () -> ConfigurationFile.loadForStart(file));
            assertEquals(1, preinst("upgrade"));
        }
        assertTrue(Files.readString(root.resolve("output")).contains("add the line 'peers: plaintext'"));
    }

    @ParameterizedTest
    @MethodSource("startable")
    void passesIfTheNodeStarts(String text) throws Exception {
        for (byte[] content : encodings(text)) {
            Files.write(file, content);
            assertDoesNotThrow(() -> ConfigurationFile.loadForStart(file));
            assertEquals(0, preinst("upgrade"));
        }
    }

    @Test
    void stopsOnlyTheUpgradeOfAConfiguredNode() throws Exception {
        assertEquals(0, preinst("upgrade"), "no file");
        Files.writeString(file, GOOD.replace("node: n1", "node:"));
        assertEquals(0, preinst("upgrade"), "an example file");
        Files.writeString(file, GOOD);
        assertEquals(1, preinst("2"), "rpm's upgrade");
        for (String action : List.of("install", "abort-upgrade", "1")) {
            assertEquals(0, preinst(action), action);
        }
        Files.delete(root.resolve("usr/lib/quorumlb-node/bin/lbnode"));
        assertEquals(0, preinst("upgrade"), "only lbctl is installed");
    }

    private static List<byte[]> encodings(String text) {
        return List.of(
                text.getBytes(StandardCharsets.UTF_8),
                ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE));
    }

    private int preinst(String action) throws IOException, InterruptedException {
        var command = new ProcessBuilder(
                        Prerequisites.program("sh").toString(),
                        Repository.path("packaging", "debian", "quorumlb-node.preinst")
                                .toString(),
                        action)
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("output").toFile());
        command.environment().put("DPKG_ROOT", root.toString());
        return command.start().waitFor();
    }
}
