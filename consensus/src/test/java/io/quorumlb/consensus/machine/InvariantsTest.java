package io.quorumlb.consensus.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.ReplyKey;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Traffic;
import io.quorumlb.testing.SeededTest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Checks the invariants after every command of random sequences. */
@Tag("slow")
class InvariantsTest {
    private static final int COMMANDS = 500;

    @SeededTest(50)
    void holdAfterEveryCommand(long seed) {
        RandomCommands source = new RandomCommands(seed);
        ClusterState state = source.initialState();
        int done = 0;
        for (int i = 0; i < COMMANDS; i++) {
            Command command = source.next(state);
            ApplyResult applied = StateMachine.apply(state, command);
            assertEquals(applied, StateMachine.apply(state, command), "a function of its arguments");
            switch (applied.outcome()) {
                case Outcome.Rejected _ -> assertSame(state, applied.state());
                case Outcome.Done(int _, long revision) -> {
                    done++;
                    if (!applied.state().equals(state)) {
                        assertEquals(revision, applied.state().revision());
                    }
                    assertTrue(revision - state.revision() <= 1);
                }
            }
            for (int pool : applied.state().history().keySet()) {
                long grown = applied.state().generationNumber(pool) - state.generationNumber(pool);
                assertTrue(
                        grown == 0 || (grown == 1 && commitsGeneration(requested(command))),
                        () -> "pool %d grew by %d through %s".formatted(pool, grown, command));
            }
            assertTrue(applied.state().featureLevel() >= state.featureLevel());
            state = applied.state();
            check(state);
        }
        assertTrue(done > COMMANDS / 10, "most commands missed: the source is too wild");
        assertEquals(state, SnapshotCodec.fromWire(SnapshotCodec.toWire(state)));
    }

    private static boolean commitsGeneration(Command command) {
        return command instanceof Command.CommitGeneration
                || command instanceof Command.ConfirmLeases
                || command instanceof Command.PromoteMember;
    }

    private static Command requested(Command command) {
        return command instanceof Command.Requested(var _, Command requested) ? requested : command;
    }

    private static void check(ClusterState state) {
        Model model = state.model();
        Set<Object> keys = new HashSet<>();
        Set<Object> places = new HashSet<>();
        model.members().forEach((id, member) -> {
            assertEquals(id, member.id());
            assertTrue(id <= state.lastIds().member());
            assertNotNull(model.pools().get(member.poolId()));
            var segment = model.segments().get(member.segmentId());
            assertNotNull(segment);
            if (!member.retired()) {
                Forwarding mode = model.forwardingOf(member.poolId());
                IpAddress address = member.key().address();
                assertTrue(
                        segment.contains(address)
                                || ((mode == Forwarding.SOURCE_NAT || mode == Forwarding.TUNNEL)
                                        && segment.router(address.family()).isPresent()),
                        "an unreachable member");
                assertTrue(mode != Forwarding.NAT || keys.add(member.key()), "an address and port in two NAT pools");
                assertFalse(model.hasVip(address), "a member at a VIP");
            }
            assertTrue(places.add(List.of(member.poolId(), member.key())), "a place in a base twice");
        });
        model.listeners().forEach((id, listener) -> {
            assertEquals(id, listener.id());
            assertNotNull(model.pools().get(listener.poolId()));
            checkMode(state, listener);
            listener.fallback()
                    .ifPresent(name -> assertTrue(model.pool(name)
                            .filter(pool -> pool.id() != listener.poolId())
                            .isPresent()));
        });
        model.pools()
                .keySet()
                .forEach(pool -> assertTrue(
                        Stream.concat(
                                                model.presentMembersOf(pool).stream()
                                                        .map(member ->
                                                                member.key().address()),
                                                model.listenersReaching(pool).stream()
                                                        .filter(_ -> model.forwardingOf(pool) != Forwarding.TUNNEL)
                                                        .map(Listener::vip))
                                        .map(IpAddress::family)
                                        .distinct()
                                        .count()
                                <= 1,
                        "two versions of IP in one pool"));
        checkTranslation(model);
        model.pools().values().forEach(pool -> pool.follow().ifPresent(follow -> checkCopies(state, pool, follow)));
        assertTrue(model.pools().keySet().containsAll(state.history().keySet()));
        state.history().values().forEach(InvariantsTest::checkHistory);
        assertTrue(state.history().keySet().containsAll(state.emptySince().keySet()));
        state.history().forEach((pool, generations) -> {
            if (generations.getLast().eligible().isEmpty()) {
                assertTrue(state.empty(pool), "a pool without members does not count as empty");
            }
        });
        assertTrue(state.outOfService().size() < 3, "all three nodes out of service");
        state.timers().members().forEach((id, timers) -> {
            assertFalse(timers.isEmpty());
            Member member = model.members().get(id);
            assertTrue(member != null && !member.retired(), "a timer of a member that is gone");
            assertTrue(
                    timers.drain().isEmpty() || member.admin() == AdminState.DRAINED,
                    "only a drained member's drain ends");
            timers.ramp().ifPresent(ramp -> {
                assertEquals(AdminState.ENABLED, member.admin());
                assertEquals(ramp.ceiling(member.weight()), member.ceiling(), "the ceiling is the ramp's");
            });
        });
    }

    private static void checkMode(ClusterState state, Listener listener) {
        Model model = state.model();
        Forwarding mode = model.forwardingOf(listener.poolId());
        Optional<Segment> segment = model.segments().values().stream()
                .filter(candidate -> candidate.contains(listener.vip()))
                .findFirst();
        assertEquals(segment, Optional.ofNullable(model.ownedVips().get(listener.vip())));
        assertTrue(segment.isEmpty() || state.featureLevel() >= 2, "an owned VIP below feature level 2");
        List<Member> members = new ArrayList<>(model.presentMembersOf(listener.poolId()));
        model.fallbackOf(listener)
                .filter(fallback -> fallback.forwarding() != Forwarding.TUNNEL)
                .ifPresent(fallback -> {
                    assertEquals(mode, fallback.forwarding());
                    members.addAll(model.presentMembersOf(fallback.id()));
                });
        Traffic traffic = listener.traffic();
        boolean possible = switch (mode) {
            case NAT -> segment.stream().noneMatch(own -> members.stream().anyMatch(it -> it.segmentId() == own.id()));
            case SOURCE_NAT -> traffic.transport().isPresent();
            case DIRECT, TUNNEL ->
                members.stream()
                        .allMatch(it -> traffic.repliesFrom(it.key().port()).equals(traffic.ports()));
        };
        assertTrue(possible, () -> "%s with %s and %s".formatted(mode, listener, members));
    }

    /** A pool that follows another one has its members, on one port. */
    private static void checkCopies(ClusterState state, Pool pool, FollowedPool follow) {
        Pool followed = state.model().pool(follow.name()).orElseThrow();
        assertEquals(Optional.empty(), followed.follow(), "a chain");
        assertEquals(
                requested(state.model(), followed, follow::key),
                requested(state.model(), pool, Member::key),
                () -> "%s follows %s".formatted(pool.name(), followed.name()));
        state.model().presentMembersOf(pool.id()).forEach(member -> {
            MemberTimers timers = state.timers().of(member.id());
            assertEquals(timers, MemberTimers.NONE.withHold(timers.hold()), "what is to become of a copy is said once");
        });
    }

    /** Returns all that is asked of the members of a pool, by name. */
    private static SortedMap<String, Member> requested(Model model, Pool pool, Function<Member, MemberKey> key) {
        SortedMap<String, Member> members = new TreeMap<>();
        model.presentMembersOf(pool.id())
                .forEach(member -> members.put(
                        member.name(),
                        new Member(
                                0,
                                0,
                                member.segmentId(),
                                member.name(),
                                key.apply(member),
                                member.weight(),
                                member.admin(),
                                member.ceiling(),
                                member.maxConnections(),
                                member.staticMac(),
                                member.priority(),
                                member.discovery(),
                                member.replacedAfter(),
                                member.meta().withRevision(0))));
        return members;
    }

    /** A packet to a VIP has one narrowest listener, a reply has one listener. */
    private static void checkTranslation(Model model) {
        assertEquals(Optional.empty(), ReplyKey.findConflict(model, _ -> true, ReplyKey.SHARING_MAX, () -> {}));
        List<Listener> listeners = List.copyOf(model.listeners().values());
        for (Listener one : listeners) {
            for (Listener other : listeners) {
                boolean apart = one.id() == other.id()
                        || !one.vip().equals(other.vip())
                        || one.traffic().canShareVipWith(other.traffic());
                assertTrue(apart, () -> one + " and " + other);
            }
        }
    }

    private static void checkHistory(List<PoolGeneration> generations) {
        assertTrue(generations.size() <= ClusterState.HISTORY_MAX);
        for (int i = 1; i < generations.size(); i++) {
            assertEquals(generations.get(i - 1).number() + 1, generations.get(i).number());
        }
    }
}
