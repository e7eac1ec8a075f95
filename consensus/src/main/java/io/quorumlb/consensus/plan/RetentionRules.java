package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.machine.state.FailOpenPools;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Chooses a generation's exceptions to the rule of {@link ConnectionRetention}, from the members' health. */
public final class RetentionRules {
    private static final String FAILS_CHECK = "it fails its check";
    private static final String HELD_DOWN = "held down by an operator";

    private final ClusterState state;
    private final Pool pool;
    private final PoolView view;
    private final SortedSet<Integer> kept = new TreeSet<>();
    private final SortedSet<Integer> released = new TreeSet<>();
    private final SortedSet<Integer> failed = new TreeSet<>();
    private final SortedMap<Integer, String> reasons = new TreeMap<>();

    private RetentionRules(ClusterState state, Pool pool, PoolView view) {
        this.state = state;
        this.pool = pool;
        this.view = view;
    }

    /**
     * The decision for one generation.
     *
     * @param retention the exceptions that it adds
     * @param reasons one readable explanation per released member
     */
    record Decision(Retention retention, List<String> reasons) {}

    /** Decides for the pool's next generation, which has the given members. */
    static Decision decide(ClusterState state, Pool pool, PoolView view, List<TableMember> next) {
        var rules = new RetentionRules(state, pool, view);
        // The state machine releases all members of a single-primary pool but the primary.
        if (!pool.singlePrimary()) {
            state.generation(pool.id()).ifPresent(current -> rules.decide(current, next));
        }
        return new Decision(
                Retention.of(rules.kept, rules.released, rules.failed), new ArrayList<>(rules.reasons.values()));
    }

    /**
     * Returns the exceptions for a generation that repeats the members of the current one. It records their new
     * settings, in which a member that was enabled again would count as failed.
     */
    public static Retention unchanged(ClusterState state, PoolGeneration current) {
        List<Integer> enabled = state.model().presentMembersOf(current.poolId()).stream()
                .filter(member -> current.isDraining(member.id())
                        && !ConnectionRetention.isDrained(member, current.reportedWeights()))
                .map(Member::id)
                .filter(id -> !current.retention().kept().contains(id))
                .toList();
        return Retention.of(enabled, List.of());
    }

    private void decide(PoolGeneration current, List<TableMember> next) {
        SortedSet<Integer> serving = new TreeSet<>();
        next.stream().filter(member -> member.effectiveWeight() > 0).forEach(member -> serving.add(member.id()));
        for (Member member : state.model().presentMembersOf(pool.id())) {
            if (serving.contains(member.id())) {
                continue;
            }
            if (current.keepsConnections(member.id())) {
                decide(current, member);
            } else if (drainsAfterFailOpen(current, member)) {
                kept.add(member.id());
                failed.add(member.id());
            }
        }
        for (int id : view.deleted()) {
            if (!serving.contains(id) && !current.retention().released().contains(id)) {
                String name = current.member(id)
                        .map(member -> member.key().toString())
                        .orElse("with ID " + id);
                boolean stopped = failsCheck(id);
                Optional<String> reason = isHeldDown(id) ? Optional.of(HELD_DOWN) : releaseReason(id, stopped);
                if (reason.isPresent()) {
                    release(id, "deleted member " + name, reason.get());
                } else if (stopped) {
                    releaseFlows(current, id, "deleted member " + name, FAILS_CHECK);
                }
            }
        }
    }

    private void decide(PoolGeneration current, Member member) {
        boolean leaves = current.serves(member.id());
        boolean heldDown = isHeldDown(member.id());
        boolean drains = !heldDown && (ConnectionRetention.drainsOnFailure(state, pool) || isBlocked(member.id()));
        boolean drained = ConnectionRetention.isDrained(member, view.reportedWeights());
        boolean wasKept = current.retention().kept().contains(member.id());
        // A drained member that is enabled again stays outside the table until a majority sees it up.
        // So does a member whose failure is unconfirmed.
        boolean unconfirmed = view.unconfirmed().contains(member.id());
        boolean waits = !drained && !heldDown && (leaves ? unconfirmed : drains || !failsCheck(member.id()));
        if (drained || drains || waits) {
            Optional<String> reason = releaseReason(member.id(), failsCheck(member.id()));
            if (reason.isPresent()) {
                release(member.id(), member.name(), reason.get());
                return;
            }
            if ((leaves && drains) || (waits && !wasKept)) {
                // Includes a drained member, which an operator may enable again while it fails its check.
                kept.add(member.id());
            }
            if (leaves && !drained && !waits) {
                failed.add(member.id());
            } else if (failsCheck(member.id())) {
                releaseFlows(current, member.id(), member.name(), FAILS_CHECK);
            } else {
                state.timers()
                        .of(state.model(), member)
                        .claim()
                        .filter(MemberClaim::movesClients)
                        .ifPresent(claim -> releaseFlows(
                                current, member.id(), member.name(), "run " + claim.run() + " is about to stop it"));
            }
        } else if (wasKept) {
            release(member.id(), member.name(), heldDown ? HELD_DOWN : "the pool resets failed members");
        }
    }

    /** A listener that fails open gives connections to members that had none to keep, and these must outlast it. */
    private boolean drainsAfterFailOpen(PoolGeneration current, Member member) {
        return FailOpenPools.failsOpen(state, pool.id())
                && ConnectionRetention.drainsOnFailure(state, pool)
                && current.member(member.id()).isPresent()
                && !current.settings().isDrained(member.id())
                && !isHeldDown(member.id())
                && !view.unreachable().contains(member.id());
    }

    /**
     * Returns the reason to release a member that would otherwise keep its connections.
     *
     * @param stopped true if the member's service fails its check
     */
    private Optional<String> releaseReason(int member, boolean stopped) {
        if (view.unreachable().contains(member)) {
            return Optional.of("its host is unreachable");
        }
        // A TCP server that shuts down gracefully fails its check while it finishes its connections.
        return stopped && state.receives(pool.id(), Protocol.UDP) && !state.receives(pool.id(), Protocol.TCP)
                ? Optional.of("its UDP service is down")
                : Optional.empty();
    }

    /** A ban often spares the established connections. */
    private boolean isBlocked(int member) {
        return view.blocked().contains(member) && view.verdict(member) instanceof Verdict.Up;
    }

    private boolean isHeldDown(int member) {
        return state.heldHealth(member).equals(Optional.of(Health.DOWN));
    }

    private boolean failsCheck(int member) {
        return view.verdict(member) instanceof Verdict.Down
                && !view.disputed().contains(member)
                && !view.unconfirmed().contains(member)
                && !pool.monitorUntried();
    }

    /** Releases the UDP flows and the client affinity of a member that keeps its TCP connections. */
    private void releaseFlows(PoolGeneration current, int member, String name, String reason) {
        if (!current.retention().failed().contains(member) && ConnectionRetention.pinsClients(state, pool)) {
            failed.add(member);
            reasons.put(
                    member,
                    "%s of %s released: %s"
                            .formatted(
                                    state.receives(pool.id(), Protocol.UDP) ? "UDP flows" : "clients", name, reason));
        }
    }

    private void release(int member, String name, String reason) {
        released.add(member);
        reasons.put(member, "connections of %s released: %s".formatted(name, reason));
    }
}
