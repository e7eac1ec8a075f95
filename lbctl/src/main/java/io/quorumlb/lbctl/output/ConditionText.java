package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.NodeReport;
import java.util.List;

/** Formats the problems in a node's report. */
public final class ConditionText {
    private ConditionText() {}

    /** Returns one line per problem, ending in its doctor code. */
    public static List<String> lines(NodeReport report) {
        return report.getConditionsList().stream()
                .map(condition -> "%s [%s]".formatted(condition.getText(), condition.getCode()))
                .toList();
    }
}
