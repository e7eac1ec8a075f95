package io.quorumlb.node.core.install.state;

import io.quorumlb.ovs.flow.SwitchDatabase;
import java.util.List;
import java.util.Optional;

/**
 * The switch's configuration in OVSDB.
 *
 * @param database the last contents; empty if never read
 * @param failure the reason why OVSDB cannot be read now; empty if it can
 * @param problems the configuration problems
 */
public record SwitchSetup(Optional<SwitchDatabase> database, String failure, List<SwitchProblem> problems) {
    public SwitchSetup {
        problems = List.copyOf(problems);
    }

    static SwitchSetup unknown() {
        return new SwitchSetup(Optional.empty(), "", List.of());
    }

    /** Returns the bridge's datapath type; empty if the bridge does not exist. */
    public static String datapath(SwitchDatabase database) {
        return database.bridge()
                .map(SwitchDatabase.Bridge::datapathType)
                .map(type -> type.isEmpty() ? "system" : type)
                .orElse("");
    }

    /** Returns true if OVSDB currently shows the port without carrier. */
    public boolean isLinkDown(String port) {
        return database.filter(_ -> failure.isEmpty())
                .map(known -> known.ports().get(port))
                .filter(known -> known.linkState().equals("down"))
                .isPresent();
    }
}
