package io.quorumlb.storm.report;

import io.quorumlb.storm.check.Finding;
import io.quorumlb.storm.check.Result;
import io.quorumlb.storm.check.Rule;
import io.quorumlb.storm.check.Span;
import io.quorumlb.storm.history.History;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The result of one history for a terminal. */
final class TextReport {
    private TextReport() {}

    /** Returns the verdict, the shortest story of each violated rule, the doubts and the allowed client errors. */
    static List<String> lines(String name, History history, Result result) {
        List<String> lines = new ArrayList<>();
        lines.add("%s: %s (seed %d, layout %s)"
                .formatted(
                        name,
                        result.verdict(),
                        history.start().seed(),
                        history.start().layout()));
        lines.add("  " + Summary.of(history, result));
        addStories("violation", result.violations(), lines);
        addStories("possibly caused by overload", result.doubtful(), lines);
        result.gaps().forEach(gap -> lines.add("  incomplete: " + gap));
        if (!result.overload().isEmpty()) {
            lines.add("  overloaded for "
                    + Span.seconds(
                            result.overload().stream().mapToLong(Span::length).sum()));
        }
        result.allowances().forEach(line -> lines.add("  allowed: " + line));
        return lines.stream().map(TextReport::printable).toList();
    }

    private static void addStories(String label, List<Finding> findings, List<String> lines) {
        Map<Rule, List<Finding>> byRule = findings.stream()
                .collect(Collectors.groupingBy(Finding::rule, LinkedHashMap::new, Collectors.toList()));
        byRule.forEach((rule, found) -> {
            lines.add("  %s (%s): %s".formatted(label, rule, found.getFirst().message()));
            found.getFirst()
                    .story()
                    .forEach(step -> lines.add("    %11s  %s".formatted(Span.seconds(step.at()), step.text())));
            if (found.size() > 1) {
                lines.add("    the timeline has " + (found.size() - 1) + " more of this rule");
            }
        });
    }

    /** Replaces the control characters that a history could use to forge lines or to command the terminal. */
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}
