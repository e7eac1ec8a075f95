package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.balance.CountVotes;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.MemberBalance;
import java.util.Optional;

/** Reports the effect of least connections and of the connection limit on a member. */
final class MemberBalances {
    private MemberBalances() {}

    /** Returns empty if neither applies to the member. */
    static Optional<MemberBalance> of(NodeState state, Member member, MonotonicTime now) {
        return state.cluster()
                .model()
                .pools()
                .find(member.poolId())
                .filter(pool -> pool.balance() == BalanceMethod.LEAST_CONNECTIONS || pool.limitOf(member) > 0)
                .map(pool -> of(state, pool, member, now));
    }

    private static MemberBalance of(NodeState state, Pool pool, Member member, MonotonicTime now) {
        var balance = MemberBalance.newBuilder().setMaxConnections(pool.limitOf(member));
        state.cluster().generation(pool.id()).ifPresent(generation -> {
            boolean full = generation.load().full().contains(member.id());
            balance.setFull(full).setPoolFull(full && generation.load().allFull(generation.members()));
            if (pool.balance() == BalanceMethod.LEAST_CONNECTIONS) {
                balance.setWeightPercent(generation.load().percent(member.id()));
            }
        });
        CountVotes.of(state, pool.id(), now).ifPresent(votes -> balance.setOpenConnections(votes.atLeast(member.id())));
        return balance.build();
    }
}
