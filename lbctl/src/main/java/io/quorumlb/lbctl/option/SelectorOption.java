package io.quorumlb.lbctl.option;

import picocli.CommandLine.Option;

/** The label selector option. */
public final class SelectorOption {
    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description = "Filter by label selector, for example site=a,tier!=db,rack,!old.")
    private String selector = "";

    /** Returns the label selector; empty matches all objects. */
    public String selector() {
        return selector;
    }
}
