package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import java.util.List;

/** Describes contained defects to operators. */
public final class Defects {
    private Defects() {}

    /** Returns one condition for each defect that this node reports. */
    static List<Condition> conditions(NodeState state) {
        Model model = state.cluster().model();
        return state.defectsInEffect().stream()
                .map(defect -> {
                    Condition condition = Condition.ofNode(
                            state.settings().self().value(), FindingCode.DEFECT_CONTAINED, describe(model, defect));
                    return switch (defect.scope()) {
                        case POOL -> condition.about(Condition.Kind.POOL, poolName(model, defect));
                        case LISTENER -> condition.about(Condition.Kind.LISTENER, listenerName(model, defect));
                        case NODE -> condition;
                    };
                })
                .toList();
    }

    /** Returns a message that names the affected object. */
    public static String describe(Model model, Defect defect) {
        String subject = switch (defect.scope()) {
            case POOL -> " for pool " + poolName(model, defect);
            case LISTENER -> " for listener " + listenerName(model, defect);
            case NODE -> "";
        };
        return "internal error in %s%s: %s".formatted(defect.task(), subject, defect.error());
    }

    private static String poolName(Model model, Defect defect) {
        return model.pools().find(defect.id()).map(Pool::name).orElse(String.valueOf(defect.id()));
    }

    private static String listenerName(Model model, Defect defect) {
        return model.listeners().find(defect.id()).map(Listener::name).orElse(String.valueOf(defect.id()));
    }
}
