package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.TableMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Corrupts committed states to imitate a faulty core. */
final class AlteredState {
    private AlteredState() {}

    private static ClusterState withHistory(
            ClusterState state, BiFunction<Integer, List<PoolGeneration>, List<PoolGeneration>> change) {
        SortedMap<Integer, List<PoolGeneration>> history = new TreeMap<>();
        state.history().forEach((pool, generations) -> history.put(pool, change.apply(pool, generations)));
        return state.withHistory(IdMap.of(history));
    }

    /** Returns the state as if no gateway had ever gone to another node. */
    static ClusterState withGatewaysAtHome(ClusterState state) {
        return state.withMovedGateways(new TreeMap<>());
    }

    /** Returns the state as if larger tables than the coming ones had been asked for. */
    static ClusterState withAnotherUpgrade(ClusterState state) {
        Model model = state.model();
        for (Pool pool : state.model().pools().values()) {
            model = model.with(pool.withUpgrade(pool.upgrade()
                    .map(upgrade -> new PoolUpgrade(
                            upgrade.algorithm(), 2 * upgrade.slots(), upgrade.revision(), upgrade.untilMillis()))));
        }
        return state.withModel(model);
    }

    /** Returns the state as if connections went with their slots. */
    static ClusterState withoutHandovers(ClusterState state) {
        return state.withHandovers(Handovers.NONE.withTag(state.handovers().tag()));
    }

    /** Returns the state as if no failed member kept its connections. */
    static ClusterState withoutKeptMembers(ClusterState state) {
        return withHistory(
                state,
                (_, generations) -> generations.stream()
                        .map(old -> old.withRetention(
                                Retention.of(List.of(), old.retention().released())))
                        .toList());
    }

    /** Returns the state with the members' places in an order of the node's own. */
    static ClusterState reordered(ClusterState state, NodeId node) {
        return withHistory(
                state,
                (_, generations) -> generations.stream()
                        .map(old -> old.withMembers(shuffled(node, old.members())))
                        .toList());
    }

    private static List<TableMember> shuffled(NodeId node, List<TableMember> members) {
        List<TableMember> order = new ArrayList<>(members);
        order.sort(Comparator.comparingInt(member -> (member.key() + node.value()).hashCode() * 0x9e3779b9));
        List<TableMember> shuffled = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            TableMember other = order.get(i);
            shuffled.add(new TableMember(members.get(i).id(), other.key(), other.weight(), other.effectiveWeight()));
        }
        return shuffled;
    }

    /** Returns the state with another number for the last generation of a pool. */
    static ClusterState withLastNumber(ClusterState state, int pool, long number) {
        return withHistory(state, (id, generations) -> {
            if (id != pool || generations.isEmpty()) {
                return generations;
            }
            List<PoolGeneration> changed = new ArrayList<>(generations);
            changed.add(changed.removeLast().withNumber(number));
            return changed;
        });
    }

    /** Returns the command with another number for its generation. */
    static Command.CommitGeneration numbered(Command.CommitGeneration command, long number) {
        return new Command.CommitGeneration(
                command.poolId(),
                number,
                command.revision(),
                command.effectiveWeights(),
                command.expected(),
                command.reason(),
                command.cause(),
                command.basis(),
                command.evidence(),
                command.monitorTried(),
                command.handoverFrom(),
                command.remembered(),
                0,
                command.retention(),
                ReportedWeights.NONE,
                LoadWeights.NONE);
    }
}
