package io.quorumlb.node.core.state.dataplane;

import io.quorumlb.ovs.flow.SwitchDatabase;
import java.util.List;
import java.util.Optional;

/**
 * What is known of the switch's database.
 *
 * @param database what it said last; empty if it was never read
 * @param failure why it cannot be read now; empty if it can
 * @param problems what is wrong with the configuration
 */
public record SwitchSetup(Optional<SwitchDatabase> database, String failure, List<SwitchProblem> problems) {
    public SwitchSetup {
        problems = List.copyOf(problems);
    }

    static SwitchSetup unknown() {
        return new SwitchSetup(Optional.empty(), "", List.of());
    }

    /** Returns the type of the bridge's datapath, empty if the database has no such bridge. */
    public static String datapath(SwitchDatabase database) {
        return database.bridge()
                .map(SwitchDatabase.Bridge::datapathType)
                .map(type -> type.isEmpty() ? "system" : type)
                .orElse("");
    }
}
