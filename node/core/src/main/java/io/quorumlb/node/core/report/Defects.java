package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.state.NodeState;
import java.util.List;

/** Describes contained defects to operators. */
public final class Defects {
    private Defects() {}

    /** Returns one message for each defect that this node reports. */
    static List<String> describeAll(NodeState state) {
        return state.defectsInEffect().stream()
                .map(defect -> describe(state.cluster().model(), defect))
                .toList();
    }

    /** Returns a message that names the affected object. */
    public static String describe(Model model, Defect defect) {
        String id = String.valueOf(defect.id());
        String subject = switch (defect.scope()) {
            case POOL ->
                " for pool " + model.pools().find(defect.id()).map(Pool::name).orElse(id);
            case LISTENER ->
                " for listener "
                        + model.listeners()
                                .find(defect.id())
                                .map(Listener::name)
                                .orElse(id);
            case NODE -> "";
        };
        return "internal error in %s%s: %s".formatted(defect.task(), subject, defect.error());
    }
}
