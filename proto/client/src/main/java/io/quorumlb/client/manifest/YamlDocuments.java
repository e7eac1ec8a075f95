package io.quorumlb.client.manifest;

import io.quorumlb.text.TextFile;
import io.quorumlb.text.YamlProblem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Builds trees from YAML events and resolves aliases. Depth and size are limited as if every alias were expanded, so
 * callers can walk a tree naively. The library's composer limits neither; it only counts aliases.
 */
public final class YamlDocuments {
    private static final int DEPTH_MAX = 64;
    private static final int NODES_MAX = 1_500_000;
    private static final int CHARACTERS_MAX = 16 << 20;
    private static final int VALUE_CHARACTERS_MAX = 1 << 20;

    /** An IPv6 address in brackets, before a port or after a member's name. Unquoted, it would be a syntax error. */
    private static final Pattern BRACKETED =
            Pattern.compile("\\[([0-9a-fA-F:.]{2,45})](?=:(?:[0-9]|all))|(?<==)\\[([0-9a-fA-F:.]{2,45})]");

    // Unicode noncharacters that replace those brackets during parsing. Unlike quotes, they are harmless in any
    // context.
    private static final char OPEN = '\uFDD1';
    private static final char CLOSE = '\uFDD2';

    private final boolean bracketsReplaced;
    private final Iterator<Event> events;
    private final Map<String, Anchored> anchors = new HashMap<>();
    private final Consumer<YamlProblem> problems;
    private final int linesBefore;
    private long nodes;
    private long characters;
    private int line;

    /** The greatest depth reached inside the node that is being built. */
    private int deepest;

    /** An anchored node, and how much each alias of it adds to the document. */
    private record Anchored(YamlNode node, long nodes, long characters, int height) {}

    /** Aborts parsing at the current line. */
    private static final class ParseAbort extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ParseAbort(String message) {
            super(message, null, false, false);
        }
    }

    private YamlDocuments(String text, int linesBefore, Consumer<YamlProblem> problems) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(Math.max(1, text.length()))
                // The parser copies an unfinished value whenever it refills its buffer.
                .setBufferSize(text.length() + 2)
                .build();
        String parsed = text.indexOf(OPEN) >= 0 || text.indexOf(CLOSE) >= 0
                ? text
                : BRACKETED.matcher(text).replaceAll(OPEN + "$1$2" + CLOSE);
        this.bracketsReplaced = !parsed.equals(text);
        this.events = new Parse(settings).parseString(parsed).iterator();
        this.problems = problems;
        this.linesBefore = linesBefore;
        this.line = linesBefore + 1;
    }

    /**
     * Parses a text up to its end or its first syntax error.
     *
     * @param linesBefore is added to every line number
     * @param documents receives the root of each complete document
     * @param problems receives each error
     */
    public static void parse(
            String text, int linesBefore, Consumer<YamlNode> documents, Consumer<YamlProblem> problems) {
        var parser = new YamlDocuments(text, linesBefore, problems);
        try {
            while (parser.events.hasNext()) {
                if (parser.next().getEventId() == Event.ID.DocumentStart) {
                    parser.anchors.clear();
                    documents.accept(parser.node(parser.next(), 0));
                }
            }
        } catch (MarkedYamlEngineException e) {
            problems.accept(parser.shifted(YamlProblem.of(
                    text, at(e.getProblemMark(), e.getProblem()), at(e.getContextMark(), e.getContext()))));
        } catch (YamlEngineException | ParseAbort e) {
            Optional<YamlProblem> character = e instanceof ParseAbort
                    ? Optional.empty()
                    : YamlProblem.ofCharacters(text).map(parser::shifted);
            problems.accept(character.orElse(new YamlProblem(parser.line, String.valueOf(e.getMessage()))));
        }
    }

    private YamlProblem shifted(YamlProblem problem) {
        return new YamlProblem(linesBefore + problem.line(), problem.message());
    }

    private static YamlProblem at(Optional<Mark> mark, @Nullable String message) {
        return new YamlProblem(mark.map(place -> place.getLine() + 1).orElse(1), String.valueOf(message));
    }

    private YamlNode node(Event event, int depth) {
        if (event instanceof AliasEvent alias) {
            return resolve(alias.getAlias().getValue(), depth);
        }
        long nodesBefore = nodes;
        long charactersBefore = characters;
        int deepestOutside = deepest;
        deepest = depth;
        count(1, event instanceof ScalarEvent scalar ? scalar.getValue().length() : 0, depth);
        Optional<String> anchor = ((NodeEvent) event).getAnchor().map(Anchor::getValue);
        // An alias inside its own anchor must not find an earlier node of that name.
        anchor.ifPresent(anchors::remove);
        YamlNode node = build(event, depth);
        if (anchor.isPresent()) {
            anchors.put(
                    anchor.get(),
                    new Anchored(node, nodes - nodesBefore, characters - charactersBefore, deepest - depth));
        }
        deepest = Math.max(deepest, deepestOutside);
        return node;
    }

    private YamlNode build(Event start, int depth) {
        int startLine = line;
        if (start instanceof ScalarEvent scalar) {
            return scalar(scalar);
        }
        int column = start.getStartMark().map(Mark::getColumn).orElse(0);
        if (start.getEventId() == Event.ID.SequenceStart) {
            List<YamlNode> items = new ArrayList<>();
            for (Event event = next(); event.getEventId() != Event.ID.SequenceEnd; event = next()) {
                items.add(node(event, depth + 1));
            }
            return new YamlNode.Sequence(List.copyOf(items), startLine, column);
        }
        List<YamlNode.Entry> entries = new ArrayList<>();
        for (Event event = next(); event.getEventId() != Event.ID.MappingEnd; event = next()) {
            entries.add(new YamlNode.Entry(node(event, depth + 1), node(next(), depth + 1)));
        }
        return new YamlNode.Mapping(List.copyOf(entries), startLine, column);
    }

    private YamlNode scalar(ScalarEvent event) {
        if (event.getValue().length() > VALUE_CHARACTERS_MAX) {
            throw new ParseAbort("a value has %d characters; shorten it to at most %d"
                    .formatted(event.getValue().length(), VALUE_CHARACTERS_MAX));
        }
        String value = bracketsReplaced ? event.getValue().replace(OPEN, '[').replace(CLOSE, ']') : event.getValue();
        // The field's type decides how a value is read, so the standard tags add nothing.
        event.getTag()
                .filter(tag -> !tag.matches("tag:yaml\\.org,2002:(str|int|bool|binary)"))
                .ifPresent(tag -> problems.accept(new YamlProblem(
                        line,
                        "tag %s is not supported: remove it".formatted(tag.replace("tag:yaml.org,2002:", "!!")))));
        if (event.isPlain() && YamlText.TYPOGRAPHIC_QUOTES.matcher(value).matches()) {
            problems.accept(new YamlProblem(
                    line,
                    "%s has typographic quotes, which would be part of the value: use straight quotes"
                            .formatted(value)));
        }
        try {
            TextFile.requireDecoded(value);
        } catch (IllegalArgumentException e) {
            throw new ParseAbort(String.valueOf(e.getMessage()));
        }
        return new YamlNode.Scalar(value, event.isPlain() && event.getTag().isEmpty(), line);
    }

    private YamlNode resolve(String name, int depth) {
        Anchored anchored = anchors.get(name);
        if (anchored == null) {
            throw new ParseAbort(
                    "alias *%1$s has no anchor: define &%1$s earlier in the same document, outside this value"
                            .formatted(name));
        }
        count(anchored.nodes(), anchored.characters(), depth + anchored.height());
        return anchored.node();
    }

    private void count(long moreNodes, long moreCharacters, int depth) {
        nodes += moreNodes;
        characters += moreCharacters;
        deepest = Math.max(deepest, depth);
        if (depth > DEPTH_MAX) {
            throw new ParseAbort(
                    "values are nested more than %d levels deep, aliases included: flatten them".formatted(DEPTH_MAX));
        }
        if (nodes > NODES_MAX || characters > CHARACTERS_MAX) {
            throw new ParseAbort(
                    "with its aliases expanded, the file exceeds %d values or %d MiB: use fewer aliases, or split it"
                            .formatted(NODES_MAX, CHARACTERS_MAX >> 20));
        }
    }

    private Event next() {
        Event event = events.next();
        line = event.getStartMark()
                .map(mark -> linesBefore + mark.getLine() + 1)
                .orElse(line);
        return event;
    }
}
