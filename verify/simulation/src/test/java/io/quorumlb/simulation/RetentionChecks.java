package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the connections that each proposed generation releases against the hosts' real responses. */
final class RetentionChecks {
    private final World world;
    private final Duration oldest;

    /** By node and member, the node's time of the last probe without any response from the host. */
    private final SortedMap<NodeId, SortedMap<Integer, Long>> silentAt = new TreeMap<>();

    /** Takes the greatest real age of an observation that still counts. */
    RetentionChecks(World world, Duration oldest) {
        this.world = world;
        this.oldest = oldest;
    }

    void onSilence(SimNode node, int member) {
        silentAt.computeIfAbsent(node.id, _ -> new TreeMap<>())
                .put(member, node.now().nanos());
    }

    void proposed(SimNode leader, Command.CommitGeneration command) {
        ClusterState state = leader.state().cluster();
        List<Optional<Protocol>> transports = state.listenersReaching(command.poolId()).stream()
                .map(listener -> listener.traffic().transport())
                .distinct()
                .toList();
        // No reset ends a UDP flow, so a pool without TCP releases every member that fails its check.
        boolean udpOnly = transports.equals(List.of(Optional.of(Protocol.UDP)));
        if (udpOnly || state.model().isSinglePrimary(command.poolId())) {
            return;
        }
        boolean drains =
                state.model().pools().find(command.poolId()).orElseThrow().onFailure() == OnFailure.DRAIN;
        SortedSet<Integer> losing = new TreeSet<>(command.retention().released());
        state.generation(command.poolId()).map(PoolGeneration::eligible).orElse(List.of()).stream()
                .map(TableMember::id)
                .filter(id -> command.effectiveWeights().getOrDefault(id, 0) == 0 && isEnabled(state, id))
                .filter(id -> !command.retention().kept().contains(id)
                        && !command.reportedWeights().drains(id))
                .forEach(losing::add);
        for (int id : losing) {
            boolean heldDown = state.heldHealth(id).equals(Optional.of(Health.DOWN));
            if (!isEnabled(state, id) || command.reportedWeights().drains(id) || (drains && !heldDown)) {
                requireSilence(leader, id, command);
            }
        }
    }

    private static boolean isEnabled(ClusterState state, int id) {
        return state.model()
                .members()
                .find(id)
                .filter(Member::acceptsTraffic)
                .filter(member -> member.ceiling() > 0)
                .isPresent();
    }

    private void requireSilence(SimNode leader, int member, Command.CommitGeneration command) {
        if (!world.settings.monitor().sendsProbes()) {
            leader.state()
                    .cluster()
                    .model()
                    .members()
                    .find(member)
                    .ifPresent(known -> world.arp.requireAbsent(leader, known));
            return;
        }
        List<NodeId> witnesses = world.voters().stream()
                .filter(node -> silentAt.getOrDefault(node.id, new TreeMap<>()).getOrDefault(member, Long.MIN_VALUE)
                        >= node.now().nanos() - oldest.toNanos())
                .map(node -> node.id)
                .toList();
        if (witnesses.size() < world.majority()) {
            throw new InvariantViolation(
                    Invariant.RELEASED_ONLY_WHEN_UNREACHABLE,
                    "%s releases the connections of member %d (%s), but its host was silent only for %s"
                            .formatted(leader.id, member, command.reason(), witnesses));
        }
    }
}
