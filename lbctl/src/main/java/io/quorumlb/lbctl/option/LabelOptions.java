package io.quorumlb.lbctl.option;

import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The {@code --label} option. */
public final class LabelOptions {
    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            description = "Set a label, replacing any label with the same key. Repeatable.")
    private List<String> labels = new ArrayList<>();

    /**
     * Returns the labels.
     *
     * @throws CommandFailure if a key is missing or duplicated
     */
    public Map<String, String> labels() {
        Map<String, String> byKey = new TreeMap<>();
        for (String label : labels) {
            int equals = label.indexOf('=');
            if (equals <= 0) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--label: '%s' is not KEY=VALUE, for example site=a".formatted(label));
            }
            String key = label.substring(0, equals);
            if (byKey.put(key, label.substring(equals + 1)) != null) {
                throw new CommandFailure(ExitCode.USAGE, "--label: duplicate key '%s'".formatted(key));
            }
        }
        return byKey;
    }
}
