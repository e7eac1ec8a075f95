package io.quorumlb.node.config;

import io.quorumlb.text.TextFile;
import io.quorumlb.text.UnreadableFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLParser;

/** Loads node.yaml. {@link ConfigurationField} lists its fields. */
public final class ConfigurationFile {
    private static final int FILE_BYTES_MAX = 1 << 20;

    private ConfigurationFile() {}

    /**
     * Loads and validates the file.
     *
     * @throws ConfigurationException if the file is unreadable or invalid; lists every problem
     */
    public static NodeConfiguration load(Path file) throws ConfigurationException {
        return parse(file.toString(), readText(file));
    }

    /**
     * Parses and validates the text.
     *
     * @param file the file name, for messages
     * @throws ConfigurationException as {@link #load}
     */
    public static NodeConfiguration parse(String file, String text) throws ConfigurationException {
        var problems = new ArrayList<String>();
        Optional<NodeConfiguration> configuration =
                ConfigurationReader.read(new YamlSection("", parseTree(file, text), problems));
        return configuration.orElseThrow(() -> new ConfigurationException(file, problems));
    }

    private static String readText(Path file) throws ConfigurationException {
        try {
            return TextFile.read(file, FILE_BYTES_MAX);
        } catch (UnreadableFileException e) {
            throw new ConfigurationException(file.toString(), List.of(e.reason()));
        }
    }

    /** Rejects YAML aliases, because the parsed tree would hold the alias name instead of its value. */
    private static void rejectAliases(String file, YAMLMapper mapper, String text) throws ConfigurationException {
        var problems = new ArrayList<String>();
        try (JsonParser events = mapper.createParser(text)) {
            while (events.nextToken() != null) {
                if (events instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
                    problems.add("line %d: YAML aliases are not supported: replace *%s with its value"
                            .formatted(yaml.currentTokenLocation().getLineNr(), yaml.getString()));
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(file, problems);
        }
    }

    private static JsonNode parseTree(String file, String text) throws ConfigurationException {
        YAMLMapper mapper = YAMLMapper.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        try {
            rejectAliases(file, mapper, text);
            JsonNode tree = mapper.readTree(text);
            if (!tree.isObject()) {
                throw new ConfigurationException(
                        file, List.of("expected YAML with 'name: value' fields, for example 'node: n1'"));
            }
            return tree;
        } catch (JacksonException e) {
            // An exceeded limit of the parser has no location.
            String place = Optional.ofNullable(e.getLocation())
                    .map(at -> "line " + Math.max(at.getLineNr(), 1))
                    .orElse("the file");
            throw new ConfigurationException(
                    file,
                    List.of("%s is not valid YAML: %s"
                            .formatted(place, e.getOriginalMessage().replaceAll("\\s*[\\r\\n]+\\s*", " "))));
        }
    }
}
