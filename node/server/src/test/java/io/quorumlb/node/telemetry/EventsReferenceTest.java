package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorumlb.proto.v1.AuditOutcome;
import io.quorumlb.proto.v1.ClusterEvent;
import io.quorumlb.testing.GeneratedFile;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Generates docs/reference/events.md. The template gives each log event's meaning on a line {@code @NAME meaning}. The
 * levels and fields come from the source.
 */
class EventsReferenceTest {
    private static final String TEMPLATE = "node/server/src/test/resources/reference/events.template";
    private static final Pattern EVENT = Pattern.compile("(?m)^@(\\S+) (.*)$");
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| `(\\w+)` \\|");

    private final String template = Files.readString(Repository.path(TEMPLATE));

    EventsReferenceTest() throws IOException {
        // Only the field initializer throws.
    }

    @Test
    void pageHasEveryLogEventAndIsCurrent() throws IOException {
        SortedMap<String, LoggedEvents.Event> events =
                LoggedEvents.in(MainSources.read("base", "consensus", "dataplane-ovs", "node"));
        List<String> documented = sortedMatches(EVENT, template);
        assertEquals(
                List.of(),
                events.keySet().stream()
                        .filter(name -> !documented.contains(name))
                        .toList(),
                "add these events to " + TEMPLATE);
        assertEquals(
                List.of(),
                documented.stream().filter(name -> !events.containsKey(name)).toList(),
                "no code logs these events; remove them from " + TEMPLATE);
        String page = EVENT.matcher(template).replaceAll(line -> {
            LoggedEvents.Event event = Objects.requireNonNull(events.get(line.group(1)));
            return Matcher.quoteReplacement("| `%s` | %s | %s | %s |"
                    .formatted(
                            line.group(1),
                            event.levels().stream().sorted().collect(Collectors.joining(", ")),
                            event.fields().stream().map("`%s`"::formatted).collect(Collectors.joining(", ")),
                            line.group(2)));
        });
        GeneratedFile.assertCurrent("docs/reference/events.md", page);
    }

    @Test
    void pageHasEveryWatchEvent() {
        assertEquals(
                ClusterEvent.getDescriptor().getFields().stream()
                        .map(FieldDescriptor::getName)
                        .sorted()
                        .toList(),
                sortedMatches(FIRST_CELL, section("Watch events")));
    }

    @Test
    void pageHasEveryAuditOutcome() {
        assertEquals(
                AuditOutcome.getDescriptor().getValues().stream()
                        .filter(value -> value.getNumber() != 0)
                        .map(EnumValueDescriptor::getName)
                        .sorted()
                        .toList(),
                sortedMatches(FIRST_CELL, section("Audit records")));
    }

    private String section(String heading) {
        int start = template.indexOf("\n## " + heading + "\n");
        int end = template.indexOf("\n## ", start + 1);
        return template.substring(start, end < 0 ? template.length() : end);
    }

    private static List<String> sortedMatches(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1))
                .sorted()
                .toList();
    }
}
