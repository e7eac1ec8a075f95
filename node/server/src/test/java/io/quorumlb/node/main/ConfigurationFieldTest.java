package io.quorumlb.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Repository;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the reader, the field descriptions and the reference cover the same fields. */
class ConfigurationFieldTest {
    private static final Path MANUAL = Repository.path("docs", "configuration.md");
    private static final String STRANGER = "qqqqqqqqqqqq";
    private static final Pattern KNOWN =
            Pattern.compile("(?m)^  (\\S*?)" + STRANGER + ": is not a known field; known here: (.*)$");

    @Test
    void whatTheReaderKnowsIsDescribed() {
        String everySection = """
                %1$s: 1
                cluster:
                  %1$s: 1
                  nodes:
                    - {%1$s: 1}
                ports: {%1$s: 1}
                ovs: {%1$s: 1}
                dataplane: {%1$s: 1}
                uplink: {%1$s: 1}
                segments: {a: {%1$s: 1}}
                links: {a: {%1$s: 1}}
                announce: {%1$s: 1}
                election: {%1$s: 1}
                access: {%1$s: 1}
                peers: {%1$s: 1}
                """.formatted(STRANGER);
        String refused = String.valueOf(
                assertThrows(ConfigurationException.class, () -> ConfigurationFile.parse("all", everySection))
                        .getMessage());
        SortedSet<String> known = new TreeSet<>();
        Matcher matcher = KNOWN.matcher(refused);
        while (matcher.find()) {
            String section =
                    String.valueOf(matcher.group(1)).replace("[0]", "[]").replace(".a.", ".*.");
            Arrays.stream(String.valueOf(matcher.group(2)).split(", ", -1))
                    .forEach(field -> known.add(section + field));
        }
        SortedSet<String> described = new TreeSet<>();
        for (ConfigurationField field : ConfigurationField.values()) {
            described.add(field.path());
            // The sections themselves.
            String path = field.section();
            while (!path.isEmpty()) {
                if (!path.endsWith("*")) {
                    described.add(path.replace("[]", ""));
                }
                path = path.substring(0, Math.max(path.lastIndexOf('.'), 0));
            }
        }
        assertEquals(described, known);
    }

    @Test
    void theManualHasARowForEachField() throws Exception {
        String rows = Arrays.stream(ConfigurationField.values())
                .map(ConfigurationField::row)
                .collect(Collectors.joining("\n", "\n", "\n"));
        assertTrue(Files.readString(MANUAL).contains(rows), "docs/configuration.md must have these rows:" + rows);
    }

    @Test
    void theManualsExampleIsWhatInitWrites() throws Exception {
        Path folder = Files.createTempDirectory("init");
        Path file = folder.resolve("node.yaml");
        try {
            var flags = new ArrayList<>(InitCommandTest.FLAGS);
            flags.addAll(List.of("--node", "n1", "--next-hop", "192.0.2.1", file.toString()));
            new InitCommand(
                            HostFacts.read(),
                            new PrintStream(System.out, true, StandardCharsets.UTF_8),
                            Optional.empty())
                    .run(flags);
            String written = Files.readString(file);
            assertTrue(
                    Files.readString(MANUAL).contains("```yaml\n" + written + "```"),
                    "its example must be:\n" + written);
        } finally {
            Files.deleteIfExists(file);
            Files.delete(folder);
        }
    }
}
