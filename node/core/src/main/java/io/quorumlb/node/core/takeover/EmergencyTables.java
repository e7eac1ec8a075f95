package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.Emergency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Lets a node that serves without a quorum use the members that it sees up, if a pool's committed table serves no client.
 * That happens if the servers lose their power before the nodes do. The committed table stays installed and verified; the
 * pool's listeners fail open to these members.
 *
 * <p>In a routed segment, one member that is down suffices, because the racks of the lost nodes take their members along.
 */
public final class EmergencyTables {
    private static final Duration PERIOD = Duration.ofMillis(500);

    /** A new leader commits the members within this time. Until then its table would end their connections. */
    private static final Duration KEEP_WITH_LEADER_MAX = Duration.ofSeconds(30);

    private EmergencyTables() {}

    public static void tick(StepContext step) {
        Emergency before = step.takeover().emergency();
        boolean alone = servesAlone(step);
        if ((!alone && before.members().isEmpty()) || !step.now.reached(before.nextCheck())) {
            return;
        }
        SortedMap<Integer, SortedSet<Integer>> members = new TreeMap<>();
        if (alone || !step.now.reached(before.aloneAt().plus(KEEP_WITH_LEADER_MAX))) {
            for (Pool pool : step.log().cluster().model().pools().values()) {
                boolean inUse = before.members().containsKey(pool.id());
                if (alone || inUse) {
                    choose(step, pool, inUse).ifPresent(chosen -> members.put(pool.id(), chosen));
                }
            }
        }
        boolean changed = !members.equals(before.members());
        step.setTakeover(step.takeover()
                .withEmergency(new Emergency(
                        changed ? members : before.members(),
                        alone ? step.now : before.aloneAt(),
                        step.now.plus(PERIOD))));
        if (!members.keySet().equals(before.members().keySet())) {
            step.logEvent(
                    members.isEmpty() ? Severity.INFO : Severity.WARNING,
                    "emergency-tables",
                    "pools that are served with the members that this node sees up count=%d",
                    members.size());
        }
        step.markDirtyIf(changed);
    }

    /** Returns true if the node has no leader, may change its switch, and has reason to take its peers for dead. */
    private static boolean servesAlone(StepContext step) {
        return step.log().frozen(step.now)
                && (step.installsAlone()
                        || (step.log().caughtUp()
                                && (step.takeover().standalone().forced()
                                        || !step.takeover().held().isEmpty()
                                        || step.announcement().segment().demoted())));
    }

    /**
     * Returns the members that a pool's listeners use; empty if the committed table applies.
     *
     * @param inUse true if they use such members already, which then keep their connections until they are all eligible
     */
    private static Optional<SortedSet<Integer>> choose(StepContext step, Pool pool, boolean inUse) {
        ClusterState cluster = step.log().cluster();
        PoolGeneration generation = cluster.generation(pool.id()).orElse(null);
        if (generation == null || cluster.model().isSinglePrimary(pool.id())) {
            return Optional.empty(); // Only a quorum can choose a primary.
        }
        boolean empty = cluster.empty(pool.id());
        boolean sheds = sheds(step, generation, inUse);
        if (!inUse
                && !empty
                && !sheds
                && !generation.eligible().stream().allMatch(member -> isDown(step, member.id()))) {
            return Optional.empty();
        }
        List<Member> enabled = cluster.model().presentMembersOf(pool.id()).stream()
                .filter(member -> cluster.wantsTraffic(member)
                        && member.ceiling() > 0
                        && generation.member(member.id()).isPresent())
                .toList();
        SortedSet<Integer> up = enabled.stream()
                .map(Member::id)
                .filter(id -> step.probes()
                        .find(id)
                        .filter(probe -> probe.up() && !probe.drains())
                        .isPresent())
                .collect(Collectors.toCollection(TreeSet::new));
        if (!inUse && up.size() < Math.min(pool.minEligible(), enabled.size())) {
            return Optional.empty(); // All clients would hit the first member that returns.
        }
        return up.isEmpty() || (!empty && !sheds && up.stream().allMatch(generation::serves))
                ? Optional.empty()
                : Optional.of(up);
    }

    /**
     * Returns true if a node in a routed segment must spare an eligible member. Only its clients tell a lone survivor from a
     * node behind a failed spine, whose table would differ from its peers' when the spine returns.
     */
    private static boolean sheds(StepContext step, PoolGeneration generation, boolean inUse) {
        return step.announcement().segment().demoted()
                && (inUse || step.counters().hasTrafficAfter(step.log().leadershipSince()))
                && generation.eligible().stream()
                        .flatMap(member -> step.probes().find(member.id()).stream())
                        // A node without contact to the other racks gives a silent member no health.
                        .anyMatch(probe -> !probe.up()
                                && (probe.health().isPresent()
                                        || probe.unanswered().isPresent()));
    }

    private static boolean isDown(StepContext step, int member) {
        return step.probes()
                .find(member)
                .filter(probe -> !probe.up())
                .flatMap(MemberProbe::health)
                .isPresent();
    }
}
