package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * This node's progress with the handovers in the connection table.
 *
 * @param pools by pool ID
 * @param running the committed handovers at the last check
 * @param uninstalled the pools whose handover the switch has yet to install
 * @param inputs the inputs of the last check
 * @param nextCheck the time of the next check of all pools
 */
public record HandoverWatchState(
        IdMap<Progress> pools,
        IdMap<PoolHandover> running,
        SortedSet<Integer> uninstalled,
        DecisionInputs inputs,
        MonotonicTime nextCheck) {
    /**
     * The progress of one pool.
     *
     * @param revision the handover revision of its last change
     * @param installed true once the switch has had the flows of that revision
     * @param activeAt the last time at which the switch may have diverted a packet of the pool
     * @param quiet true if that is longer ago than the handover's timeout
     */
    public record Progress(long revision, boolean installed, MonotonicTime activeAt, boolean quiet) {}

    static HandoverWatchState initial(MonotonicTime now) {
        return new HandoverWatchState(IdMap.empty(), IdMap.empty(), new TreeSet<>(), DecisionInputs.NOTHING, now);
    }

    /** Returns the revision of a pool's handover that the switch has installed; 0 if it lacks the last one seen. */
    public long installedRevision(int poolId) {
        return pools.find(poolId)
                .filter(Progress::installed)
                .map(Progress::revision)
                .orElse(0L);
    }

    /** Returns true if this node no longer needs the handover. */
    public boolean isQuiet(int poolId, PoolHandover handover) {
        return pools.find(poolId)
                .filter(progress -> progress.revision() == handover.revision() && progress.quiet())
                .isPresent();
    }
}
