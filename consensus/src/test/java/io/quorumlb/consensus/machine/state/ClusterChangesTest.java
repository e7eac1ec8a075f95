package io.quorumlb.consensus.machine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.machine.state.ClusterChange.Kind;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PrefixList;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.SeededTest;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaying all changes in order reproduces the cluster state. */
@Tag("slow")
class ClusterChangesTest {
    private static final int COMMANDS = 400;

    /** What a follower knows. */
    private static final class Follower {
        private final SortedMap<Integer, Segment> segments = new TreeMap<>();
        private final SortedMap<Integer, Pool> pools = new TreeMap<>();
        private final SortedMap<Integer, Member> members = new TreeMap<>();
        private final SortedMap<Integer, Listener> listeners = new TreeMap<>();
        private final SortedMap<Integer, LoadBalancer> loadBalancers = new TreeMap<>();
        private final SortedMap<Integer, ObjectMeta> prefixLists = new TreeMap<>();
        private final SortedMap<String, Long> generations = new TreeMap<>();
        private final SortedSet<String> empty = new TreeSet<>();
        private final SortedMap<NodeId, String> out = new TreeMap<>();
        private final SortedMap<NodeId, Maintenance> maintenance = new TreeMap<>();
        private final SortedMap<String, MemberTimers> timers = new TreeMap<>();
        private final SortedMap<NodeId, ClusterNode> nodes = new TreeMap<>();
        private final SortedMap<IpAddress, VipOwner> vipOwners = new TreeMap<>();
        private int featureLevel;
        private boolean takeoverDisabled;
        FailoverTime failoverTime = FailoverTime.DEFAULT;

        void take(ClusterChange change) {
            switch (change) {
                case ClusterChange.SegmentChanged(Kind kind, Segment segment) ->
                    put(segments, kind, segment.id(), segment);
                case ClusterChange.PoolChanged(Kind kind, Pool pool) -> {
                    put(pools, kind, pool.id(), pool);
                    if (kind == Kind.DELETED) {
                        generations.remove(pool.name());
                        empty.remove(pool.name());
                    }
                }
                case ClusterChange.MemberChanged(Kind kind, Member member, String pool, String segment) -> {
                    assertTrue(!pool.isEmpty() && !segment.isEmpty(), change::toString);
                    put(members, kind, member.id(), member);
                    if (kind == Kind.DELETED) {
                        timers.remove(pool + "/" + member.name());
                    }
                }
                case ClusterChange.ListenerChanged(Kind kind, Listener listener, String pool) -> {
                    assertTrue(!pool.isEmpty(), change::toString);
                    put(listeners, kind, listener.id(), listener);
                }
                case ClusterChange.LoadBalancerChanged(Kind kind, LoadBalancer owner) ->
                    put(loadBalancers, kind, owner.id(), owner);
                case ClusterChange.PrefixListChanged(Kind kind, var list) ->
                    put(prefixLists, kind, list.id(), list.meta());
                case ClusterChange.GenerationChanged(var generation, String pool) -> {
                    if (pools.containsKey(generation.poolId())) {
                        assertEquals(generations.getOrDefault(pool, 0L) + 1, generation.number());
                        generations.put(pool, generation.number());
                    }
                }
                case ClusterChange.EmptinessChanged(String pool, boolean begins) ->
                    assertTrue(begins ? empty.add(pool) : empty.remove(pool));
                case ClusterChange.ServiceChanged(NodeId node, Service service, String reason) -> {
                    switch (service) {
                        case OUT -> out.put(node, reason);
                        case IN -> out.remove(node);
                    }
                }
                case ClusterChange.MaintenanceChanged(NodeId node, var word) -> {
                    maintenance.remove(node);
                    word.ifPresent(now -> maintenance.put(node, now));
                }
                case ClusterChange.TimersChanged(String pool, String member, MemberTimers now) ->
                    timers.put(pool + "/" + member, now);
                case ClusterChange.FeatureLevelChanged(int level) -> featureLevel = level;
                case ClusterChange.ProvisionalTakeoverChanged(boolean enabled) -> takeoverDisabled = !enabled;
                case ClusterChange.FailoverTimeChanged(var time) -> failoverTime = time;
                case ClusterChange.NodeChanged(Kind kind, ClusterNode node) -> {
                    ClusterNode before = kind == Kind.DELETED ? nodes.remove(node.id()) : nodes.put(node.id(), node);
                    assertEquals(kind != Kind.CREATED, before != null, () -> kind + " " + node);
                }
                case ClusterChange.VipChanged(var vip, var owner) ->
                    owner.ifPresentOrElse(now -> vipOwners.put(vip, now), () -> vipOwners.remove(vip));
                case ClusterChange.GatewayChanged _, ClusterChange.SlotFunctionChanged _ -> {
                    // Compared with nothing here.
                }
            }
        }

        private static <T> void put(SortedMap<Integer, T> objects, Kind kind, int id, T object) {
            T before = switch (kind) {
                case CREATED, CHANGED -> objects.put(id, object);
                case DELETED -> objects.remove(id);
            };
            assertEquals(kind != Kind.CREATED, before != null, () -> kind + " " + object);
        }

        void knows(ClusterState state) {
            assertEquals(state.provisionalTakeoverDisabled(), takeoverDisabled);
            assertEquals(state.failoverTime(), failoverTime);
            assertEquals(state.model().segments(), segments);
            assertEquals(configuredPools(state), pools);
            SortedMap<Integer, Member> present = new TreeMap<>(state.model().members());
            present.values().removeIf(Member::retired);
            present.values().removeIf(member -> state.model().isPortPool(member.poolId()));
            assertEquals(present, members);
            assertEquals(state.model().listeners(), listeners);
            assertEquals(state.model().loadBalancers(), loadBalancers);
            assertEquals(
                    state.model().prefixLists().values().stream()
                            .map(PrefixList::meta)
                            .toList(),
                    List.copyOf(prefixLists.values()));
            configuredPools(state)
                    .forEach((id, pool) -> assertEquals(
                            state.generationNumber(id), generations.getOrDefault(pool.name(), 0L), pool::name));
            configuredPools(state).forEach((id, pool) -> assertEquals(state.empty(id), empty.contains(pool.name())));
            assertEquals(state.nodes().members(), nodes);
            assertEquals(state.outOfService().keySet(), out.keySet());
            assertEquals(state.nodes().maintenance(), maintenance);
            SortedMap<String, MemberTimers> timed = new TreeMap<>();
            present.values().forEach(member -> {
                Pool pool = Objects.requireNonNull(state.model().pools().get(member.poolId()));
                timed.put(pool.name() + "/" + member.name(), state.timers().of(state.model(), member));
            });
            timed.values().removeIf(MemberTimers::isEmpty);
            timers.values().removeIf(MemberTimers::isEmpty);
            assertEquals(timed, timers);
            assertEquals(state.featureLevel(), featureLevel);
            assertEquals(state.vipOwners(), vipOwners);
        }
    }

    @SeededTest(30)
    void replayedChangesReproduceTheState(long seed) {
        RandomCommands source = new RandomCommands(seed);
        ClusterState state = source.initialState();
        var follower = new Follower();
        follower.featureLevel = state.featureLevel();
        for (int i = 0; i < COMMANDS; i++) {
            ClusterState next = StateMachine.apply(state, source.next(state)).state();
            ClusterChanges.between(state, next).forEach(follower::take);
            follower.knows(next);
            state = next;
        }
    }

    @SeededTest(30)
    void changesAcrossManyEntriesReproduceTheModel(long seed) {
        ClusterState state = RandomCommands.state(seed, COMMANDS);
        var follower = new Follower();
        List<ClusterChange> all = ClusterChanges.between(ClusterState.empty(), state);
        all.stream()
                .filter(change -> !(change instanceof ClusterChange.GenerationChanged))
                .forEach(follower::take);
        assertEquals(configuredPools(state), follower.pools);
        assertEquals(state.model().listeners(), follower.listeners);
    }

    /** All that is said of one pool. */
    private static List<Object> ofPool(ClusterState state, int id) {
        return List.of(
                state.connectionTag(),
                state.handovers().pools().find(id),
                state.handovers().listenerOrders().find(id),
                state.model().pools().find(id),
                state.model().membersOf(id),
                state.model().membersOf(id).stream()
                        .map(member -> state.timers().of(member.id()))
                        .toList(),
                state.model().listenersOf(id),
                state.history().getOrDefault(id, List.of()),
                state.empty(id));
    }

    @SeededTest(30)
    void unchangedPoolsAreNotListed(long seed) {
        RandomCommands source = new RandomCommands(seed);
        ClusterState state = source.initialState();
        for (int i = 0; i < COMMANDS; i++) {
            ClusterState before = state;
            ClusterState next = StateMachine.apply(state, source.next(state)).state();
            SortedSet<Integer> all = new TreeSet<>(before.model().pools().keySet());
            all.addAll(next.model().pools().keySet());
            SortedSet<Integer> changed = new TreeSet<>(all);
            changed.removeIf(id -> ofPool(before, id).equals(ofPool(next, id)));
            SortedSet<Integer> named = next.poolsChangedSince(before);
            assertTrue(named.containsAll(changed), () -> named + " does not name all of " + changed);
            // What is to become of members is one map: when it differs, all pools with such members are named.
            assertTrue(!next.timers().equals(before.timers()) || named.equals(changed), () -> named + " " + changed);
            state = next;
        }
    }

    @Test
    void equalStatesHaveNoChanges() {
        ClusterState state = RandomCommands.state(7, COMMANDS);
        assertEquals(new TreeSet<>(), state.poolsChangedSince(state));
        assertEquals(List.of(), ClusterChanges.between(state, state));
    }

    /** Port pools have no events but those of their generations. */
    private static SortedMap<Integer, Pool> configuredPools(ClusterState state) {
        SortedMap<Integer, Pool> pools = new TreeMap<>(state.model().pools());
        pools.values().removeIf(Pool::portPool);
        return pools;
    }
}
