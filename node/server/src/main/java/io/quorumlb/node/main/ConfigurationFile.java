package io.quorumlb.node.main;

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

/** Reads a node's configuration from YAML; {@link ConfigurationField} has its fields. */
final class ConfigurationFile {
    private static final int FILE_BYTES_MAX = 1 << 20;

    private ConfigurationFile() {}

    /**
     * Returns the configuration in the file.
     *
     * @throws ConfigurationException if the file cannot be read or its content cannot be used; names everything that
     *     is wrong with it
     */
    static NodeConfiguration load(Path file) throws ConfigurationException {
        return parse(file.toString(), text(file));
    }

    /**
     * Returns the configuration in the text.
     *
     * @param file for messages
     * @throws ConfigurationException as {@link #load}
     */
    static NodeConfiguration parse(String file, String text) throws ConfigurationException {
        var problems = new ArrayList<String>();
        Optional<NodeConfiguration> configuration = new ConfigurationReader(problems).read(tree(file, text));
        return configuration.orElseThrow(() -> new ConfigurationException(file, problems));
    }

    private static String text(Path file) throws ConfigurationException {
        try {
            return TextFile.read(file, FILE_BYTES_MAX);
        } catch (UnreadableFileException e) {
            throw new ConfigurationException(file.toString(), List.of(e.why()));
        }
    }

    /** The tree has the name of an alias in place of what it stands for. */
    private static void refuseAliases(String file, YAMLMapper mapper, String text) throws ConfigurationException {
        var problems = new ArrayList<String>();
        try (JsonParser events = mapper.createParser(text)) {
            while (events.nextToken() != null) {
                if (events instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
                    problems.add("line %d: aliases are not known here: write the value itself in place of *%s"
                            .formatted(yaml.currentTokenLocation().getLineNr(), yaml.getString()));
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(file, problems);
        }
    }

    private static JsonNode tree(String file, String text) throws ConfigurationException {
        YAMLMapper mapper = YAMLMapper.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        try {
            refuseAliases(file, mapper, text);
            JsonNode tree = mapper.readTree(text);
            if (!tree.isObject()) {
                throw new ConfigurationException(
                        file, List.of("it must be YAML with 'name: value' fields, the first for example 'node: n1'"));
            }
            return tree;
        } catch (JacksonException e) {
            throw new ConfigurationException(
                    file,
                    List.of("line %d is not valid YAML: %s"
                            .formatted(
                                    Math.max(e.getLocation().getLineNr(), 1),
                                    e.getOriginalMessage().replaceAll("\\s*[\\r\\n]+\\s*", " "))));
        }
    }
}
