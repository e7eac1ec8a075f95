package io.quorumlb.node.core.health;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.net.Protocol;

/**
 * Decides whether a probe also tests the service port. An agent such as Patroni gives the same response for a standby
 * and for a stopped server, and a run must tell them apart.
 */
final class StandbyPortCheck {
    private StandbyPortCheck() {}

    /** Returns true while a run has drained a member whose role is checked on another port than its TCP service. */
    static boolean applies(ClusterState cluster, Member member) {
        return cluster.model()
                        .pools()
                        .find(member.poolId())
                        .filter(pool -> (pool.singlePrimary() || pool.expectedHealthy() > 0) && !pool.probesVips())
                        .filter(pool ->
                                !pool.monitor().probeTarget(member.key()).equals(member.key()))
                        .flatMap(_ ->
                                cluster.timers().of(cluster.model(), member).claim())
                        .filter(claim -> !claim.stopped() && claim.phase() == MemberClaim.Phase.DRAINED)
                        .isPresent()
                && cluster.receives(member.poolId(), Protocol.TCP);
    }
}
