package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;

/** Checks each proposed generation against the real probe results. */
final class VerdictChecks {
    private static final Duration FRESH_MIN = Duration.ofMillis(1500);

    private final World world;
    private final ProbeOracle book;

    VerdictChecks(World world, ProbeOracle book) {
        this.world = world;
        this.book = book;
    }

    void proposed(SimNode leader, Command.CommitGeneration command) {
        ClusterState state = leader.state().cluster();
        requireHeldDownOut(leader, state, command);
        boolean panicked = state.generation(command.poolId())
                .filter(before -> before.cause() == GenerationCause.PANIC)
                .isPresent();
        boolean panics = command.cause() == GenerationCause.PANIC
                && (panicked
                        || state.model()
                                        .pools()
                                        .find(command.poolId())
                                        .orElseThrow()
                                        .guards()
                                        .panic()
                                > 0);
        for (Member member : state.model().membersOf(command.poolId())) {
            boolean held = state.heldHealth(member.id()).isPresent();
            if (held
                    || !member.acceptsTraffic()
                    || member.ceiling() == 0
                    || command.reportedWeights().drains(member.id())) {
                continue;
            }
            boolean before = state.generation(command.poolId())
                    .flatMap(generation -> generation.member(member.id()))
                    .map(TableMember::effectiveWeight)
                    .filter(weight -> weight > 0)
                    .isPresent();
            boolean after = command.effectiveWeights().getOrDefault(member.id(), 0) > 0;
            if (after ? panics : panicked) {
                // Panic admits members whatever their health, and its end removes those that are not known to be up.
                continue;
            }
            if (!after
                    && state.model().isSinglePrimary(command.poolId())
                    && state.generation(command.poolId())
                            .flatMap(PoolGeneration::primacy)
                            .isEmpty()) {
                // A conversion takes healthy members out.
                continue;
            }
            if (before && !after && bansEveryNode(member)) {
                continue;
            }
            boolean changes = before != after || (!after && endsRetention(state, command, member.id()));
            if (changes && world.settings.monitor().sendsProbes()) {
                require(leader, member, after ? Health.UP : Health.DOWN);
            } else if (before && !after) {
                world.coverage.count(Measure.VERDICTS);
                world.arp.requireAbsent(leader, member);
            }
        }
    }

    /** Returns true if the generation takes the connections of an enabled member that is outside the table. */
    private static boolean endsRetention(ClusterState state, Command.CommitGeneration command, int member) {
        if (command.cause() == GenerationCause.LOAD || state.model().isSinglePrimary(command.poolId())) {
            return false;
        }
        return state.generation(command.poolId())
                .filter(current -> current.isDraining(member))
                .filter(current -> command.retention().released().contains(member)
                        || !(current.retention().kept().contains(member)
                                || command.retention().kept().contains(member)))
                .isPresent();
    }

    /** Over the members as they were before, a guard may keep for a moment what an operator holds down. */
    private static void requireHeldDownOut(SimNode leader, ClusterState state, Command.CommitGeneration command) {
        if (command.basis() == Command.CommitGeneration.Basis.CONFIGURED) {
            command.effectiveWeights().forEach((member, weight) -> {
                if (weight > 0 && state.heldHealth(member).equals(Optional.of(Health.DOWN))) {
                    throw new InvariantViolation(
                            Invariant.ONLY_ELIGIBLE_MEMBERS,
                            "%s proposes weight %d for member %d, which is held down"
                                    .formatted(leader.id, weight, member));
                }
            });
        }
    }

    /** Checks a generation that the state machine has accepted after writes that its plan did not see. */
    static void requireNoWriteUndone(ClusterState before, ClusterState after, Command.CommitGeneration command) {
        if (command.revision() == before.revision()) {
            return;
        }
        Optional<PoolGeneration> last = before.generation(command.poolId());
        for (TableMember admitted :
                after.generation(command.poolId()).orElseThrow().eligible()) {
            boolean wanted = before.model()
                    .members()
                    .find(admitted.id())
                    .filter(member -> before.acceptsTraffic(member) && member.ceiling() > 0)
                    .isPresent();
            if (!wanted && last.filter(it -> it.serves(admitted.id())).isEmpty()) {
                throw new InvariantViolation(
                        Invariant.GENERATIONS_UNDO_NO_WRITE,
                        "generation %d, planned from revision %d, admits member %d, which is out at revision %d"
                                .formatted(command.number(), command.revision(), admitted.id(), before.revision()));
            }
        }
    }

    private boolean bansEveryNode(Member member) {
        int host = SimTopology.host(member.key().ipv4().orElseThrow());
        return world.timeline.within(Condition.OfHost.BANS_ALL.of(host), PathExcuses.REROUTE_MAX);
    }

    private void require(SimNode leader, Member member, Health health) {
        world.coverage.count(Measure.VERDICTS);
        Duration oldest = oldest();
        SortedSet<NodeId> voters = book.voters(member.id(), health, world.voters(), oldest);
        if (voters.size() < world.majority()) {
            throw new InvariantViolation(
                    voters.size() == 1 ? Invariant.BLIND_OBSERVER_CHANGES_NOTHING : Invariant.VERDICT_BY_MAJORITY,
                    "%s proposes %s %s, but of %d voters only %s observed that within %d ms"
                            .formatted(
                                    leader.id,
                                    member.name(),
                                    health,
                                    world.settings.voters(),
                                    voters,
                                    oldest.toMillis()));
        }
    }

    /**
     * Returns how old an observation may really be and still count: the limit of freshness, and what no node can know of:
     * the time on the links.
     */
    Duration oldest() {
        HealthMonitor monitor = world.settings.monitor();
        Duration limit = monitor.interval().multipliedBy(3);
        limit = limit.compareTo(FRESH_MIN) < 0 ? FRESH_MIN : limit;
        Duration perHop = SimNetwork.DELAY_MAX.plus(world.settings.tick().multipliedBy(2));
        return limit.plus(limit.dividedBy(50)).plus(perHop.multipliedBy(world.settings.voters() - 1L));
    }
}
