package io.quorumlb.client.manifest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.client.manifest.YamlNode.Mapping;
import io.quorumlb.client.manifest.YamlNode.Scalar;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretPaths;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Resolves references to secrets: {@code {env: NAME}} or {@code {file: PATH}}, with an optional {@code format}. A
 * reference is a mapping, so that no string from a cluster can become one in an export. No error quotes a secret.
 */
final class SecretReader {
    static final FieldDescriptor HEADERS =
            HealthMonitor.getDescriptor().findFieldByNumber(HealthMonitor.HEADERS_FIELD_NUMBER);
    static final FieldDescriptor STEPS =
            HealthMonitor.getDescriptor().findFieldByNumber(HealthMonitor.STEPS_FIELD_NUMBER);
    private static final FieldDescriptor PATH =
            HealthMonitor.getDescriptor().findFieldByNumber(HealthMonitor.PATH_FIELD_NUMBER);

    /** The keys of a monitor whose single value may be a reference. */
    private static final List<String> SINGLE = List.of("path", "payloadText", "payloadHex", "expectText", "expectHex");

    private static final String ENV = "env";
    private static final String FILE = "file";
    private static final String FORMAT = "format";
    private static final String PLACEHOLDER = "{}";
    private static final String SEND = "send ";

    /** Room for the largest header in UTF-16. */
    private static final int FILE_BYTES_MAX = 16 << 10;

    private static final int EXPANDED_MAX = 16 << 20;

    private final ManifestErrors errors;

    /** Returns the text that a reference's keys name. */
    private Function<Map<String, String>, String> lookUp = _ -> {
        throw new IllegalArgumentException(
                "this program does not read secrets from files or variables: write the value here, or use lbctl");
    };

    /** A pipe, such as /dev/fd/3, can be read only once. */
    private final Map<Path, String> files = new HashMap<>();

    /** The characters of all formatted secrets so far. */
    private long expanded;

    /** Creates a reader that rejects every reference. */
    SecretReader(ManifestErrors errors) {
        this.errors = errors;
    }

    /** Resolves the references that follow in an environment. */
    void readFrom(ManifestEnvironment sources) {
        lookUp = keys ->
                keys.containsKey(ENV) ? variable(sources, keys.get(ENV)) : file(sources, keys.getOrDefault(FILE, ""));
    }

    /** Resolves the references that follow to a value that suits every field, without reading anything. */
    void useStandIn() {
        lookUp = _ -> "00";
    }

    static boolean isReference(Mapping mapping) {
        return mapping.entries().stream()
                .anyMatch(entry ->
                        entry.key() instanceof Scalar key && List.of(ENV, FILE).contains(key.value()));
    }

    /** Returns true if the key takes a reference in place of its single value. */
    static boolean takesReference(ManifestKey key) {
        return key.field().getContainingType().equals(HealthMonitor.getDescriptor()) && SINGLE.contains(key.name());
    }

    /** Returns the path, or the bytes, for a key that {@link #takesReference}; empty after an error. */
    Optional<Object> single(ManifestKey key, Mapping reference, String path) {
        return reporting(reference, path, () -> {
            Map<String, String> keys = keys(reference);
            String format = format(keys, PLACEHOLDER);
            if (key.field().equals(PATH)) {
                return path(format, secret(keys).strip());
            }
            if (key.name().endsWith("Text")) {
                return ByteString.copyFromUtf8(fill(format, secret(keys)));
            }
            String digits = fill(format, secret(keys).strip());
            if (digits.length() % 2 != 0 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
                throw new IllegalArgumentException(
                        "%s does not give pairs of hexadecimal digits: correct it".formatted(source(keys)));
            }
            return ByteString.copyFrom(HexFormat.of().parseHex(digits));
        });
    }

    private String path(String format, String secret) {
        String path = fill(format, secret);
        if (path.length() - SecretPaths.secret(path).length() > format.indexOf(PLACEHOLDER)) {
            throw new IllegalArgumentException(
                    "the cluster shows a path to every viewer, except for its query: give a format such as '/health?token={}'");
        }
        return path;
    }

    /** Returns the value of a header; empty after an error. */
    Optional<String> header(String name, Mapping reference, String path) {
        return reporting(reference, path, () -> {
            Map<String, String> keys = keys(reference);
            if (!SecretHeaders.isSecret(name)) {
                throw new IllegalArgumentException(
                        "the cluster shows this header to every viewer, so it cannot hold a secret: write the value here");
            }
            String format = format(keys, PLACEHOLDER);
            String secret = secret(keys).strip();
            if (!secret.chars().allMatch(letter -> letter >= ' ' && letter <= '~')) {
                throw new IllegalArgumentException(
                        "%s has several lines or a character that is not printable ASCII, which a header cannot hold: correct it"
                                .formatted(source(keys)));
            }
            return fill(format, secret);
        });
    }

    /**
     * Returns the step for {@code send: TEXT}, {@code expect: TEXT} or a reference; empty after an error. A secret is sent as
     * it is, whatever backslashes it has.
     */
    Optional<String> step(Mapping reference, String path) {
        return reporting(reference, path, () -> {
            for (YamlNode.Entry entry : reference.entries()) {
                if (entry.key() instanceof Scalar key
                        && List.of("send", "expect").contains(key.value())) {
                    if (reference.entries().size() == 1 && entry.value() instanceof Scalar text) {
                        return key.value() + " " + text.value();
                    }
                    throw new IllegalArgumentException(
                            "a step is one '- send: TEXT' or '- expect: TEXT'; for a secret, write {env: NAME, format: 'send {}'}");
                }
            }
            Map<String, String> keys = keys(reference);
            String format = format(keys, SEND + PLACEHOLDER);
            if (!format.startsWith(SEND)) {
                throw new IllegalArgumentException(
                        "only sent text is secret: begin the format with send, as in 'send AUTH {}\\r\\n'");
            }
            return fill(format, secret(keys).replace("\\", "\\\\"));
        });
    }

    private String fill(String format, String secret) {
        long placeholders =
                ((long) format.length() - format.replace(PLACEHOLDER, "").length()) / PLACEHOLDER.length();
        expanded += placeholders * secret.length();
        if (expanded > EXPANDED_MAX) {
            throw new IllegalArgumentException(
                    "with every {} filled in, the secrets exceed %d MiB: use fewer or shorter ones"
                            .formatted(EXPANDED_MAX >> 20));
        }
        return format.replace(PLACEHOLDER, secret);
    }

    private <T> Optional<T> reporting(Mapping reference, String path, Supplier<T> value) {
        try {
            return Optional.of(value.get());
        } catch (IllegalArgumentException e) {
            errors.add(reference.line(), path, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** An unknown key may be half of an unquoted secret, so the error does not name it. */
    private static Map<String, String> keys(Mapping reference) {
        Map<String, String> keys = new HashMap<>();
        boolean valid = true;
        for (YamlNode.Entry entry : reference.entries()) {
            valid &= entry.key() instanceof Scalar key
                    && entry.value() instanceof Scalar value
                    && List.of(ENV, FILE, FORMAT).contains(key.value())
                    && !value.isNull()
                    && keys.put(key.value(), value.value()) == null;
        }
        if (!valid || keys.containsKey(ENV) == keys.containsKey(FILE)) {
            throw new IllegalArgumentException(
                    "expected {env: NAME} or {file: PATH}, optionally with a quoted format such as 'Bearer {}';"
                            + " quote a literal value that contains ': ' or begins with {");
        }
        return keys;
    }

    private static String format(Map<String, String> keys, String defaultFormat) {
        String format = keys.getOrDefault(FORMAT, defaultFormat);
        if (!format.contains(PLACEHOLDER)) {
            throw new IllegalArgumentException("the format has no {}: put it where the secret belongs");
        }
        return format;
    }

    private static String source(Map<String, String> keys) {
        return keys.containsKey(ENV) ? "variable " + keys.get(ENV) : "file " + keys.get(FILE);
    }

    /** Drops the line ends that editors and {@code echo} append. */
    private String secret(Map<String, String> keys) {
        if (keys.containsKey(ENV) && !keys.get(ENV).matches("[A-Za-z_][A-Za-z0-9_]*")) {
            // A template may have put the secret here.
            throw new IllegalArgumentException("env takes the name of a variable, without $, as in {env: API_TOKEN}");
        }
        String text = lookUp.apply(keys);
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
            end--;
        }
        if (text.isBlank()) {
            throw new IllegalArgumentException("%s is empty: put the secret in it".formatted(source(keys)));
        }
        return text.substring(0, end);
    }

    private static String variable(ManifestEnvironment sources, String name) {
        String value = sources.variables().get(name);
        if (value == null) {
            throw new IllegalArgumentException(
                    "variable %s is not set: export it (sudo drops it without --preserve-env), or write <hidden> to keep the stored secret"
                            .formatted(name));
        }
        return value;
    }

    private String file(ManifestEnvironment sources, String name) {
        Path file;
        try {
            file = sources.manifest().resolveSibling(name);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("invalid file name: " + e.getReason(), e);
        }
        return files.computeIfAbsent(file, _ -> {
            String text;
            try {
                text = TextFile.decodeLoosely(TextFile.bytes(file, FILE_BYTES_MAX));
                TextFile.requireDecoded(text);
            } catch (UnreadableFileException e) {
                throw new IllegalArgumentException(
                        "file %s: %s%s"
                                .formatted(
                                        file,
                                        e.reason(),
                                        name.startsWith("/") ? "" : " (the path is relative to the manifest)"),
                        e);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("file %s is not text: save it in UTF-8".formatted(file), e);
            }
            return text;
        });
    }
}
