package io.quorumlb.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the reader, the field descriptions and the reference cover the same fields. */
class ConfigurationFieldTest {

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
}
