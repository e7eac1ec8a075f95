package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.Verdicts;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the members that get the clients of a VIP at which they have not passed their check yet. */
final class UntriedVips {
    private static final int NAMED = 3;

    private final NodeState state;
    private final MonotonicTime now;
    private final Observations observations;

    /**
     * The state of a listener's VIP.
     *
     * @param failsEverywhere true if every eligible member fails at it
     */
    record Finding(String reason, boolean failsEverywhere) {}

    UntriedVips(NodeState state, MonotonicTime now) {
        this.state = state;
        this.now = now;
        this.observations = new Observations(state, now);
    }

    /** Returns empty if all eligible members of the pool that serves the listener have passed at its VIP. */
    Optional<Finding> of(Listener listener) {
        ClusterState cluster = state.cluster();
        return cluster.model()
                .pools()
                .find(cluster.servingPool(listener))
                .filter(Pool::probesVips)
                .flatMap(pool -> cluster.generation(pool.id())
                        .flatMap(generation -> of(pool, generation.eligible(), listener.vip())));
    }

    private Optional<Finding> of(Pool pool, List<TableMember> eligible, IpAddress vip) {
        List<TableMember> failing =
                eligible.stream().filter(member -> fails(pool, member, vip)).toList();
        if (!failing.isEmpty()) {
            return Optional.of(new Finding(
                    "%s: the check has never passed at VIP %s; the server must have that address and listen on it"
                            .formatted(names(failing), vip),
                    failing.size() == eligible.size()));
        }
        return eligible.stream().anyMatch(member -> awaitsProbe(pool, member, vip))
                ? Optional.of(new Finding("waiting for the first health checks at VIP " + vip, false))
                : Optional.empty();
    }

    /** One observation suffices, because a witness does not probe VIPs. A success of this node overrules it. */
    private boolean fails(Pool pool, TableMember member, IpAddress vip) {
        return state.probes()
                        .find(member.id())
                        .filter(probe -> probe.vips().passed().contains(vip))
                        .isEmpty()
                && Verdicts.fresh(observations.of(member.id()), state.settings().voters(), pool.monitor()).stream()
                        .anyMatch(seen -> seen.failedVips().contains(vip));
    }

    private boolean awaitsProbe(Pool pool, TableMember member, IpAddress vip) {
        return state.probes()
                .find(member.id())
                .filter(probe -> probe.up() && !probe.slow() && probe.fresh(now, Verdicts.freshFor(pool.monitor())))
                .map(probe -> probe.vips().passed())
                .filter(passed -> !passed.isEmpty() && !passed.contains(vip))
                .isPresent();
    }

    private String names(List<TableMember> members) {
        return members.stream()
                        .limit(NAMED)
                        .map(member -> state.cluster()
                                .model()
                                .members()
                                .find(member.id())
                                .map(Member::name)
                                .orElseGet(member.key()::toString))
                        .collect(Collectors.joining(", "))
                + (members.size() > NAMED ? ", ..." : "");
    }
}
