package io.quorumlb.lbctl.context;

import io.quorumlb.client.manifest.YamlDocuments;
import io.quorumlb.client.manifest.YamlNode;
import io.quorumlb.client.manifest.YamlText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Parses and formats the contexts file.
 *
 * <pre>{@code
 * current: site
 * contexts:
 *   site:
 *     endpoints: https://127.0.0.1:7403
 *     tls-ca: /etc/lbctl/ca.crt
 * }</pre>
 */
public final class ContextCodec {
    /** The valid context names. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private ContextCodec() {}

    /**
     * Parses the contexts.
     *
     * @throws IllegalArgumentException with the line number, if the text is invalid
     */
    public static Contexts parse(String text) {
        List<YamlNode> documents = new ArrayList<>();
        YamlDocuments.parse(text, 0, documents::add, problem -> {
            throw invalid(problem.line(), problem.message());
        });
        if (documents.size() > 1) {
            throw invalid(documents.get(1).line(), "a second document begins here; remove its '---'");
        }
        if (documents.isEmpty()) {
            return Contexts.none();
        }
        Map<String, YamlNode> root =
                entries(documents.getFirst(), List.of("current", "contexts")::contains, "one of current, contexts");
        SortedMap<String, ConnectionSettings> byName = new TreeMap<>();
        YamlNode contexts = root.get("contexts");
        if (contexts != null) {
            entries(contexts, NAME.asMatchPredicate(), "a context name")
                    .forEach((name, fields) -> byName.put(name, settings(fields)));
        }
        Optional<String> current = Optional.ofNullable(root.get("current")).map(name -> value("current", name));
        if (current.isPresent() && !byName.containsKey(current.get())) {
            throw new IllegalArgumentException("current: context '%s' does not exist".formatted(current.get()));
        }
        return new Contexts(current, byName);
    }

    private static ConnectionSettings settings(YamlNode fields) {
        SortedMap<String, String> values = new TreeMap<>();
        entries(fields, ConnectionSettings.KEYS::contains, "one of " + String.join(", ", ConnectionSettings.KEYS))
                .forEach((key, node) -> values.put(key, value(key, node)));
        return new ConnectionSettings(values);
    }

    private static Map<String, YamlNode> entries(YamlNode node, Predicate<String> valid, String expected) {
        Map<String, YamlNode> entries = new LinkedHashMap<>();
        if (node instanceof YamlNode.Mapping mapping) {
            for (YamlNode.Entry entry : mapping.entries()) {
                String key = value("the key", entry.key());
                if (!valid.test(key)) {
                    throw invalid(entry.key().line(), "'%s' is not %s".formatted(key, expected));
                }
                if (entries.put(key, entry.value()) != null) {
                    throw invalid(entry.key().line(), "duplicate key '%s'".formatted(key));
                }
            }
        } else if (!(node instanceof YamlNode.Scalar scalar && scalar.value().isEmpty())) {
            throw invalid(node.line(), "expected 'NAME: VALUE', where NAME is " + expected);
        }
        return entries;
    }

    private static String value(String key, YamlNode node) {
        if (node instanceof YamlNode.Scalar scalar && !scalar.value().isEmpty()) {
            return scalar.value();
        }
        throw invalid(node.line(), "%s needs a single value".formatted(key));
    }

    private static IllegalArgumentException invalid(int line, String message) {
        return new IllegalArgumentException("line %d: %s".formatted(line, message));
    }

    /** Formats the contexts; the inverse of {@link #parse}. */
    public static String write(Contexts contexts) {
        Map<String, Object> byName = new TreeMap<>();
        contexts.byName().forEach((name, settings) -> byName.put(name, new TreeMap<>(settings.values())));
        Map<String, Object> root = new LinkedHashMap<>();
        contexts.current().ifPresent(name -> root.put("current", name));
        root.put("contexts", byName);
        return YamlText.of(root);
    }
}
