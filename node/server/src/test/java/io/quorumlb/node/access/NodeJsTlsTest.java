package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.api.NodeJsProgram;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Node.js client sends a placeholder as the TLS server name, so it must verify an IP address itself. */
@Tag("slow")
class NodeJsTlsTest {
    /** Both addresses reach the node, but its certificate names only the first. A viewer's write is rejected. */
    @ParameterizedTest
    @CsvSource({"127.0.0.1, PERMISSION_DENIED", "[::ffff:127.0.0.1], ERR_TLS_CERT_ALTNAME_INVALID"})
    void certificateMustNameTheAddress(String address, String error, @TempDir Path directory) throws Exception {
        NodeJsProgram.requireInstalled();
        try (var site = new NodeWithRoles(directory)) {
            NodeJsProgram client = NodeJsProgram.run(
                    "orchestrate.js",
                    "--endpoint=%s:%d".formatted(address, site.node.apiPort()),
                    "--ca=" + site.ca.certificate("ca"),
                    "--cert=" + site.ca.certificate("viewer"),
                    "--key=" + site.ca.key("viewer"));

            assertTrue(client.output().contains(error), client::output);
        }
    }
}
