package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.util.JsonFormat;
import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.lbctl.context.ConnectionSettings;
import io.quorumlb.lbctl.context.ContextCodec;
import io.quorumlb.lbctl.context.Contexts;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that files from released versions are still read with the same meaning. */
class ReleasedFilesTest {
    private static final Path FORMAT_1 = ReleasedFiles.ALL.resolve("format-1");

    private static List<Path> sites() throws IOException {
        return ReleasedFiles.endingIn(".yaml").stream()
                .filter(file -> file.toString().contains("/sites/"))
                .toList();
    }

    /** Beside each site as YAML is the JSON of what the released version has read there. */
    @ParameterizedTest
    @MethodSource("sites")
    void releasedManifestKeepsItsMeaning(Path yaml) throws IOException {
        String json = Files.readString(Path.of(yaml.toString().replace(".yaml", ".json")));
        Site.Builder meant = Site.newBuilder();
        JsonFormat.parser().merge(json, meant);
        assertEquals(withoutResets(meant.build()), withoutResets(ManifestReader.read("yaml", Files.readString(yaml))));
        assertEquals(meant.build(), ManifestReader.read("json", json));
    }

    /** Releases up to 1.3.0 expanded a service's {@code reset} to an unset field. */
    private static Site withoutResets(Site site) {
        Site.Builder builder = site.toBuilder();
        builder.getPoolsBuilderList().stream()
                .filter(pool -> pool.getOnFailure() == OnFailure.ON_FAILURE_RESET)
                .forEach(pool -> pool.clearOnFailure());
        return builder.build();
    }

    @Test
    void releasedContextsKeepTheirMeaning() throws IOException {
        assertEquals(
                new Contexts(
                        Optional.of("lab.2"),
                        new TreeMap<>(Map.of(
                                "lab.2",
                                settings(Map.of(
                                        "endpoints", "[fd00::1]:7403",
                                        "tls-ca", "/etc/ssl/lab.crt",
                                        "tls-server-name", "n1",
                                        "token-file", "/home/anna/token")),
                                "site",
                                settings(Map.of(
                                        "endpoints", "https://172.30.0.11:7403,https://172.30.0.12:7403",
                                        "tls-ca", "/etc/lbctl/site ca.crt",
                                        "tls-cert", "/etc/lbctl/admin.crt",
                                        "tls-key", "/etc/lbctl/admin.key"))))),
                ContextCodec.parse(Files.readString(FORMAT_1.resolve("contexts.yaml"))));
        assertEquals(
                Map.of(
                        "node",
                        settings(Map.of(
                                "endpoints", "https://127.0.0.1:7403",
                                "tls-ca", "/etc/quorumlb/access/ca.crt",
                                "tls-cert", "/etc/quorumlb/access/admin.crt",
                                "tls-key", "/etc/quorumlb/access/admin.key"))),
                ContextCodec.parse(Files.readString(FORMAT_1.resolve("contexts-of-node.yaml")))
                        .byName());
    }

    @Test
    void contextOfFormat2KeepsItsUnixSocket() throws IOException {
        Path file = ReleasedFiles.ALL.resolve("format-2/contexts-of-node.yaml");
        assertEquals(
                Map.of(
                        "node",
                        settings(Map.of(
                                "endpoints",
                                        "unix:/run/quorumlb/api.sock,https://172.30.0.12:7403,https://172.30.0.13:7403",
                                "tls-ca", "/etc/quorumlb/access/ca.crt",
                                "tls-cert", "/etc/quorumlb/access/admin.crt",
                                "tls-key", "/etc/quorumlb/access/admin.key"))),
                ContextCodec.parse(Files.readString(file)).byName());
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-4", "format-5", "format-6"})
    void contextKeepsItsQuotedValues(String format) throws IOException {
        Path file = ReleasedFiles.ALL.resolve(format + "/contexts.yaml");
        assertEquals(
                Map.of(
                        "prod",
                        settings(Map.of(
                                "endpoints", "lb1:7403,[fd00::2]:7403",
                                "tls-ca", "/etc/lbctl/prod #2.crt",
                                "token-file", "/home/anna/anna's token"))),
                ContextCodec.parse(Files.readString(file)).byName());
    }

    private static ConnectionSettings settings(Map<String, String> values) {
        return new ConnectionSettings(new TreeMap<>(values));
    }
}
