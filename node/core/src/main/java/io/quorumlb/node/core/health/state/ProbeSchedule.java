package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.time.MonotonicTime;

/**
 * The next scheduling deadline of each pool, so that a step need not scan all members.
 *
 * @param model the configuration that the schedule covers
 * @param probes the probe states from which it was computed
 * @param deadlines the deadlines by pool
 */
public record ProbeSchedule(Model model, IdMap<MemberProbe> probes, IdMap<MonotonicTime> deadlines) {
    public static final ProbeSchedule NONE = new ProbeSchedule(Model.empty(), IdMap.empty(), IdMap.empty());

    /** Returns the next scheduling deadline of a member, assuming that no event arrives before. */
    public static MonotonicTime deadline(MemberProbe probe, Pool pool, MonotonicTime now) {
        // A suspected member is checked in every step, because its schedule also depends on other nodes.
        if (probe.failing() || probe.recheck().granted() > 0) {
            return now;
        }
        return probe.queue().firstSettlesAt(pool.monitor()).orElse(probe.next());
    }
}
