package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.Optional;

/** Checks that a converged switch forwards no fragment itself, and meters those of enabled VIPs to the controller. */
final class FragmentChecks {
    private FragmentChecks() {}

    static Optional<String> mismatch(World world, SimNode node) {
        var vip = world.topology.vip();
        boolean enabled = world.latest().model().listenersOn(vip).stream().anyMatch(Listener::fragments);
        Verdict verdict = node.ovs.trace(world.topology
                .syn(node.id, Ipv4Address.parse("192.0.2.1"), 4000, vip, world.topology.vipPort())
                .with(Field.IP_FRAG, 1));
        long otherFlows = verdict.path().stream()
                .filter(key -> key.table() != PipelineTable.CLIENT_LIMIT.id())
                .count();
        return otherFlows == 1 && isMetered(node, verdict) == enabled
                ? Optional.empty()
                : Optional.of("passes a fragment through %s, with fragments %s"
                        .formatted(verdict.path(), enabled ? "on" : "off"));
    }

    /** The simulated switch has only the listeners' meters, because the real datapath creates the fixed ones itself. */
    private static boolean isMetered(SimNode node, Verdict verdict) {
        return node.ovs.flows().stream()
                .filter(flow -> verdict.path().contains(flow.key()))
                .anyMatch(flow -> flow.uses(ControllerLimit.REQUEST_FRAGMENTS.total()));
    }
}
