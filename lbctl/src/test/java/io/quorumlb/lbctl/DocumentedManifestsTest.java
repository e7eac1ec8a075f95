package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.client.manifest.ManifestReader;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manifests that the README and the pages about services, manifests and migration show. */
class DocumentedManifestsTest {
    private static final Path MIGRATION = Repository.path("docs/getting-started/migration.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```yaml\n(.*?)```");

    /** A key and its value in the last column of a table, without a placeholder for an address. */
    private static final Pattern SETTING =
            Pattern.compile("`([a-zA-Z]+: (?![A-Z])[^`]+)`(?=[^|\n]*\\|$)", Pattern.MULTILINE);

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    @Test
    @Tag("slow")
    void everyManifestAppliesOnceToAFlatNetwork(@TempDir Path directory) throws IOException, InterruptedException {
        List<String> manifests = new ArrayList<>(matches(BLOCK, Files.readString(MIGRATION)));
        for (String page : List.of("README.md", "docs/configuration/services.md", "docs/configuration/manifests.md")) {
            manifests.addAll(matches(BLOCK, Files.readString(Repository.path(page))));
        }
        assertEquals(6, manifests.size());
        Files.writeString(directory.resolve("redis.password"), "s3cret\n");
        Path network = Files.writeString(
                directory.resolve("network.yaml"),
                "segments: [{name: lan, prefix: 192.0.2.0/24, gateways: [n1=192.0.2.251]}]");
        var cluster = new RunningDevCluster(26_900);
        try {
            for (String manifest : manifests) {
                cluster.run("apply --prune --allow-outage --wait committed -f " + network)
                        .endsWith(ExitCode.SUCCESS);
                String file = " --prune -f " + Files.writeString(directory.resolve("site.yaml"), manifest);
                cluster.runWith("API_TOKEN", "s3cret", "apply --wait committed" + file)
                        .endsWith(ExitCode.SUCCESS);
                cluster.runWith("API_TOKEN", "s3cret", "diff" + file).endsWith(ExitCode.SUCCESS);
            }
        } finally {
            cluster.stop();
        }
    }

    @Test
    void everySettingInTheTablesIsValidSyntax() throws IOException {
        int settings = 0;
        for (String section : Files.readString(MIGRATION).split("\n## ", -1)) {
            String service = "services:\n- name: a\n  vip: 192.0.2.50:80\n  members: []\n  "
                    + (section.startsWith("Health checks") ? "monitor:\n    " : "");
            for (String setting : matches(SETTING, section)) {
                assertDoesNotThrow(() -> ManifestReader.read(setting, service + setting));
                settings++;
            }
        }
        assertTrue(settings > 20, settings + " settings");
    }
}
