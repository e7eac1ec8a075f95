package io.quorumlb.node.core.query;

import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.install.state.LeaseState;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Finds the single-primary pools whose requests must not reach the kernel datapath. Its cached flows outlive a dead or
 * hung switch, and with them the lease.
 */
public final class LapsedPrimaries {
    private LapsedPrimaries() {}

    /**
     * Returns their IDs: all of them once the lease has ended, and each until the switch has its current generation.
     *
     * @param blocked tests whether a pool's requests are blocked now
     */
    public static SortedSet<Integer> of(NodeState state, MonotonicTime now, IntPredicate blocked) {
        LeaseState lease = state.datapath().lease();
        boolean ended = lease.validUntil().filter(now::reached).isPresent();
        return Pool.SINGLE_PRIMARY.ids(state.cluster().model().pools()).stream()
                .filter(pool -> ended || (blocked.test(pool) && !isVerified(state, pool)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isVerified(NodeState state, int pool) {
        return state.log().caughtUp()
                && !state.datapath().lease().isSettling()
                && state.datapath()
                        .comparison()
                        .verifiedPool(pool)
                        .filter(served -> served.generation() == state.cluster().generationNumber(pool))
                        .isPresent();
    }
}
