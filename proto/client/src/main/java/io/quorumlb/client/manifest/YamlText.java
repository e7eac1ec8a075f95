package io.quorumlb.client.manifest;

import io.quorumlb.text.ControlEscapes;
import java.util.Objects;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Writes maps, lists and scalars as YAML that every parser reads the same way. Many parsers still implement YAML 1.1,
 * where {@code no} is false and {@code 52:54:00:12:34:56} is a number, so such strings are quoted.
 */
public final class YamlText {
    private static final int WIDTH = 120;

    /** Plain scalars that YAML 1.1 does not read as strings: the types of yaml.org/type and some common extensions. */
    private static final Pattern NON_STRING_IN_YAML_1_1 = Pattern.compile(String.join(
            "|",
            "(?i:y|n|yes|no|true|false|on|off|null)",
            "[~=]|<<",
            "[-+]?0b[01_]+",
            "[-+]?0x[0-9a-fA-F_]+",
            "[-+]?[0-9][0-9_,]*",
            // Possessive, because a greedy group takes stack for each repetition.
            "[-+]?[0-9][0-9_]*(:[0-5]?[0-9])++(\\.[0-9_]*)?",
            "[-+]?([0-9][0-9_]*)?\\.[0-9_]*([eE][-+]?[0-9]+)?",
            "[-+]?[0-9][0-9_]*[eE][-+]?[0-9]+",
            "[-+]?\\.(?i:inf|nan)",
            "[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}.*"));

    /** A value that a word processor has quoted. The reader rejects it, unless it has straight quotes too. */
    static final Pattern TYPOGRAPHIC_QUOTES = Pattern.compile("[\\u2018-\\u201E].*[\\u2018-\\u201E]", Pattern.DOTALL);

    /** The library asks for the resolver at every scalar, and its own schema builds a new one each time. */
    private static final CoreSchema SCHEMA = new CoreSchema() {
        private final ScalarResolver resolver = super.getScalarResolver();

        @Override
        public ScalarResolver getScalarResolver() {
            return resolver;
        }
    };

    private YamlText() {}

    /** Returns the YAML text, with one value per line. */
    public static String of(Object tree) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndent(2)
                .setWidth(WIDTH)
                .setSplitLines(false)
                .setSchema(SCHEMA)
                .build();
        return ControlEscapes.ofDocument(new Dump(settings, new Quoting(settings)).dumpToString(tree));
    }

    /** Returns true if some parser would not read the text as itself without quotes, although the syntax allows it. */
    static boolean needsQuotes(String text) {
        return NON_STRING_IN_YAML_1_1.matcher(text).matches()
                || TYPOGRAPHIC_QUOTES.matcher(text).matches();
    }

    /** Quotes strings that another parser would read as a different type; leaves the rest to the library. */
    private static final class Quoting extends StandardRepresenter {
        Quoting(DumpSettings settings) {
            super(settings);
            var standard = Objects.requireNonNull(representers.get(String.class));
            representers.put(String.class, value -> {
                String text = value.toString();
                if (!ControlEscapes.isPlainLines(text)) {
                    // Only the double-quoted style supports escapes.
                    return representScalar(Tag.STR, text, ScalarStyle.DOUBLE_QUOTED);
                }
                return needsQuotes(text) ? quote(text) : standard.representData(value);
            });
        }

        private Node quote(String text) {
            return representScalar(Tag.STR, text, ScalarStyle.SINGLE_QUOTED);
        }
    }
}
