package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.state.StepContext;
import java.util.Optional;

/**
 * Decides whether a member may fail at one VIP of its pool and still be up. One slot table serves all VIPs, so a new VIP
 * would otherwise take the members from the others. The trial ends with the member's first success at that VIP.
 */
final class VipTrial {
    private VipTrial() {}

    /**
     * Returns true for a member that has never passed at the VIP and already has clients. Another member may join
     * without the VIP only while no member serves it.
     */
    static boolean applies(StepContext step, Member member, IpAddress vip) {
        Optional<MemberProbe> probe = step.probes().find(member.id());
        if (probe.filter(known -> known.vips().passed().contains(vip)).isPresent()) {
            return false;
        }
        ClusterState cluster = step.log().cluster();
        // A restarted controller has no results, but knows the generation.
        return probe.filter(MemberProbe::up).isPresent()
                || member.retired()
                || cluster.generation(member.poolId())
                        .filter(generation -> generation.serves(member.id()))
                        .isPresent()
                || cluster.model().presentMembersOf(member.poolId()).stream()
                        .noneMatch(other -> other.id() != member.id() && mayServe(step, other, vip));
    }

    private static boolean mayServe(StepContext step, Member member, IpAddress vip) {
        return step.probes()
                .find(member.id())
                .map(probe ->
                        !probe.vips().failed().contains(vip) && !probe.health().equals(Optional.of(Health.DOWN)))
                .orElse(true);
    }
}
