package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that add and remove an object's labels. */
public final class LabelUpdateOptions {
    @Mixin
    private final LabelOptions added = new LabelOptions();

    @Option(names = "--unlabel", paramLabel = "KEY", description = "Remove a label. Repeatable.")
    private List<String> removed = new ArrayList<>();

    /**
     * Returns the updated labels.
     *
     * @throws CommandFailure if an option is malformed
     */
    public Map<String, String> applyTo(Map<String, String> before) {
        Map<String, String> labels = new TreeMap<>(before);
        labels.keySet().removeAll(removed);
        labels.putAll(added.labels());
        return labels;
    }
}
