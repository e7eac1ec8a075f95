package io.quorumlb.client.manifest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A key of a manifest object. The reader and the JSON schema are both derived from the keys, so they accept the same
 * input.
 *
 * @param name the key in camel case
 * @param field the field that the key sets
 * @param syntax the values that the key accepts
 * @param shorthand the command-line spelling of the value, if there is one
 */
record ManifestKey(String name, FieldDescriptor field, Syntax syntax, Optional<Shorthand> shorthand) {
    /** The prefix of ignored top-level keys, which can hold anchors, as in Compose files. */
    static final String EXTENSION_PREFIX = "x-";

    /** Command-line flags that are named differently from their fields. */
    private static final Map<String, String> FLAGS = Map.ofEntries(
            Map.entry("HealthMonitor.timeout_millis", "probeTimeout"),
            Map.entry("HealthMonitor.fast_interval_millis", "probeFastInterval"),
            Map.entry("HealthMonitor.port", "probePort"),
            Map.entry("HealthMonitor.address", "probeAddress"),
            Map.entry("HealthMonitor.tls", "probeTls"),
            Map.entry("HealthMonitor.tls_name", "probeName"),
            Map.entry("PoolGuards.mass_failure_percent", "massFailure"),
            Map.entry("PoolGuards.moved_max_percent", "maxMoved"),
            Map.entry("PoolGuards.panic_percent", "panic"),
            Map.entry("PoolGuards.generation_interval_millis", "minGenerationInterval"),
            Map.entry("Member.static_mac", "mac"),
            Map.entry("Listener.max_new_connections_per_second", "connectionRate"),
            Map.entry("Listener.max_new_connections_per_second_per_client", "clientConnectionRate"),
            Map.entry("Listener.load_balancer", "lb"));

    /** The values that a key accepts. */
    enum Syntax {
        /** Proto3 JSON, and the shorthand if there is one. */
        JSON,
        /** Only the shorthand: in {@code interval: 2} the unit would have to be guessed. */
        SHORTHAND_ONLY
    }

    /** Returns all keys of a message, in field order. */
    static List<ManifestKey> of(Descriptor message) {
        List<ManifestKey> keys = new ArrayList<>();
        for (FieldDescriptor field : message.getFields()) {
            String name = field.getJsonName();
            Optional<Shorthand> shorthand = Shorthands.of(field);
            keys.add(new ManifestKey(name, field, Syntax.JSON, shorthand));
            boolean duration = name.endsWith("Millis");
            Syntax aliasSyntax = duration ? Syntax.SHORTHAND_ONLY : Syntax.JSON;
            if (duration) {
                keys.add(new ManifestKey(name.replace("Millis", ""), field, aliasSyntax, shorthand));
            }
            Optional.ofNullable(FLAGS.get(message.getName() + "." + field.getName()))
                    .ifPresent(flag -> keys.add(new ManifestKey(flag, field, aliasSyntax, shorthand)));
            if (field.getType() == FieldDescriptor.Type.BYTES) {
                keys.add(new ManifestKey(
                        name + "Text", field, Syntax.SHORTHAND_ONLY, Optional.of(Shorthands.text(field))));
                keys.add(new ManifestKey(
                        name + "Hex", field, Syntax.SHORTHAND_ONLY, Optional.of(Shorthands.hex(field))));
            }
        }
        return List.copyOf(keys);
    }

    /** Indexes keys by each of their spellings. */
    static Map<String, ManifestKey> bySpelling(List<ManifestKey> keys) {
        Map<String, ManifestKey> index = new LinkedHashMap<>();
        keys.forEach(key -> key.spellings().forEach(spelling -> index.put(spelling, key)));
        return index;
    }

    /** Returns the name in camel, snake and kebab case, without duplicates. */
    List<String> spellings() {
        String snake = name.replaceAll("(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
        return Stream.of(name, snake, snake.replace('_', '-')).distinct().toList();
    }
}
