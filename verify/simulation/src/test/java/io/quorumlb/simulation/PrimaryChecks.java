package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Frontends;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.PrimaryChoice;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Primacy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks {@link Invariant#NEVER_TWO_PRIMARIES} at the switches and the lease gates. */
final class PrimaryChecks {
    private static final Duration SAMPLE = Duration.ofMillis(20);

    private final World world;

    private final Map<MacAddress, Integer> membersByTag = new HashMap<>();
    private OptionalInt lastPrimary = OptionalInt.empty();

    PrimaryChecks(World world) {
        this.world = world;
    }

    /** Returns the host of the committed primary; empty during a fence, and until the guarantee begins. */
    static OptionalInt admittedHost(ClusterState state) {
        return state.model().pool(SimTopology.POOL).flatMap(pool -> state.generation(pool.id())).stream()
                .filter(generation -> generation
                        .primacy()
                        .filter(primacy -> !primacy.unleased())
                        .isPresent())
                .flatMap(generation -> generation.primary().stream())
                .flatMap(id -> state.model().members().find(id).stream())
                .mapToInt(member -> SimTopology.host(member.key().ipv4().orElseThrow()))
                .findFirst();
    }

    /** The gates alone must exclude a second primary, because a switch may apply cached or restored flows. */
    private void requireLeasesOfOneMember() {
        List<Integer> members = world.forwarders().stream()
                .flatMap(node -> node.ovs.leasedTags().stream())
                .flatMap(tag -> Stream.ofNullable(membersByTag.get(tag)))
                .distinct()
                .toList();
        if (members.size() > 1) {
            throw new InvariantViolation(Invariant.NEVER_TWO_PRIMARIES, "the gates have leases for members " + members);
        }
    }

    private void recordTags() {
        Model model = latest().model();
        latest().generation(pool().id()).stream()
                .flatMap(generation -> generation.eligible().stream())
                .forEach(member -> model.listenersReaching(pool().id()).stream()
                        .flatMap(listener -> Frontends.of(model, listener).stream())
                        .forEach(frontend -> membersByTag.put(
                                frontend.tag(member.id(), member.key().address()), member.id())));
    }

    /** The guarantee begins once every node has installed the conversion. */
    void watch() {
        world.scheduler.after(SAMPLE, () -> {
            if (primacy().filter(primacy -> !primacy.unleased()).isPresent()) {
                requireAtMostOnePrimary(world);
                recordTags();
                requireLeasesOfOneMember();
            }
            OptionalInt primary = admittedHost(latest());
            if (primary.isPresent()) {
                if (lastPrimary.isPresent() && !primary.equals(lastPrimary)) {
                    world.coverage.count(Measure.PRIMARY_CHANGES);
                }
                lastPrimary = primary;
            }
            watch();
        });
    }

    static void requireAtMostOnePrimary(World world) {
        SortedMap<NodeId, IpAddress> receivers = receivers(world);
        if (receivers.values().stream().distinct().count() > 1) {
            throw new InvariantViolation(Invariant.NEVER_TWO_PRIMARIES, "the switches forward to " + receivers);
        }
    }

    /** Every switch counts, whether or not it attracts clients. */
    private static SortedMap<NodeId, IpAddress> receivers(World world) {
        SortedMap<NodeId, IpAddress> receivers = new TreeMap<>();
        world.forwarders().stream()
                .filter(node -> node.ovs.forwards()
                        && !world.timeline.within(Condition.OfNode.ALTERED.of(node), FaultRecorder.CATCH_UP))
                .forEach(node ->
                        node.ovs.corpus.fate(0).member().ifPresent(member -> receivers.put(node.id, member.address())));
        return receivers;
    }

    /** Describes the state unless every switch forwards to a primary, or the pool has no candidate. */
    static Optional<String> gap(World world) {
        var checks = new PrimaryChecks(world);
        return checks.isServed()
                ? Optional.empty()
                : Optional.of("the switches forward to %s with %s".formatted(receivers(world), checks.primacy()));
    }

    private boolean isServed() {
        boolean hasCandidate = latest().model().presentMembersOf(pool().id()).stream()
                .anyMatch(member -> PrimaryChoice.isCandidate(latest(), member));
        return primacy().filter(primacy -> !primacy.unleased()).isPresent()
                && receivers(world).size() == (hasCandidate ? world.forwarders().size() : 0);
    }

    private Optional<Primacy> primacy() {
        return latest().generation(pool().id()).flatMap(PoolGeneration::primacy);
    }

    private Pool pool() {
        return latest().model().pool(SimTopology.POOL).orElseThrow();
    }

    private ClusterState latest() {
        return world.latest();
    }
}
