package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.command.Command.CommitGeneration;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The phase in which the members of an empty pool pass their checks one after the other. Learning would keep all UDP
 * flows, new ones too, on the first member. The phase ends when all members serve, when one loses traffic, or after
 * {@link #length}.
 *
 * @param first the generation with which the pool began to serve
 * @param servedBefore true if the pool is recovering from an outage
 */
public record PoolStart(PoolGeneration first, boolean servedBefore) {
    private static final Duration MARGIN = Duration.ofSeconds(5);
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);

    /** Returns the phase if the proposed generation continues it. The caller checks the time. */
    public static Optional<PoolStart> continuedBy(ClusterState state, Pool pool, CommitGeneration next) {
        List<PoolGeneration> history = state.history().getOrDefault(pool.id(), List.of());
        int first = history.size();
        while (first > 0 && !history.get(first - 1).eligible().isEmpty()) {
            first--;
        }
        boolean startIsKept =
                first < history.size() && (first > 0 || history.getFirst().number() == 1);
        if (!startIsKept || !onlyAdds(state, pool, history.getLast(), next)) {
            return Optional.empty();
        }
        for (int i = first; i < history.size(); i++) {
            if (isComplete(history.get(i)) || (i > first && !onlyAdds(history.get(i - 1), history.get(i)))) {
                return Optional.empty();
            }
        }
        boolean servedBefore = history.getFirst().number() > 1
                || history.subList(0, first).stream()
                        .anyMatch(earlier -> !earlier.eligible().isEmpty());
        return Optional.of(new PoolStart(history.get(first), servedBefore));
    }

    /** Returns the maximum duration of the phase. The members' first results are spread over one probe interval. */
    public static Duration length(Pool pool) {
        Duration interval = pool.monitor().interval();
        return MARGIN.plus(interval.compareTo(INTERVAL_MAX) < 0 ? interval : INTERVAL_MAX);
    }

    /**
     * Returns the generation with a handover in which UDP flows follow their slots. A new pool that receives no TCP
     * gets no handover.
     */
    public CommitGeneration adjust(ClusterState state, CommitGeneration next) {
        return servedBefore || state.receives(next.poolId(), Protocol.TCP)
                ? next.withRemembered(Remembered.DATAGRAMS)
                : next.withHandoverFrom(0);
    }

    private static boolean isComplete(PoolGeneration generation) {
        return generation.members().stream()
                .filter(member -> member.effectiveWeight() == 0
                        && !generation.reportedWeights().drains(member.id()))
                .map(member -> generation.settings().members().get(member.id()))
                .noneMatch(setting -> setting != null && setting.admin() == AdminState.ENABLED && setting.weight() > 0);
    }

    private static boolean onlyAdds(PoolGeneration before, PoolGeneration after) {
        return before.eligible().stream()
                .allMatch(member -> after.member(member.id())
                        .filter(later -> keeps(member, later.weight(), later.effectiveWeight()))
                        .isPresent());
    }

    private static boolean onlyAdds(ClusterState state, Pool pool, PoolGeneration before, CommitGeneration next) {
        return before.algorithm() == pool.algorithm()
                && before.eligible().stream()
                        .allMatch(member -> state.model()
                                .members()
                                .find(member.id())
                                .filter(now -> keeps(
                                        member,
                                        now.weight(),
                                        next.effectiveWeights().getOrDefault(member.id(), 0)))
                                .isPresent());
    }

    private static boolean keeps(TableMember before, int weight, int effectiveWeight) {
        return weight == before.weight() && effectiveWeight >= before.effectiveWeight();
    }
}
