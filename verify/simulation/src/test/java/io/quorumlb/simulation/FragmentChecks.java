package io.quorumlb.simulation;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.simulated.ovs.Verdict;
import java.util.Optional;

/** Checks that a converged switch forwards no fragment itself, and meters those of enabled VIPs to the controller. */
final class FragmentChecks {
    private FragmentChecks() {}

    static Optional<String> mismatch(World world, SimNode node) {
        var vip = world.topology.vip();
        boolean enabled =
                world.checks.canon.latest().model().listenersOn(vip).stream().anyMatch(Listener::fragments);
        Verdict verdict = node.ovs.trace(world.topology
                .syn(node.id, Ipv4Address.parse("192.0.2.1"), 4000, vip, world.topology.vipPort())
                .with(Field.IP_FRAG, 1));
        return verdict.path().size() == 1 && node.ovs.meterRates(verdict).isEmpty() != enabled
                ? Optional.empty()
                : Optional.of("passes a fragment through %s, with fragments %s"
                        .formatted(verdict.path(), enabled ? "on" : "off"));
    }
}
