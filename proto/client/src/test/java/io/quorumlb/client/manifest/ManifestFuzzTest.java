package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Any text is either a manifest that survives a round trip, or rejected with line numbers. */
class ManifestFuzzTest extends FuzzTarget {
    private static final String ALIASES = """
            x-defaults: &defaults {slots: 256, monitor: tcp, labels: {site: a}}
            pools:
              - {<<: *defaults, name: web}
              - <<: [*defaults]
                name: |-
                  api
            ---
            listeners: [{name: a, vip: "[fd00::1]:80-90", whenEmpty: pool=web}]
            """;

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                FuzzCase.ofText("yaml", ManifestFuzzTest::manifests, text -> ManifestReader.read("f", text))
                        .rejecting(ManifestException.class, error -> {
                            assertTrue(error.errors().getFirst().matches("(?s)f:[1-9][0-9]*: .+"), error::getMessage);
                            assertTrue(error.errors().size() <= 101);
                        })
                        // Aliases may expand to 1,500,000 values.
                        .allocating(text -> (4 << 20) + 16_384L * text.length + (hasAlias(text) ? 1L << 30 : 0))
                        .checking(ManifestFuzzTest::checkRoundTrip),
                FuzzCase.ofText(
                                "written-string",
                                () -> List.of("web", "no", "a: b\n c\n", "12:30:45"),
                                text -> Site.newBuilder()
                                        .addPools(
                                                Pool.newBuilder().setName(text).putLabels(text, text))
                                        .build())
                        .checking(ManifestFuzzTest::checkRoundTrip));
    }

    @Test
    void longSexagesimalStringIsWritten() {
        checkRoundTrip(Site.newBuilder()
                .addPools(Pool.newBuilder().setName("1" + ":1".repeat(20_000)))
                .build());
    }

    private static void checkRoundTrip(Site site) {
        assertEquals(site, ManifestReader.read("f", ManifestWriter.write(site)));
    }

    private static boolean hasAlias(byte[] text) {
        return new String(text, StandardCharsets.ISO_8859_1).contains("*");
    }

    private static List<String> manifests() throws IOException {
        List<String> manifests = new ArrayList<>(List.of(ALIASES, ManifestReaderTest.SITE));
        for (Path example : files(Repository.path("docs/examples"))) {
            // Mutations of comments find nothing.
            manifests.add(Files.readString(example).replaceAll("(?m)^ *#.*\n", ""));
        }
        manifests.add(ManifestWriter.write(ManifestReaderTest.random(Site.newBuilder(), new Random(0))));
        return manifests;
    }
}
