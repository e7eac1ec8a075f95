package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.plan.Hold;
import io.quorumlb.maglev.Digest;
import java.util.List;
import java.util.Optional;

/**
 * A node's report on one pool.
 *
 * @param poolId the pool
 * @param generation the applied generation; 0 before the first
 * @param expected the digest that the leader committed
 * @param built the digest of the table built on the node
 * @param installed the digest computed from the flows read back from the switch
 * @param state the installation state
 * @param detail a human-readable explanation; may be empty
 * @param holds the changes that the node holds as leader; empty on followers
 * @param failOpen the read-back digest of the fail-open table; empty if no listener needs one
 * @param upgradeDigest the digest of the table built for a pending upgrade; empty if there is none
 * @param hasOlderConnections true while connections that predate a handover may still be active
 * @param handoverRevision the revision of the pool's handover that the switch has installed; 0 if there is none
 */
public record PoolReport(
        int poolId,
        long generation,
        Optional<Digest> expected,
        Optional<Digest> built,
        Optional<Digest> installed,
        InstallState state,
        String detail,
        List<Hold> holds,
        Optional<Digest> failOpen,
        Optional<Digest> upgradeDigest,
        boolean hasOlderConnections,
        long handoverRevision) {
    /** The pools in any state but {@link InstallState#CONVERGED}. */
    public static final IdFilter<PoolReport> UNCONVERGED = new IdFilter<>(pool -> pool.state != InstallState.CONVERGED);

    /** The pools whose table was built with another digest than the committed one. */
    public static final IdFilter<PoolReport> MISMATCHED =
            new IdFilter<>(pool -> pool.built.isPresent() && !pool.built.equals(pool.expected));

    public PoolReport {
        holds = List.copyOf(holds);
    }
}
