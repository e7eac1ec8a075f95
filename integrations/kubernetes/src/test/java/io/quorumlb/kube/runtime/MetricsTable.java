package io.quorumlb.kube.runtime;

import java.util.stream.Collectors;

/** Lists the controller's metrics as rows of a Markdown table. */
public final class MetricsTable {
    private MetricsTable() {}

    /** Returns one row per metric, with its help text. */
    public static String rows() {
        return new ControllerMetrics()
                .render()
                .lines()
                .filter(line -> line.startsWith("# HELP "))
                .map(line -> line.replaceFirst("# HELP (\\S+) (.*)", "| `$1` | $2 |"))
                .collect(Collectors.joining("\n"));
    }
}
