package io.quorumlb.node.telemetry;

import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.plan.Hold;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the {@code event=} lines that Java sources can log: calls of {@code StepContext.logEvent}, and logger calls
 * whose message starts with {@code event=NAME}.
 */
final class LoggedEvents {
    private static final Pattern LOGGER_CALL =
            Pattern.compile("\\.(info|warn|error)\\(\\s*\"event=([a-z-]+)([^\"]*)\"");
    private static final Pattern CORE_CALL = Pattern.compile("\\.logEvent\\(");
    private static final Pattern TOKEN = Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"|[(),]");
    private static final Pattern NAME = Pattern.compile("\"([a-z]+(?:-[a-z]+)+)\"");
    private static final Pattern SEVERITY = Pattern.compile("INFO|WARN");
    private static final Pattern FIELD = Pattern.compile("[\" ]([a-z_]+)=(?:%|\\\\\"|\\{)");

    /** The log levels and the field keys of one event, over all places that log it. */
    record Event(SequencedSet<String> levels, SequencedSet<String> fields) {}

    private final SortedMap<String, Event> events = new TreeMap<>();

    private LoggedEvents() {}

    /** Returns the events by name. */
    static SortedMap<String, Event> in(List<String> sources) {
        var found = new LoggedEvents();
        sources.forEach(found::scan);
        return found.events;
    }

    private void scan(String source) {
        LOGGER_CALL
                .matcher(source)
                .results()
                .forEach(call -> add(call.group(2), List.of(call.group(1).toUpperCase(Locale.ROOT)), call.group(3)));
        List<List<String>> calls = CORE_CALL
                .matcher(source)
                .results()
                .map(call -> arguments(source, call.end()))
                .toList();
        List<String> otherNames = new ArrayList<>(groups(NAME, source));
        calls.forEach(call -> otherNames.removeAll(groups(NAME, call.get(1))));
        for (List<String> call : calls) {
            List<String> levels = SEVERITY.matcher(call.get(0))
                    .results()
                    .map(MatchResult::group)
                    .toList();
            String message = String.join(",", call.subList(2, call.size()));
            List<String> names = names(call.get(1), otherNames);
            // A conditional level and a conditional name select their branches together.
            boolean paired = call.get(1).contains("?") && levels.size() == names.size();
            for (int i = 0; i < names.size(); i++) {
                add(names.get(i), paired ? List.of(levels.get(i)) : levels, message);
            }
        }
    }

    /**
     * Returns the names that a call's second argument can have. A variable stands for the hyphenated literals in the
     * file that no other call uses.
     */
    private static List<String> names(String argument, List<String> otherNames) {
        if (argument.equals("hold.code()")) {
            return Stream.concat(
                            Stream.of(Guard.values()).map(Guard::code),
                            Stream.of(
                                    Hold.PANIC,
                                    Hold.INTERVAL,
                                    Hold.SECOND_PRIMARY,
                                    Hold.NO_SUCCESSOR,
                                    Hold.UNFENCED_NODE))
                    .filter(code -> !new Hold(code, "").isTransient())
                    .toList();
        }
        List<String> literals = groups(NAME, argument);
        List<String> names = literals.isEmpty() ? otherNames : literals;
        if (names.isEmpty()) {
            throw new AssertionError("cannot find the event names for logEvent(..., " + argument + ", ...)");
        }
        return names;
    }

    private void add(String name, List<String> levels, String message) {
        Event event = events.computeIfAbsent(name, _ -> new Event(new LinkedHashSet<>(), new LinkedHashSet<>()));
        event.levels().addAll(levels);
        event.fields().addAll(groups(FIELD, message));
    }

    /** Splits the argument list that starts at an offset. */
    private static List<String> arguments(String source, int from) {
        List<String> arguments = new ArrayList<>();
        Matcher token = TOKEN.matcher(source).region(from, source.length());
        int start = from;
        int depth = 0;
        while (depth >= 0 && token.find()) {
            depth += token.group().equals("(") ? 1 : token.group().equals(")") ? -1 : 0;
            if (depth < 0 || (depth == 0 && token.group().equals(","))) {
                arguments.add(source.substring(start, token.start()).strip());
                start = token.end();
            }
        }
        return arguments;
    }

    private static List<String> groups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
