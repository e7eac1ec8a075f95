package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.NodeMaintenance;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Describes a node's maintenance: reason, start time and operator. */
public final class MaintenanceText {
    private MaintenanceText() {}

    /** Returns for example {@code maintenance (new disk, since 2026-12-24T04:12:00Z, by admin)}. */
    public static String of(NodeMaintenance maintenance) {
        List<String> parts = new ArrayList<>();
        if (!maintenance.getReason().isEmpty()) {
            parts.add(maintenance.getReason());
        }
        if (maintenance.getSinceMillis() > 0) {
            parts.add("since "
                    + Instant.ofEpochMilli(maintenance.getSinceMillis()).truncatedTo(ChronoUnit.SECONDS));
        }
        if (!maintenance.getBy().isEmpty()) {
            parts.add("by " + maintenance.getBy());
        }
        return parts.isEmpty() ? "maintenance" : "maintenance (%s)".formatted(String.join(", ", parts));
    }

    /** Prints one line for each node in maintenance. */
    public static void show(List<NodeMaintenance> nodes, Page page) {
        if (!nodes.isEmpty()) {
            page.blankLine();
            nodes.forEach(node -> page.line(new Cell("%s: %s".formatted(node.getNode(), of(node)), Cell.Tone.WARNING)));
        }
    }
}
