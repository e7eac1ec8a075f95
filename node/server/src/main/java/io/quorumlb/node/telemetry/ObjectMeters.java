package io.quorumlb.node.telemetry;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One scrape's samples of the objects that can be created and deleted. It writes the text format itself: a registry keeps
 * kilobytes for each series and sorts them all, which takes seconds with 10,000 members.
 */
final class ObjectMeters {
    private static final PrometheusNamingConvention NAMES = new PrometheusNamingConvention();

    private final Map<String, Family> families = new HashMap<>();
    private final Map<Tags, String> labels = new HashMap<>();

    /** A metric, and its values by label text. */
    private record Family(String name, String type, String description, Map<String, Double> values) {}

    /** Sets a gauge. A later value of the same series replaces this one. */
    void gauge(String name, String description, Tags tags, double value) {
        Family family = families.computeIfAbsent(
                name, _ -> new Family(NAMES.name(name, Meter.Type.GAUGE), "gauge", description, new LinkedHashMap<>()));
        family.values().put(labels.computeIfAbsent(tags, ObjectMeters::labelText), value);
    }

    /** Sets a counter. A later value of the same series replaces this one. */
    void counter(String name, String description, Tags tags, long count) {
        Family family = families.computeIfAbsent(
                name,
                _ -> new Family(
                        NAMES.name(name, Meter.Type.COUNTER) + "_total",
                        "counter",
                        description,
                        new LinkedHashMap<>()));
        family.values().put(labels.computeIfAbsent(tags, ObjectMeters::labelText), (double) count);
    }

    /** Returns the samples in Prometheus text format 0.0.4, with the metrics in the order of their names. */
    String text() {
        var text = new StringBuilder();
        for (Family family : families.values().stream()
                .sorted(Comparator.comparing(Family::name))
                .toList()) {
            text.append("# HELP %1$s %2$s\n# TYPE %1$s %3$s\n"
                    .formatted(family.name(), escape(family.description()), family.type()));
            family.values().forEach((labelText, value) -> {
                text.append(family.name()).append(labelText).append(' ');
                if (value.isInfinite()) {
                    text.append(value > 0 ? "+Inf" : "-Inf");
                } else {
                    text.append(value.doubleValue());
                }
                text.append('\n');
            });
        }
        return text.toString();
    }

    private static String labelText(Tags tags) {
        var text = new StringBuilder();
        for (Tag tag : tags) {
            text.append(text.isEmpty() ? '{' : ',').append(tag.getKey()).append("=\"");
            text.append(escape(tag.getValue()).replace("\"", "\\\"")).append('"');
        }
        return text.isEmpty() ? "" : text.append('}').toString();
    }

    private static String escape(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n");
    }
}
