package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.testing.SeededTest;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

@Tag("slow")
class YamlTextTest {
    /** What texts are made of that YAML 1.1 takes for something else. */
    private static final List<String> PARTS = List.of(
            "0", "1", "7", "9", "59", "60", "2026", "-", "+", ".", ":", "_", ",", "e", "E", "x", "b", "o", "n", "y",
            "No", "on", "OFF", "~", "=", "<<", "inf", "NaN", "null", "T", "Z", " ", "#", "a");

    private static Object readBy11(String text) {
        return new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
    }

    private static void staysText(String text) {
        var tree = Map.of("labels", Map.of(text, text), "list", List.of(text));
        String written = YamlText.of(tree);
        assertEquals(tree, readBy11(written), written);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no",
                "on",
                "Y",
                "1_000",
                "12:30",
                "52:54:00:12:34:56",
                "0x1f",
                "010",
                "1e3",
                ".5",
                "2026-12-21",
                "",
                "~",
                "=",
                "<<",
                ".inf",
                "null",
                "0b11",
                "1,000"
            })
    void ambiguousStringsReadBackAsStrings(String text) {
        staysText(text);
    }

    @SeededTest(3_000)
    void randomStringsReadBackAsStrings(long seed) {
        var random = new Random(seed);
        var text = new StringBuilder();
        for (int i = 0; i <= random.nextInt(5); i++) {
            text.append(PARTS.get(random.nextInt(PARTS.size())));
        }
        staysText(text.toString());
    }

    @Test
    void unambiguousStringsAreNotQuoted() {
        assertEquals(
                "address: 10.20.0.2:8080\nname: web-1\nweight: 100\n",
                YamlText.of(
                        new java.util.TreeMap<>(Map.of("address", "10.20.0.2:8080", "name", "web-1", "weight", 100))));
    }
}
