package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.Redundancy;

/** Shows whether the cluster would survive the loss of any one node. */
public final class RedundancyText {
    private static final String QUESTION = "survives the loss of any one node: ";

    private RedundancyText() {}

    /** Prints the answer, and one line for each risk. */
    public static void show(Redundancy redundancy, Page page) {
        page.line(
                switch (redundancy.getState()) {
                    case REDUNDANCY_STATE_REDUNDANT -> new Cell(QUESTION + "yes", Cell.Tone.GOOD);
                    case REDUNDANCY_STATE_AT_RISK -> new Cell(QUESTION + "no", Cell.Tone.WARNING);
                    case REDUNDANCY_STATE_UNKNOWN, REDUNDANCY_STATE_UNSPECIFIED, UNRECOGNIZED ->
                        new Cell(QUESTION + "unknown (%s)".formatted(redundancy.getUnknownReason()), Cell.Tone.WARNING);
                });
        redundancy
                .getRisksList()
                .forEach(risk -> page.line("  without %s, %s".formatted(risk.getNode(), risk.getReason())));
    }
}
