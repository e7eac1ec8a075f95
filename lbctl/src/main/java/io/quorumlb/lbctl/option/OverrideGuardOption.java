package io.quorumlb.lbctl.option;

import picocli.CommandLine.Option;

/** The {@code --override-guard} option of writes that change many objects. */
public final class OverrideGuardOption {
    @Option(
            names = "--override-guard",
            description = "Bypass the disruption guard once, in each pool where it would hold or reject the change.")
    private boolean override;

    /** Returns true if the option is given. */
    public boolean isSet() {
        return override;
    }
}
