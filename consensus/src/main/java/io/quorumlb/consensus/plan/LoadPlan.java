package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.command.Command.CommitGeneration;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Plans a generation that changes only the adjustment of the weights to the open connections. */
public final class LoadPlan {
    private LoadPlan() {}

    /** Returns the successor of the current generation with other load weights. */
    public static Plan.Commit of(ClusterState state, PoolGeneration current, LoadWeights load) {
        var change =
                new TableChange(Optional.of(current), current.withLoad(load).definition());
        CommitGeneration command = CommitGeneration.repeating(
                        current, state.revision(), reason(state.model(), current, load))
                .with()
                .cause(GenerationCause.LOAD)
                .expected(change.after().digest())
                .load(load)
                .build();
        return new Plan.Commit(command, change.movement(), new TreeSet<>(), List.of());
    }

    /** Returns the load weights without the parts whose settings have been removed. */
    static LoadWeights permitted(Model model, Pool pool, LoadWeights load) {
        // A deleted member's part ends with its slots.
        return load.retain(
                _ -> pool.balance() == BalanceMethod.LEAST_CONNECTIONS,
                id -> model.members()
                        .find(id)
                        .map(member -> pool.limitOf(member) > 0)
                        .orElse(true));
    }

    private static String reason(Model model, PoolGeneration current, LoadWeights next) {
        LoadWeights before = current.load();
        List<String> limits = new ArrayList<>();
        List<String> percents = new ArrayList<>();
        for (TableMember member : current.eligible()) {
            int id = member.id();
            String name = model.members().find(id).map(Member::name).orElseGet(member.key()::toString);
            if (before.full().contains(id) != next.full().contains(id)) {
                limits.add(name + (next.full().contains(id) ? " full" : " no longer full"));
            }
            if (before.percent(id) != next.percent(id)) {
                percents.add("%s at %d %%".formatted(name, next.percent(id)));
            }
        }
        List<String> parts = new ArrayList<>();
        if (!limits.isEmpty()) {
            parts.add(NameLists.join(limits) + (next.allFull(current.members()) ? " (all members are full)" : ""));
        }
        if (!percents.isEmpty()) {
            parts.add("least connections: " + NameLists.join(percents));
        }
        return String.join("; ", parts);
    }
}
