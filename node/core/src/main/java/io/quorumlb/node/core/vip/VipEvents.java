package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Logs the committed changes of VIP owners. */
public final class VipEvents {
    /** A node may have thousands of VIPs, and their failover must not wait for the text log. */
    private static final int LINES_MAX = 32;

    private VipEvents() {}

    public static void log(StepContext step, ClusterState old, ClusterState cluster) {
        if (old.ownership().lastRevision() == cluster.ownership().lastRevision()) {
            return;
        }
        List<Map.Entry<IpAddress, VipOwner>> changed = cluster.vipOwners().entrySet().stream()
                .filter(entry -> entry.getValue().revision() > old.ownership().lastRevision())
                .toList();
        changed.stream().limit(LINES_MAX).forEach(entry -> log(step, old, entry.getKey(), entry.getValue()));
        if (changed.size() > LINES_MAX) {
            step.logEvent(
                    Severity.INFO, "vips-changed", "more VIPs have new owners vips=%d", changed.size() - LINES_MAX);
        }
    }

    private static void log(StepContext step, ClusterState old, IpAddress vip, VipOwner owner) {
        Optional<NodeId> from =
                old.ownership().owner(vip).map(VipOwner::node).filter(node -> !node.equals(owner.node()));
        if (from.isEmpty()) {
            step.logEvent(
                    Severity.INFO,
                    "vip-assigned",
                    "VIP assigned vip=%s owner=%s revision=%d",
                    vip,
                    owner.node(),
                    owner.revision());
        } else if (owner.previousOwner().equals(from)) {
            step.logEvent(
                    Severity.INFO,
                    "vip-moved",
                    "VIP moved vip=%s from=%s to=%s revision=%d",
                    vip,
                    from.get(),
                    owner.node(),
                    owner.revision());
        } else {
            step.logEvent(
                    Severity.WARNING,
                    "vip-failed-over",
                    "VIP failed over vip=%s from=%s to=%s revision=%d",
                    vip,
                    from.get(),
                    owner.node(),
                    owner.revision());
        }
    }
}
