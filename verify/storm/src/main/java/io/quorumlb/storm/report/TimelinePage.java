package io.quorumlb.storm.report;

import static io.quorumlb.storm.check.Span.SECOND;

import io.quorumlb.storm.check.Finding;
import io.quorumlb.storm.check.Result;
import io.quorumlb.storm.check.Rule;
import io.quorumlb.storm.check.Span;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.report.Lanes.Mark;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Renders a run as one HTML page without scripts or external resources. */
final class TimelinePage {
    private static final int STORIES_PER_RULE = 20;
    private static final int TICKS_MAX = 20;

    private static final String HEAD = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <meta name="viewport" content="width=device-width">
            <style>
            body { font: 14px/1.45 system-ui, sans-serif; margin: 1.5em; color: #1c2330; background: #fff }
            h1 { font-size: 1.4em; margin: 0 } h2 { font-size: 1.15em; margin: 1.4em 0 .4em } h3 { font-size: 1em; margin: 1em 0 .2em }
            h1.invalid { color: #b3261e } h1.inconclusive { color: #8a5a00 } h1.valid { color: #1b6e3c }
            .scroll { overflow-x: auto; border: 1px solid #d5d9e0; margin-top: .4em }
            .chart { min-width: 60em } #zoom:checked ~ .scroll .chart { width: 600%; }
            .row { display: flex; border-top: 1px solid #eef0f4 }
            .name { flex: 0 0 13em; box-sizing: border-box; padding: 0 .6em; position: sticky; left: 0; z-index: 2;
              background: #fff; overflow: hidden; white-space: nowrap; text-overflow: ellipsis }
            .section { background: #f1f3f7; font-weight: 600 } .section span { position: sticky; left: 0; padding: 0 .6em }
            .track { flex: 1; position: relative; height: 1.45em; margin-right: 1em }
            .track > * { position: absolute; top: 2px; bottom: 2px; min-width: 2px; box-sizing: border-box; overflow: hidden;
              white-space: nowrap; font: normal 11px/16px system-ui, sans-serif; text-indent: 3px }
            .track b { border-left: 1px solid #98a0ae; color: #555e6e }
            .track u { top: -1px; bottom: 0; min-width: 0; border-left: 1px dashed #b3261e; pointer-events: none }
            .bad { background: #d0342c } .slow { background: #f2b233 } .muted { background: #c3c8d1 }
            .fault { background: #7a4bc2; color: #fff } .operation { background: #2f7fc1; color: #fff }
            .leader { background: #1f7a4d; color: #fff } .follower { background: #cfe8da }
            .leader, .follower { box-shadow: inset 1px 0 #fff }
            td { padding: 0 .8em 0 0; vertical-align: top; overflow-wrap: anywhere }
            td:first-child { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums; min-width: 6em }
            </style>
            """;

    private final StringBuilder page = new StringBuilder(HEAD);
    private final long duration;

    private TimelinePage(long duration) {
        this.duration = Math.max(duration, SECOND);
    }

    static String render(History history, Result result) {
        var timeline = new TimelinePage(history.duration());
        String title = "Storm %d: %s".formatted(history.start().seed(), result.verdict());
        timeline.add("<title>%s</title>\n<h1 class=\"%s\">%s</h1>", title, result.verdict(), title);
        timeline.add(
                "<p>Layout %s, started %s; %s</p>",
                history.start().layout(),
                Instant.ofEpochMilli(history.start().epochMillis()),
                Summary.of(history, result));
        result.gaps().forEach(gap -> timeline.add("<p>Incomplete: %s</p>", gap));
        timeline.addChart(
                Lanes.of(history, result), result.violations().stream().limit(1).toList());
        timeline.addStories("Violations", result.violations());
        timeline.addStories("Possibly caused by overload", result.doubtful());
        if (!result.allowances().isEmpty()) {
            timeline.add("<h2>Allowed client errors</h2>\n<table>");
            result.allowances().forEach(line -> timeline.add("<tr><td>%s", line));
            timeline.add("</table>");
        }
        return timeline.page.append("</html>\n").toString();
    }

    private void addChart(Map<String, Map<String, List<Mark>>> sections, List<Finding> highlighted) {
        add("<input type=\"checkbox\" id=\"zoom\"> <label for=\"zoom\">Zoom in.</label> Point at a bar for details.");
        add(
                "<div class=\"scroll\"><div class=\"chart\">\n<div class=\"row\"><div class=\"name\">seconds</div><div class=\"track\">");
        long step = SECOND;
        for (int i = 0; duration / step > TICKS_MAX; i++) {
            step = i % 3 == 1 ? step / 2 * 5 : step * 2;
        }
        for (long tick = 0; tick < duration - step / 2; tick += step) {
            add("<b style=\"left:%s%%\">%s</b>", percent(tick), tick / SECOND);
        }
        add("</div></div>");
        sections.forEach((section, rows) -> {
            add("<div class=\"section\"><span>%s</span></div>", section);
            rows.forEach((name, marks) -> {
                add("<div class=\"row\"><div class=\"name\" title=\"%s\">%s</div><div class=\"track\">", name, name);
                marks.forEach(this::addMark);
                highlighted.forEach(finding -> add("<u style=\"left:%s%%\"></u>", percent(finding.at())));
                add("</div></div>");
            });
        });
        add("</div></div>");
    }

    private void addMark(Mark mark) {
        Span span = mark.span();
        String time = Span.seconds(span.from()) + (span.length() == 0 ? "" : " to " + Span.seconds(span.to()));
        add(
                "<i class=\"%s\" style=\"left:%s%%;width:%s%%\" title=\"%s: %s\">%s</i>",
                mark.style(),
                percent(span.from()),
                percent(Math.min(span.length(), duration - span.from())),
                time,
                mark.title(),
                mark.label());
    }

    private void addStories(String heading, List<Finding> findings) {
        if (!findings.isEmpty()) {
            add("<h2>%s</h2>", heading);
        }
        Map<Rule, Integer> counts = new EnumMap<>(Rule.class);
        for (Finding finding : findings) {
            if (counts.merge(finding.rule(), 1, Integer::sum) <= STORIES_PER_RULE) {
                add("<h3>%s: %s</h3>\n<table>", finding.rule(), finding.message());
                finding.story().forEach(step -> add("<tr><td>%s<td>%s", Span.seconds(step.at()), step.text()));
                add("</table>");
            }
        }
        counts.forEach((rule, count) -> {
            if (count > STORIES_PER_RULE) {
                add("<p>%s more of the rule %s are only in the chart.</p>", count - STORIES_PER_RULE, rule);
            }
        });
    }

    private String percent(long time) {
        return String.format(Locale.ROOT, "%.3f", 100.0 * Math.clamp(time, 0, duration) / duration);
    }

    /** Appends markup. Every argument is escaped, so that no text from the history can become markup. */
    private void add(String markup, Object... arguments) {
        page.append(markup.formatted(
                        Arrays.stream(arguments).map(TimelinePage::escape).toArray()))
                .append('\n');
    }

    private static String escape(Object text) {
        return TextReport.printable(text.toString())
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
