package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides which members outside a pool's table keep their established connections, and when they lose them. */
public final class RetentionRules {
    /** The first feature level whose generations have a {@link Retention}. */
    public static final int LEVEL = 2;

    private final ClusterState state;
    private final Pool pool;
    private final PoolView view;
    private final SortedSet<Integer> kept = new TreeSet<>();
    private final SortedMap<Integer, String> released = new TreeMap<>();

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
        if (state.featureLevel() >= LEVEL) {
            state.generation(pool.id()).ifPresent(current -> rules.decide(current, next));
        }
        return new Decision(
                Retention.of(rules.kept, rules.released.keySet()), new ArrayList<>(rules.released.values()));
    }

    /**
     * Returns true if the pool's members keep their connections when they fail their check. No reset ends a UDP flow, so
     * a busy one would stay on a stopped server forever; a pool that receives UDP therefore never keeps them.
     */
    public static boolean drainsOnFailure(ClusterState state, Pool pool) {
        return pool.onFailure() == OnFailure.DRAIN && receivesOnly(state, pool, Protocol.TCP);
    }

    /** Returns true if a member is out of traffic because of its health, and the switches keep its connections. */
    public static boolean keepsAfterFailure(ClusterState state, Member member) {
        boolean tracksAll = state.model().forwardingOf(member.poolId()) == Forwarding.SOURCE_NAT;
        return !isDrained(member)
                && state.generation(member.poolId())
                        .filter(current -> current.retention().kept().contains(member.id()))
                        .filter(current -> tracksAll || current.handoverFrom() > 0)
                        .isPresent();
    }

    private static boolean receivesOnly(ClusterState state, Pool pool, Protocol protocol) {
        return state.model().listenersReaching(pool.id()).stream()
                .allMatch(listener -> listener.traffic().transport().equals(Optional.of(protocol)));
    }

    /** Returns true if an operator has taken the member out of traffic, other than by a hold. */
    static boolean isDrained(Member member) {
        return !member.acceptsTraffic() || member.ceiling() == 0;
    }

    private void decide(PoolGeneration current, List<TableMember> next) {
        SortedSet<Integer> serving = new TreeSet<>();
        next.stream().filter(member -> member.effectiveWeight() > 0).forEach(member -> serving.add(member.id()));
        for (Member member : state.model().presentMembersOf(pool.id())) {
            if (!serving.contains(member.id()) && current.keepsConnections(member.id())) {
                decide(current, member);
            }
        }
        for (int id : view.deleted()) {
            if (!serving.contains(id) && !current.retention().released().contains(id)) {
                String name = current.member(id)
                        .map(member -> member.key().toString())
                        .orElse("with ID " + id);
                // A deleted member is probed at its own address, where a server for VIPs need not listen.
                releaseReason(id, !pool.probesVips())
                        .ifPresent(reason -> release(id, "deleted member " + name, reason));
            }
        }
    }

    private void decide(PoolGeneration current, Member member) {
        boolean leaves = current.serves(member.id());
        boolean heldDown = state.heldHealth(member.id()).equals(Optional.of(Health.DOWN));
        boolean drains = !heldDown && drainsOnFailure(state, pool);
        if (isDrained(member) || drains) {
            Optional<String> reason = releaseReason(member.id(), true);
            if (reason.isPresent()) {
                release(member.id(), member.name(), reason.get());
            } else if (leaves && drains) {
                // Includes a drained member, which an operator may enable again while it fails its check.
                kept.add(member.id());
            }
        } else if (current.retention().kept().contains(member.id())) {
            release(
                    member.id(),
                    member.name(),
                    heldDown ? "held down by an operator" : "the pool resets failed members");
        }
    }

    /**
     * Returns the reason to release a member that would otherwise keep its connections.
     *
     * @param checked true if the member's probes test its service
     */
    private Optional<String> releaseReason(int member, boolean checked) {
        if (view.unreachable().contains(member)) {
            return Optional.of("its host is unreachable");
        }
        // A TCP server that shuts down gracefully fails its check while it finishes its connections.
        boolean stopped = checked
                && view.verdict(member) instanceof Verdict.Down
                && !view.disputed().contains(member)
                && !pool.monitorUntried()
                && !state.model().listenersReaching(pool.id()).isEmpty()
                && receivesOnly(state, pool, Protocol.UDP);
        return stopped ? Optional.of("its UDP service is down") : Optional.empty();
    }

    private void release(int member, String name, String reason) {
        released.put(member, "connections of %s released: %s".formatted(name, reason));
    }
}
