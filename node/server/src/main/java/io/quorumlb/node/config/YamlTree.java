package io.quorumlb.node.config;

import io.quorumlb.text.TextFile;
import io.quorumlb.text.YamlProblem;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLParser;

/**
 * Parses node.yaml to a tree in which every value is the text as written. Jackson's own tree would turn the interface
 * name {@code 1.10} into the number 1.1, and its errors name its classes.
 */
final class YamlTree {
    private static final int DEPTH_MAX = 16;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final String file;
    private final YAMLParser parser;

    private YamlTree(String file, YAMLParser parser) {
        this.file = file;
        this.parser = parser;
    }

    /**
     * Returns the mapping of the file's only document that is not empty.
     *
     * @throws ConfigurationException with the line of the first syntax error
     */
    static JsonNode parse(String file, String text) throws ConfigurationException {
        Optional<YamlProblem> character = YamlProblem.ofCharacters(text);
        if (character.isPresent()) {
            throw failure(file, character.get());
        }
        try (var parser = (YAMLParser) new YAMLMapper().createParser(text)) {
            return new YamlTree(file, parser).document();
        } catch (JacksonException e) {
            if (e.getCause() instanceof MarkedYamlEngineException cause) {
                throw failure(
                        file,
                        YamlProblem.of(
                                text,
                                at(cause.getProblemMark(), cause.getProblem()),
                                at(cause.getContextMark(), cause.getContext())));
            }
            int line = e.getLocation() == null ? 1 : Math.max(1, e.getLocation().getLineNr());
            throw failure(file, new YamlProblem(line, "expected 'name: value'; quote a value that contains { or ["));
        }
    }

    private JsonNode document() throws ConfigurationException {
        JsonNode root = NODES.nullNode();
        while (parser.nextToken() != null) {
            if (root.isNull()) {
                root = value(0);
            } else if (parser.currentToken() != JsonToken.VALUE_NULL) {
                throw failure(
                        "a second YAML document begins here, but the file describes one node: remove the '---' line or the document");
            }
        }
        if (!root.isObject()) {
            throw new ConfigurationException(
                    file, List.of("expected YAML with 'name: value' fields, for example 'node: n1'"));
        }
        return root;
    }

    private JsonNode value(int depth) throws ConfigurationException {
        if (depth > DEPTH_MAX) {
            throw failure("values are nested more than %d levels deep: check the brackets".formatted(DEPTH_MAX));
        }
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            ObjectNode mapping = NODES.objectNode();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = text();
                if (mapping.has(name)) {
                    throw failure("'%s' is set twice: remove or merge one of them".formatted(name));
                }
                var _ = parser.nextToken();
                mapping.set(name, value(depth + 1));
            }
            return mapping;
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            ArrayNode list = NODES.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                list.add(value(depth + 1));
            }
            return list;
        }
        return parser.currentToken() == JsonToken.VALUE_NULL || text().equals("~")
                ? NODES.nullNode()
                : NODES.stringNode(text());
    }

    private String text() throws ConfigurationException {
        String text = String.valueOf(parser.getString());
        if (parser.isCurrentAlias()) {
            throw failure("YAML aliases are not supported: replace *%s with its value".formatted(text));
        }
        try {
            TextFile.requireDecoded(text);
        } catch (IllegalArgumentException e) {
            throw failure(String.valueOf(e.getMessage()));
        }
        return text;
    }

    private static YamlProblem at(Optional<Mark> mark, @Nullable String message) {
        return new YamlProblem(mark.map(place -> place.getLine() + 1).orElse(1), String.valueOf(message));
    }

    private ConfigurationException failure(String message) {
        return failure(file, new YamlProblem(parser.currentTokenLocation().getLineNr(), message));
    }

    private static ConfigurationException failure(String file, YamlProblem problem) {
        return new ConfigurationException(file, List.of("line %d: %s".formatted(problem.line(), problem.message())));
    }
}
