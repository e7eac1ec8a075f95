package io.quorumlb.node.api.config;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.core.query.DryRunPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Adds overrides of the disruption guard to a write, so that both form one revision. A pool gets one only if its guard
 * would hold or reject the write: an unused override would let the pool's next change pass.
 */
final class GuardOverrides {
    /** The pools that may get an override. */
    enum Scope {
        NONE,
        /** Those that return to a table that has served. */
        RETURNING,
        ALL
    }

    private GuardOverrides() {}

    /**
     * Simulates a command with the overrides that it needs.
     *
     * @param subjects the pools that the request is about, even if the command leaves them unchanged
     * @throws StatusRuntimeException as {@link PlanContext#simulate}
     */
    static ConfigChange simulate(PlanContext context, Command command, Collection<String> subjects, Scope scope) {
        if (scope == Scope.NONE
                || (scope == Scope.RETURNING && !context.cluster().supports(Feature.BATCHED_OVERRIDES))) {
            return context.simulate(command);
        }
        SortedSet<String> names = ConfigChange.poolsOf(command);
        names.addAll(subjects);
        for (String name : List.copyOf(names)) {
            FollowedPool.linkedPools(context.model(), name).forEach(linked -> names.add(linked.name()));
        }
        ConfigChange trial;
        boolean rejected = false;
        try {
            trial = context.simulate(command);
        } catch (StatusRuntimeException e) {
            if (!String.valueOf(e.getStatus().getDescription()).contains(Guard.DISRUPTION.code())) {
                throw e;
            }
            trial = context.simulate(overriding(command, List.copyOf(names)));
            rejected = true;
        }
        ClusterState after = trial.after();
        var planner = new DryRunPlan(context.state(), after, context.now());
        List<String> needed = new ArrayList<>();
        for (String name : names) {
            RoleThreads.throwIfCancelled();
            Optional<Pool> pool = after.model().pool(name);
            if (pool.isPresent()
                    && (rejected
                            ? cutsOff(context.cluster(), after, pool.get())
                                    || planner.isHeld(pool.get().withOverride(Optional.empty()))
                            : planner.isHeld(pool.get()))
                    && (scope == Scope.ALL || returnsToServedTable(context.cluster(), after, pool.get(), planner))) {
                needed.add(name);
            }
        }
        return needed.isEmpty() && !rejected ? trial : context.simulate(overriding(command, needed));
    }

    private static Command overriding(Command command, List<String> pools) {
        return switch (command) {
            case Command.Batch batch -> new Command.Batch(batch.parts(), batch.timers(), pools);
            case Command.Edit edit -> new Command.Batch(List.of(edit), List.of(), pools);
            case Command.Timed timed -> new Command.Batch(List.of(), List.of(timed), pools);
            default -> command;
        };
    }

    /** Returns true if the pool loses a serving member, or takes over a listener while it has none. */
    private static boolean cutsOff(ClusterState before, ClusterState after, Pool pool) {
        List<TableMember> serving =
                before.generation(pool.id()).map(PoolGeneration::eligible).orElse(List.of());
        return serving.isEmpty()
                ? after.model().listenersOf(pool.id()).stream()
                        .flatMap(listener -> before.model().listeners().find(listener.id()).stream())
                        .anyMatch(old -> old.poolId() != pool.id())
                : serving.stream()
                        .anyMatch(member -> after.model()
                                .members()
                                .find(member.id())
                                .map(Member::retired)
                                .orElse(true));
    }

    /** Health may have changed since, but a table without a member that is known to be healthy is an outage. */
    private static boolean returnsToServedTable(
            ClusterState before, ClusterState after, Pool pool, DryRunPlan planner) {
        Map<MemberKey, Integer> ceilings = after.model().presentMembersOf(pool.id()).stream()
                .filter(member -> member.acceptsTraffic() && member.ceiling() > 0)
                .collect(Collectors.toMap(Member::key, Member::ceiling));
        return before.history().getOrDefault(pool.id(), List.of()).stream()
                        .anyMatch(generation -> served(generation, ceilings))
                && planner.unguarded(pool) instanceof Plan.Commit next
                && next.command().effectiveWeights().entrySet().stream()
                        .anyMatch(weight -> weight.getValue() > 0
                                && before.model().members().containsKey(weight.getKey()));
    }

    /** A generation records the settings of its time even while the guard holds them, so its table must match too. */
    private static boolean served(PoolGeneration generation, Map<MemberKey, Integer> ceilings) {
        PoolSettings settings = generation.settings();
        Map<MemberKey, Integer> recorded = new HashMap<>();
        for (TableMember member : generation.members()) {
            PoolSettings.MemberSettings configured = settings.members().get(member.id());
            if (configured != null && !settings.isDeleted(member.id()) && !settings.isDrained(member.id())) {
                if (configured.weight() != member.weight() || configured.ceiling() < member.effectiveWeight()) {
                    return false;
                }
                recorded.put(member.key(), configured.ceiling());
            }
        }
        return recorded.equals(ceilings)
                && !generation.eligible().isEmpty()
                && generation.eligible().stream().allMatch(member -> ceilings.containsKey(member.key()));
    }
}
