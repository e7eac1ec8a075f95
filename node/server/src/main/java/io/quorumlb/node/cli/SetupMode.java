package io.quorumlb.node.cli;

import java.util.Arrays;
import java.util.Optional;

/** What is to become of the machine's network. */
enum SetupMode {
    /** Make what is missing. */
    MAKE(""),
    /** Say what is missing. */
    CHECK("--check"),
    /** Take back what was made. */
    UNDO("--undo");

    private final String option;

    SetupMode(String option) {
        this.option = option;
    }

    /** Returns what an option asks for, none by an empty text. */
    static Optional<SetupMode> of(String option) {
        return Arrays.stream(values())
                .filter(order -> order.option.equals(option))
                .findFirst();
    }
}
