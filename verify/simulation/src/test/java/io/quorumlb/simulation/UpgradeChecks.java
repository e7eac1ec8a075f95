package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration.Basis;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.Digest;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records the upgrade tables that each node built, and checks each pool upgrade against them. */
final class UpgradeChecks {
    private final SortedMap<NodeId, TreeSet<String>> built = new TreeMap<>();

    void stepped(SimNode node) {
        node.state().datapath().built().values().stream()
                .flatMap(table -> table.upgradeTable().stream())
                .forEach(coming -> built.computeIfAbsent(node.id, _ -> new TreeSet<>())
                        .add(coming.digest().hex()));
    }

    void proposed(SimNode leader, Command.CommitGeneration command) {
        if (command.basis() != Basis.UPGRADE) {
            return;
        }
        ClusterState state = leader.state().cluster();
        Digest wanted = command.expected();
        List<NodeId> missing = leader.state().settings().forwarders().stream()
                .filter(state::inService)
                .filter(node -> !built.getOrDefault(node, new TreeSet<>()).contains(wanted.hex()))
                .toList();
        if (!missing.isEmpty()) {
            throw new InvariantViolation(
                    Invariant.UPGRADE_NEEDS_ALL_NODES,
                    "%s activates table %s of pool %d, which %s have not built"
                            .formatted(leader.id, wanted, command.poolId(), missing));
        }
    }
}
