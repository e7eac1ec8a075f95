package io.quorumlb.node.core.install;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.install.state.CounterState;
import io.quorumlb.node.core.install.state.RatedCount;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.install.state.TrafficView.OfDrop;
import io.quorumlb.node.core.install.state.TrafficView.OfLeaving;
import io.quorumlb.node.core.install.state.TrafficView.OfListener;
import io.quorumlb.node.core.install.state.TrafficView.OfMember;
import io.quorumlb.node.core.install.state.TrafficView.OfVip;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.counter.CopyEvent;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;

/**
 * Accumulates the switch's flow counters. Each audit delivers them.
 */
public final class TrafficCounters {

    private TrafficCounters() {}

    public static void onSwitchRead(StepContext step, SwitchSnapshot snapshot) {
        ClusterState cluster = step.log().cluster();
        // No counter may be dropped before the node has caught up with the configuration.
        boolean known = step.log().caughtUp();
        SortedMap<Integer, Member> departing = departing(cluster);
        step.setCounters(step.counters()
                .read(
                        step.counters()
                                .counters()
                                .read(snapshot, counted -> !known || exists(cluster, departing, counted)),
                        step.now));
    }

    private static boolean exists(ClusterState cluster, SortedMap<Integer, Member> departing, FlowCounterKey counted) {
        Model model = cluster.model();
        IntPredicate present = id -> member(model, departing, id).isPresent();
        return switch (counted) {
            case FlowCounterKey.Filtered(int listener) -> model.listeners().containsKey(listener);
            case FlowCounterKey.Received(int listener) -> model.listeners().containsKey(listener);
            case FlowCounterKey.Forwarded(int listener, int member) ->
                model.listeners().containsKey(listener) && present.test(member);
            case FlowCounterKey.Opened(int listener, int member) ->
                model.listeners().containsKey(listener) && (member == 0 || present.test(member));
            case FlowCounterKey.Replied(var reply) -> listener(cluster, reply).isPresent();
            case FlowCounterKey.Returned(int member, var reply) ->
                present.test(member) && listener(cluster, reply).isPresent();
            case FlowCounterKey.Accepted(int member, var reply) ->
                present.test(member) && listener(cluster, reply).isPresent();
            case FlowCounterKey.Echoed _, FlowCounterKey.Copies _ -> true;
            case FlowCounterKey.Older _ -> false;
            case FlowCounterKey.Heard(int member) -> mayLeave(cluster, member(model, departing, member));
            case FlowCounterKey.Ended(int member) -> mayLeave(cluster, member(model, departing, member));
            case FlowCounterKey.Dropped drop ->
                (drop.poolId() == 0 || model.pools().containsKey(drop.poolId()))
                        && (drop.memberId() == 0 || present.test(drop.memberId()));
        };
    }

    /**
     * A member that serves again briefly still has the connections that were counted before. With source NAT they are
     * counted again in the next drain.
     */
    private static boolean mayLeave(ClusterState cluster, Optional<Member> counted) {
        return counted.filter(member -> cluster.model().forwardingOf(member.poolId()) != Forwarding.SOURCE_NAT)
                .filter(member -> cluster.isInHandover(member.poolId()))
                .isPresent();
    }

    /** Returns a configured or a departing member. */
    private static Optional<Member> member(Model model, SortedMap<Integer, Member> departing, int memberId) {
        return model.members()
                .find(memberId)
                .filter(member -> !member.retired())
                .or(() -> Optional.ofNullable(departing.get(memberId)));
    }

    /** Returns the deleted members that still have traffic, by ID. Counters name them by address. */
    private static SortedMap<Integer, Member> departing(ClusterState cluster) {
        SortedMap<Integer, Member> members = new TreeMap<>();
        for (int pool : cluster.model().pools().keySet()) {
            DepartingMembers.inTables(cluster, pool)
                    .forEach((id, member) -> members.put(id, DepartingMembers.unnamed(cluster, pool, member)));
        }
        return members;
    }

    /** Returns the listener that matches the reply flow; of nested port ranges, the narrowest. */
    static Optional<Listener> listener(ClusterState cluster, FlowCounterKey.Reply reply) {
        return cluster.listenersReaching(reply.poolId()).stream()
                .filter(listener -> listener.vip().equals(reply.vip()) && matchesReply(listener.traffic(), reply))
                .min(Comparator.comparingInt(
                        listener -> listener.traffic().ports().last()
                                - listener.traffic().ports().first()));
    }

    private static boolean matchesReply(Traffic traffic, FlowCounterKey.Reply reply) {
        return switch (traffic) {
            case Traffic.Ports(Protocol protocol, var ports, var _) ->
                protocol.number() == reply.protocol() && ports.first() <= reply.port() && reply.port() <= ports.last();
            case Traffic.AllPorts(Protocol protocol) -> protocol.number() == reply.protocol() && reply.port() == 0;
            case Traffic.Everything() -> reply.protocol() == 0;
        };
    }

    /** The listener and member to which replies belong. */
    private record Pair(int listenerId, int memberId) implements Comparable<Pair> {
        private static final Comparator<Pair> ORDER =
                Comparator.comparingInt(Pair::listenerId).thenComparingInt(Pair::memberId);

        @Override
        public int compareTo(Pair other) {
            return ORDER.compare(this, other);
        }
    }

    /** Returns the counters mapped to the configured objects; empty before the first flow dump. */
    public static Optional<TrafficView> view(NodeState state, MonotonicTime now) {
        return state.counters().readAt().map(at -> view(state.cluster(), state.counters(), now, at));
    }

    private static TrafficView view(
            ClusterState cluster, CounterState counters, MonotonicTime now, MonotonicTime readAt) {
        Model model = cluster.model();
        SortedMap<Integer, RatedCount> answered = new TreeMap<>();
        SortedMap<Pair, RatedCount> returned = new TreeMap<>();
        SortedMap<FlowCounterKey.Reply, Optional<Listener>> listeners = new TreeMap<>();
        SortedMap<Integer, Member> departing = departing(cluster);
        SortedMap<Integer, List<Member>> departingByPool = new TreeMap<>();
        departing
                .values()
                .forEach(member -> departingByPool
                        .computeIfAbsent(member.poolId(), _ -> new ArrayList<>())
                        .add(member));
        List<OfDrop> drops = new ArrayList<>();
        List<OfLeaving> leaving = new ArrayList<>();
        for (FlowCounterKey counted : counters.counters().totals().keySet()) {
            switch (counted) {
                case FlowCounterKey.Replied(var reply) ->
                    listeners
                            .computeIfAbsent(reply, missing -> listener(cluster, missing))
                            .ifPresent(listener ->
                                    answered.merge(listener.id(), counters.rated(counted), RatedCount::plus));
                case FlowCounterKey.Returned(int member, var reply) ->
                    listeners
                            .computeIfAbsent(reply, missing -> listener(cluster, missing))
                            .ifPresent(listener -> returned.merge(
                                    new Pair(listener.id(), member), counters.rated(counted), RatedCount::plus));
                case FlowCounterKey.Dropped drop ->
                    drops.add(new OfDrop(
                            drop, pool(model, drop.poolId()), member(model, drop.memberId()), counters.rated(drop)));
                case FlowCounterKey.Heard(int member) ->
                    member(model, departing, member)
                            .filter(found -> isLeaving(cluster, found))
                            .ifPresent(found -> leaving.add(new OfLeaving(found, openConnections(counters, member))));
                case FlowCounterKey.Received _,
                        FlowCounterKey.Filtered _,
                        FlowCounterKey.Forwarded _,
                        FlowCounterKey.Opened _,
                        FlowCounterKey.Accepted _,
                        FlowCounterKey.Echoed _,
                        FlowCounterKey.Copies _,
                        FlowCounterKey.Older _,
                        FlowCounterKey.Ended _ -> {
                    // Looked up by key below.
                }
            }
        }
        List<OfListener> ofListeners = new ArrayList<>();
        List<OfMember> ofMembers = new ArrayList<>();
        SortedMap<IpAddress, OfVip> ofVips = new TreeMap<>();
        for (Listener listener : model.listeners().values()) {
            var both = new OfVip(
                    counters.rated(new FlowCounterKey.Received(listener.id())),
                    answered.getOrDefault(listener.id(), RatedCount.ZERO));
            ofListeners.add(new OfListener(
                    listener,
                    both.received(),
                    counters.rated(new FlowCounterKey.Filtered(listener.id())),
                    both.returned(),
                    opened(counters, listener, 0, TrafficRates.countsConnections(cluster, listener))));
            ofVips.merge(listener.vip(), both, OfVip::plus);
            for (int pool : cluster.poolsReachedBy(listener)) {
                List<Member> members = new ArrayList<>(model.presentMembersOf(pool));
                members.addAll(departingByPool.getOrDefault(pool, List.of()));
                for (Member member : members) {
                    ofMembers.add(new OfMember(
                            listener,
                            member,
                            counters.rated(new FlowCounterKey.Forwarded(listener.id(), member.id())),
                            returned.getOrDefault(new Pair(listener.id(), member.id()), RatedCount.ZERO),
                            opened(
                                    counters,
                                    listener,
                                    member.id(),
                                    model.forwardingOf(pool) == Forwarding.SOURCE_NAT)));
                }
            }
        }
        return new TrafficView(
                now.since(readAt),
                ofListeners,
                ofVips,
                ofMembers,
                drops,
                counters.rated(new FlowCounterKey.Echoed()),
                leaving,
                copies(counters));
    }

    private static OptionalLong opened(CounterState counters, Listener listener, int memberId, boolean counted) {
        return counted
                ? OptionalLong.of(counters.rated(new FlowCounterKey.Opened(listener.id(), memberId))
                        .total()
                        .packets())
                : OptionalLong.empty();
    }

    private static TrafficView.Copies copies(CounterState counters) {
        ToLongFunction<CopyEvent> total = event ->
                counters.rated(new FlowCounterKey.Copies(event)).total().packets();
        return new TrafficView.Copies(
                total.applyAsLong(CopyEvent.MADE),
                total.applyAsLong(CopyEvent.DROPPED),
                total.applyAsLong(CopyEvent.RECEIVED));
    }

    private static boolean isLeaving(ClusterState cluster, Member member) {
        return cluster.generation(member.poolId())
                .flatMap(generation -> generation.member(member.id()))
                .map(known -> known.effectiveWeight() == 0)
                .orElse(member.retired());
    }

    private static long openConnections(CounterState counters, int member) {
        long active = counters.rated(new FlowCounterKey.Heard(member)).total().packets();
        return Math.max(
                0,
                active
                        - counters.rated(new FlowCounterKey.Ended(member))
                                .total()
                                .packets());
    }

    private static String pool(Model model, int poolId) {
        return model.pools().find(poolId).map(Pool::name).orElse("");
    }

    private static String member(Model model, int memberId) {
        return model.members().find(memberId).map(Member::name).orElse("");
    }
}
