package io.quorumlb.node.core.state.probe;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.time.MonotonicTime;

/**
 * When the probes of each pool have to be looked at again at the latest, so that a step need not look at all members.
 *
 * @param model whose members are in it
 * @param probes what was known when it was made
 * @param wakes by pool
 */
public record ProbeAgenda(Model model, IdMap<MemberProbe> probes, IdMap<MonotonicTime> wakes) {
    public static final ProbeAgenda NONE = new ProbeAgenda(Model.empty(), IdMap.empty(), IdMap.empty());

    /** Returns when a member's probes have to be looked at again if nothing happens to them until then. */
    public static MonotonicTime wake(MemberProbe probe, Pool pool, MonotonicTime now) {
        // While anybody doubts the member it is followed closely: what is due then depends on others as well.
        if (probe.failing() || probe.recheck().bought() > 0) {
            return now;
        }
        return probe.queue().settles(pool.monitor()).orElse(probe.next());
    }
}
