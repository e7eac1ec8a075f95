package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The weights that the hosts report, one observer that misreads them, and {@link Invariant#WEIGHT_BY_MAJORITY}. */
final class ReportingHosts {
    static final int UNREPORTED = Integer.MAX_VALUE;
    private static final int USUAL = 2;
    private static final List<Integer> WEIGHTS = List.of(0, 0, 0, 1, 2, 3, 5, UNREPORTED);

    /** The leader keeps the weights of a change while it prepares the switches. */
    private static final Duration PREPARATION = Duration.ofSeconds(2);

    private record Line(NodeId observer, int member) {}

    private final World world;
    private final SeededRandom dice;
    private final int[] weights = new int[WorldSettings.HOSTS_MAX + 1];
    private final Map<Line, NavigableMap<Long, List<Integer>>> seen = new HashMap<>();
    private Optional<NodeId> faulty = Optional.empty();

    ReportingHosts(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
        Arrays.fill(weights, USUAL);
    }

    /** Makes a host report a weight until the returned action runs. */
    Runnable report(int host, int weight) {
        weights[host] = weight;
        return () -> weights[host] = USUAL;
    }

    /** Makes one observer read random weights until the returned action runs. */
    Runnable misread(NodeId observer) {
        faulty = Optional.of(observer);
        return () -> faulty = Optional.empty();
    }

    /** Returns the weight that a probe reads. */
    OptionalInt read(NodeId observer, int host, HealthMonitor monitor) {
        int weight = faulty.equals(Optional.of(observer)) ? dice.pick(WEIGHTS) : weights[host];
        return monitor.readsWeight() && weight != UNREPORTED ? OptionalInt.of(weight) : OptionalInt.empty();
    }

    void onResult(SimNode node, int member, ProbeResult result) {
        if (result.success() && world.settings.monitor().readsWeight()) {
            seen.computeIfAbsent(new Line(node.id, member), _ -> new TreeMap<>())
                    .computeIfAbsent(world.now(), _ -> new ArrayList<>())
                    .add(result.reportedWeight().orElse(UNREPORTED));
        }
    }

    /** Checks that a majority has read at least as large a change of every serving member's weight. */
    void proposed(SimNode leader, Command.CommitGeneration command, Duration oldest) {
        ClusterState state = leader.state().cluster();
        long since = world.now() - oldest.plus(PREPARATION).toNanos();
        for (Member member : state.model().presentMembersOf(command.poolId())) {
            int id = member.id();
            int before = state.reportedWeights(command.poolId()).of(id).orElse(UNREPORTED);
            int after = command.reportedWeights().of(id).orElse(UNREPORTED);
            if (before == after
                    || state.heldHealth(id).isPresent()
                    || state.generation(command.poolId())
                            .filter(current -> current.serves(id))
                            .isEmpty()) {
                continue;
            }
            world.coverage.count(Measure.REPORTED_WEIGHTS);
            List<NodeId> witnesses = world.voters().stream()
                    .map(node -> node.id)
                    .filter(node -> readSince(
                                    new Line(node, id),
                                    since - world.recentStall(leader.id, node).toNanos())
                            .anyMatch(read -> after > before ? read >= after : read <= after))
                    .toList();
            if (witnesses.size() < world.majority()) {
                throw new InvariantViolation(
                        Invariant.WEIGHT_BY_MAJORITY,
                        "%s proposes the reported weight %d -> %d for %s, but only %s read that"
                                .formatted(leader.id, before, after, member.name(), witnesses));
            }
        }
    }

    private Stream<Integer> readSince(Line line, long since) {
        NavigableMap<Long, List<Integer>> reads = seen.getOrDefault(line, new TreeMap<>());
        return reads.tailMap(Objects.requireNonNullElse(reads.floorKey(since), since)).values().stream()
                .flatMap(List::stream);
    }

    /** Returns the effective weight of a healthy member in a converged cluster. */
    int expected(ClusterState state, Member member) {
        int weight = weights[SimTopology.host(member.key().ipv4().orElseThrow())];
        boolean reads = state.model()
                .pools()
                .find(member.poolId())
                .orElseThrow()
                .monitor()
                .readsWeight();
        if (!reads || weight == UNREPORTED || member.ceiling() == 0) {
            return member.ceiling();
        }
        float highest = Math.max(weight, state.reportedWeights(member.poolId()).highest());
        return Math.max(1, Math.round(member.ceiling() * weight / highest));
    }
}
