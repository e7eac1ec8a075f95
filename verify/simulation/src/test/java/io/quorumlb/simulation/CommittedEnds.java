package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.PoolStart;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.simulation.Condition.OfCluster;
import io.quorumlb.simulation.Condition.OfHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/** Finds the commits that may end a connection, or a client's affinity. A member's failure counts only if it was real. */
final class CommittedEnds {
    /** The time for which a failed probe can contribute to a verdict. */
    private static final Duration EVIDENCE = Duration.ofSeconds(7);

    /** The usual time from a commit to the flows. */
    private static final Duration INSTALL_DELAY = Duration.ofMillis(200);

    private final World world;
    private final ClientConnection connection;
    private final boolean endsWithHealth;
    private final int host;
    private final long since;
    private final long createdAt;
    private long examinedAt;
    private boolean movedInRefill;

    /** The revision that deleted the connection's member while it served, by pool ID. */
    private final Map<Integer, Long> deletions = new HashMap<>();

    private Optional<Excuse> found = Optional.empty();

    /**
     * Starts with the state at a time.
     *
     * @param endsWithHealth true for a UDP flow or a client's affinity, which any failed check ends
     */
    CommittedEnds(World world, ClientConnection connection, long since, boolean endsWithHealth) {
        this.world = world;
        this.connection = connection;
        this.endsWithHealth = endsWithHealth;
        this.since = since;
        createdAt = world.now();
        host = connection.host();
        examinedAt = since;
    }

    Optional<Excuse> find() {
        NavigableMap<Long, ClusterState> commits = world.timeline.commitsSince(examinedAt);
        ClusterState before = commits.firstEntry().getValue();
        for (var commit : commits.entrySet()) {
            if (found.isEmpty() && (commit.getKey() > examinedAt || examinedAt == since)) {
                found = examine(before, commit.getValue(), Math.max(since, commit.getKey()));
            }
            before = commit.getValue();
        }
        examinedAt = Math.max(since + 1, commits.lastKey());
        return found.or(() -> Optional.of(Excuse.CUT_BY_OPERATOR)
                .filter(_ -> connection.hasSourceNat() && world.timeline.since(OfCluster.RESET, since)));
    }

    /** Returns true if the UDP flow's slot has moved without a handover, while its pool was empty or just afterwards. */
    boolean hasMovedSlotInRefill() {
        return find().isEmpty() && movedInRefill;
    }

    private Optional<Excuse> examine(ClusterState before, ClusterState after, long at) {
        if (connection.listener(after).isEmpty()
                || (connection.hasSourceNat() && !connection.hasSourceAddressIn(after))) {
            return Optional.of(Excuse.CUT_BY_OPERATOR);
        }
        if (movesToAnotherMode(connection.pool(before), connection.pool(after))) {
            return Optional.of(Excuse.MODE_CHANGED);
        }
        return SimTopology.pools(world.settings).stream()
                .flatMap(name -> after.model().pool(name).stream())
                .flatMap(pool -> examine(before, after, at, pool).stream())
                .findFirst();
    }

    private boolean movesToAnotherMode(Pool from, Pool to) {
        if (from.id() == to.id()) {
            return false;
        }
        if (connection.hasSourceNat() || to.forwarding() == Forwarding.SOURCE_NAT) {
            return connection.hasSourceNat() != (to.forwarding() == Forwarding.SOURCE_NAT);
        }
        return from.forwarding() != to.forwarding() && !from.forwarding().handsOverTo(to.forwarding());
    }

    private Optional<Excuse> examine(ClusterState before, ClusterState after, long at, Pool pool) {
        if (before.model().forwardingOf(pool.id()) != pool.forwarding()) {
            return Optional.of(Excuse.MODE_CHANGED);
        }
        Optional<Member> old = member(before, pool);
        Optional<Member> member = member(after, pool);
        boolean serves = eligible(after, pool).contains(world.topology.key(host));
        if (!serves && pool.singlePrimary()) {
            return Optional.of(Excuse.PRIMARY_CHANGED);
        }
        if (old.isPresent()
                && !old.map(Member::id).equals(member.map(Member::id))
                && !(old.get().acceptsTraffic()
                        && old.get().ceiling() > 0
                        && eligible(before, pool).contains(old.get().key()))) {
            return Optional.of(Excuse.CUT_BY_OPERATOR);
        }
        // A server that is added again is another member.
        if (old.isPresent() && !old.map(Member::id).equals(member.map(Member::id))) {
            deletions.put(pool.id(), after.revision());
        }
        if (!serves && precedesDeletion(after, pool)) {
            return Optional.of(Excuse.CUT_BY_OPERATOR);
        }
        if ((!serves && hasFailed(pool, member, at))
                || (!deletions.isEmpty() && hasFailed(pool, Optional.empty(), at))) {
            return Optional.of(Excuse.MEMBER_FAILED);
        }
        if (!serves
                && endsWithHealth
                && eligible(before, pool).contains(world.topology.key(host))
                && world.timeline.between(OfHost.BANS_ALL.of(host), at - PathExcuses.REROUTE_MAX.toNanos(), at)) {
            return Optional.of(Excuse.BANNED);
        }
        movedInRefill |= at >= createdAt - INSTALL_DELAY.toNanos()
                && !before.history().equals(after.history())
                && !connection.ownsSlot(after)
                && spreadsFlows(after, pool, at);
        return Optional.empty();
    }

    /** A generation that was planned before a deletion takes effect before it, even if Raft commits it second. */
    private boolean precedesDeletion(ClusterState state, Pool pool) {
        return state.generation(pool.id())
                .filter(generation -> generation.revision() < deletions.getOrDefault(pool.id(), 0L))
                .isPresent();
    }

    /** A generation reflects the time of its proposal: before the latest writes, and before a loss of the quorum. */
    private boolean hasFailed(Pool pool, Optional<Member> member, long at) {
        long proposedAt = world.timeline.proposalTime(at);
        return world.timeline.commitsSince(at - INSTALL_DELAY.toNanos()).headMap(at, true).values().stream()
                .anyMatch(state ->
                        hasFailed(state, state.model().pools().find(pool.id()).orElse(pool), member, proposedAt, at));
    }

    private boolean hasFailed(ClusterState state, Pool pool, Optional<Member> member, long proposedAt, long at) {
        if (member.flatMap(it -> state.heldHealth(it.id())).equals(Optional.of(Health.DOWN))) {
            return true;
        }
        boolean failedCheckSuffices = endsWithHealth || (pool.onFailure() == OnFailure.RESET && member.isPresent());
        long from = proposedAt
                - EVIDENCE.plus(ConvergenceBound.flapping(pool.guards().flapping()))
                        .toNanos();
        // The probes of a VIP pass the switch, which may still have the previous MAC address.
        boolean misdirected = failedCheckSuffices
                && pool.probesVips()
                && world.timeline.between(OfHost.MAC_CHANGED.of(host), from, at);
        // The silence must have begun as much earlier as the pool's host timeout exceeds the short one.
        long extra = failedCheckSuffices
                ? 0
                : pool.effectiveHostTimeout()
                        .minus(SimTopology.SHORT_HOST_TIMEOUT)
                        .toNanos();
        return misdirected
                || world.voters().stream()
                                .filter(node -> world.timeline.between(
                                        new Condition.ProbeFails(node.id, host, !failedCheckSuffices),
                                        from - extra,
                                        at - extra))
                                .count()
                        >= world.majority();
    }

    /**
     * The UDP flows that nothing remembers follow their slots while a pool is empty, and while its members return. A pool
     * whose members are all drained has no slot to follow.
     */
    private boolean spreadsFlows(ClusterState state, Pool pool, long at) {
        return !connection.isTcp()
                && !connection.hasSourceNat()
                && state.model().presentMembersOf(pool.id()).stream().anyMatch(state::acceptsTraffic)
                && connection.listener(state).orElseThrow().affinity() != Affinity.REMEMBERED
                && world
                        .timeline
                        .commitsSince(at
                                - PoolStart.length(pool)
                                        .plus(FaultRecorder.INSTALLATION)
                                        .toNanos())
                        .headMap(at, true)
                        .values()
                        .stream()
                        .anyMatch(earlier -> eligible(earlier, pool).isEmpty());
    }

    private Optional<Member> member(ClusterState state, Pool pool) {
        return state.model().presentMembersOf(pool.id()).stream()
                .filter(member -> member.key().equals(world.topology.key(host)))
                .findFirst();
    }

    private static List<MemberKey> eligible(ClusterState state, Pool pool) {
        return state.generation(pool.id()).stream()
                .flatMap(generation -> generation.eligible().stream())
                .map(TableMember::key)
                .toList();
    }
}
