package io.quorumlb.consensus.machine.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.testing.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BatchTest {
    private static final HealthMonitor MONITOR =
            TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);

    private ClusterState state = TestStates.latest();

    private static Command.Edit segment(String name, String prefix, String... nodes) {
        var gateways = new TreeMap<NodeId, IpAddress>();
        for (String node : nodes) {
            gateways.put(new NodeId(node), IpAddress.parse("10.20.0." + (250 + gateways.size())));
        }
        return new Command.CreateSegment(new Segment(0, name, IpPrefix.parse(prefix), gateways));
    }

    private static Command.Edit pool(String name) {
        return new Command.CreatePool(TestObjects.pool(0, name, HashAlgoVersion.V2, 256, MONITOR));
    }

    private static Command.Edit member(String pool, String name, String key, int weight) {
        return new Command.CreateMember(
                pool, "p2", new Member(0, 0, 0, name, MemberKey.parse(key), weight, AdminState.ENABLED));
    }

    private static Listener listener(String name, String vip) {
        return TestObjects.listener(0, name, IpAddress.parse(vip), Protocol.TCP, 80, 0);
    }

    private Outcome.Done done(Command.Edit... parts) {
        ApplyResult applied = StateMachine.apply(state, new Command.Batch(List.of(parts)));
        state = applied.state();
        return assertInstanceOf(Outcome.Done.class, applied.outcome());
    }

    private void refused(Cause cause, String field, String words, Command.Batch command) {
        ApplyResult applied = StateMachine.apply(state, command);
        assertSame(state, applied.state(), "a refused batch changes nothing");
        var refused = assertInstanceOf(Outcome.Rejected.class, applied.outcome());
        assertEquals(cause, refused.cause(), refused::message);
        assertEquals(field, refused.field());
        assertTrue(refused.message().contains(words), refused::message);
    }

    private void refused(Cause cause, String field, String words, Command.Edit... parts) {
        refused(cause, field, words, new Command.Batch(List.of(parts)));
    }

    private void configure() {
        var _ = done(
                segment("p2", "10.20.0.0/24"),
                pool("web"),
                member("web", "be1", "10.20.0.2:80", 1),
                member("web", "be2", "10.20.0.3:80", 1),
                new Command.CreateListener("web", listener("www", "192.0.2.1")));
    }

    /** Commits a generation in which all members of the pool take traffic. */
    private void generation(String pool) {
        Pool found = state.model().pool(pool).orElseThrow();
        var weights = new TreeMap<Integer, Integer>();
        state.model().membersOf(found.id()).forEach(member -> weights.put(member.id(), member.weight()));
        long number = state.generationNumber(found.id()) + 1;
        var commit = TestObjects.generation(
                found.id(),
                number,
                state.revision(),
                weights,
                SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, 1, 256, List.of()))
                        .digest(),
                "test");
        ApplyResult applied = StateMachine.apply(state, commit);
        assertInstanceOf(Outcome.Done.class, applied.outcome());
        state = applied.state();
    }

    @Test
    void batchIsOneRevision() {
        configure();
        assertEquals(1, state.revision());
        assertEquals(2, state.model().members().size());
        assertEquals(new Outcome.Done(0, 1), done(Command.setMemberWeight("web", "be1", 1)), "nothing to change");
        assertEquals(new Outcome.Done(0, 2), done(Command.setMemberWeight("web", "be1", 2)));
    }

    @Test
    void rejectedPartIsNamedAndChangesNothing() {
        configure();
        refused(
                Cause.INVALID,
                "members[web/be9].address",
                "members[web/be9]: address 10.30.0.9 is outside segment 'p2'",
                Command.setMemberWeight("web", "be1", 7),
                member("web", "be9", "10.30.0.9:80", 1));
        refused(Cause.NOT_FOUND, "members[web/be7].name", "does not exist", new Command.DeleteMember("web", "be7"));
        refused(Cause.ALREADY_EXISTS, "pools[web].name", "exists already", pool("web"));
        refused(
                Cause.IN_USE,
                "segments[p2].name",
                "is used by member 'be1'",
                Command.setMemberWeight("web", "be1", 7),
                new Command.DeleteSegment("p2"));
        refused(
                Cause.INVALID,
                "listeners[two].vip",
                "loopback",
                new Command.CreateListener("web", listener("two", "127.0.0.1")));
    }

    @Test
    void batchSizeIsLimited() {
        configure();
        Command.Edit part = Command.setMemberWeight("web", "be1", 7);
        int size = Command.Batch.PARTS_MAX + 1;
        refused(
                Cause.LIMIT,
                "parts",
                "batch has 20001 changes, at most 20000",
                new Command.Batch(Collections.nCopies(size, part)));
        state = StateMachine.apply(state, new Command.Batch(Collections.nCopies(size - 1, part)))
                .state();
        assertEquals(2, state.revision());
    }

    @Test
    void onlyTheFinalStateIsValidated() {
        var _ = done(
                segment("p2", "10.20.0.0/24"),
                pool("one"),
                pool("two"),
                member("one", "be1", "10.20.0.2:80", 1),
                member("one", "be2", "10.20.0.3:80", 255),
                member("two", "be3", "10.20.0.4:80", 1),
                new Command.CreateListener("one", listener("a", "192.0.2.1")),
                new Command.CreateListener("two", listener("b", "192.0.2.2")));
        int a = state.model().listener("a").orElseThrow().id();
        var _ = done(
                new Command.SetListener("one", listener("a", "192.0.2.2")),
                new Command.SetListener("two", listener("b", "192.0.2.1")));
        assertEquals(
                "192.0.2.2", state.model().listener("a").orElseThrow().vip().toString());
        assertEquals(a, state.model().listener("a").orElseThrow().id());
        // Alone the first of the two would leave be1 less than a slot.
        var _ = done(Command.setMemberWeight("one", "be2", 1000), Command.setMemberWeight("one", "be1", 1000));
        refused(Cause.INVALID, "members[one/be1].weight", "less than one", Command.setMemberWeight("one", "be1", 1));
    }

    @Test
    void membersAtOneAddressChangeTheirMacTogether() {
        configure();
        var one = Optional.of(MacAddress.parse("02:00:00:00:00:01"));
        var two = Optional.of(MacAddress.parse("02:00:00:00:00:02"));
        var _ = done(
                member("web", "be3", "10.20.0.2:81", 1),
                Command.setMemberMac("web", "be1", one),
                Command.setMemberMac("web", "be3", one));
        refused(
                Cause.INVALID,
                "members[web/be3].static_mac",
                "member 'be1', which has the same address",
                Command.setMemberMac("web", "be3", two));
        var _ = done(Command.setMemberMac("web", "be1", two), Command.setMemberMac("web", "be3", two));
    }

    @Test
    void poolIsDeletedWithAnyNumberOfMembers() {
        configure();
        var _ = done(member("web", "be3", "10.20.0.4:80", 1), member("web", "be4", "10.20.0.5:80", 1));
        generation("web");
        var _ = done(
                new Command.DeleteListener("www"),
                new Command.DeleteMember("web", "be1"),
                new Command.DeleteMember("web", "be2"),
                new Command.DeleteMember("web", "be3"),
                new Command.DeleteMember("web", "be4"),
                new Command.DeletePool("web"),
                new Command.DeleteSegment("p2"));
        assertTrue(state.model().members().isEmpty());
        assertTrue(state.history().isEmpty());
    }

    @Test
    void replacementMemberLeavesNoRetiredMember() {
        configure();
        generation("web");
        var _ = done(member("web", "be9", "10.20.0.2:80", 1), new Command.DeleteMember("web", "be1"));
        assertEquals(
                List.of("be2", "be9"),
                state.model().members().values().stream().map(Member::name).toList());
    }

    @Test
    void gatewayChangeEndsTheMovesOfRemovedGateways() {
        var _ = done(segment("p2", "10.20.0.0/24", "n1", "n2"));
        var moved = new TreeMap<GatewayId, NodeId>();
        moved.put(new GatewayId(1, new NodeId("n1")), new NodeId("n2"));
        state = StateMachine.apply(state, new Command.AssignGateways(new TreeMap<>(), moved, "test"))
                .state();
        assertEquals(1, state.movedGateways().size());
        var wanted = ((Command.CreateSegment) segment("p2", "10.20.0.0/24", "n1", "n3")).segment();
        var _ = done(new Command.SetSegmentGateways(wanted));
        assertEquals(
                List.of(new NodeId("n1"), new NodeId("n3")),
                List.copyOf(state.model().segment("p2").orElseThrow().preferredOwners()));
        assertTrue(state.movedGateways().isEmpty());
        var other = ((Command.CreateSegment) segment("p2", "10.20.0.0/23", "n1")).segment();
        refused(
                Cause.INVALID,
                "segments[p2].prefix",
                "cannot change from 10.20.0.0/24 to 10.20.0.0/23",
                new Command.SetSegmentGateways(other));
    }

    @Test
    void aPoolsMonitorChanges() {
        configure();
        var http = TestObjects.monitor(TestObjects.http("/"), Duration.ofSeconds(2), Duration.ofSeconds(1), 1, 1);
        ApplyResult applied = StateMachine.apply(state, Command.setPoolMonitor("web", http));
        assertEquals(http, applied.state().model().pool("web").orElseThrow().monitor());
        refused(Cause.NOT_FOUND, "pools[nil].name", "does not exist", Command.setPoolMonitor("nil", http));
    }

    /** Returns a configuration without a word on what changed its objects last. */
    private static Model unstamped(Model model) {
        Model plain = model;
        for (Pool pool : model.pools().values()) {
            plain = plain.with(pool.withUpgrade(pool.upgrade()
                    .map(requested ->
                            new PoolUpgrade(requested.algorithm(), requested.slots(), 0, requested.untilMillis()))));
        }
        return plain.stamped(Model.empty(), 0);
    }

    private static boolean follows(ClusterState state) {
        return state.model().pools().values().stream()
                .anyMatch(pool -> pool.follow().isPresent());
    }

    /** Returns the state with all pools on their own: those that follow another one get its members once, when all edits are made. */
    private static ClusterState freed(ClusterState state) {
        ClusterState freed = state;
        for (Pool pool : state.model().pools().values()) {
            freed = StateMachine.apply(freed, Command.setPoolFollow(pool.name(), Optional.empty()))
                    .state();
        }
        return freed;
    }

    /** What edits do one after another, if none is refused, they do as one; but for the revisions. */
    @SeededTest(200)
    void batchEqualsItsPartsInSequence(long seed) {
        // A port pool cannot be unlinked, and its copies would get other IDs in a batch.
        ClusterState start = freed(LongStream.iterate(seed, next -> next + 100)
                .mapToObj(next -> RandomCommands.state(next, 150))
                .filter(drawn -> drawn.model().pools().values().stream().noneMatch(Pool::portPool))
                .findFirst()
                .orElseThrow());
        var source = new RandomCommands(seed + 1_000);
        List<Command.Edit> parts = new ArrayList<>();
        ClusterState singly = start;
        for (int i = 0; i < 120; i++) {
            if (source.next(singly) instanceof Command.Edit edit
                    && StateMachine.apply(singly, edit) instanceof ApplyResult(var next, Outcome.Done _)
                    && !follows(next)) {
                parts.add(edit);
                singly = next;
            }
        }
        ApplyResult together = StateMachine.apply(start, new Command.Batch(parts));
        // Between two parts a pool may have no listener, so that nobody minds who is deleted.
        assumeFalse(together.outcome() instanceof Outcome.Rejected refused
                && refused.message().contains(Guard.DISRUPTION.code()));
        var done = assertInstanceOf(Outcome.Done.class, together.outcome(), together.outcome()::toString);
        assertEquals(unstamped(singly.model()), unstamped(together.state().model()));
        assertEquals(singly.lastIds(), together.state().lastIds());
        assertEquals(singly.emptySince(), together.state().emptySince());
        assertTrue(done.revision() <= start.revision() + 1);
        assertTrue(parts.size() > 2, () -> Arrays.toString(parts.toArray()));
    }

    /** 500 pools of 20 members; that it is done in time shows that its cost is not the square of the parts. */
    @Test
    void largeManifestIsOneBatch() {
        List<Command.Edit> parts = new ArrayList<>();
        parts.add(segment("p2", "10.20.0.0/16"));
        for (int pool = 0; pool < 500; pool++) {
            parts.add(pool("p" + pool));
            for (int member = 0; member < 20; member++) {
                int at = pool * 20 + member;
                parts.add(member("p" + pool, "m" + member, "10.20.%d.%d:80".formatted(at / 250, 1 + at % 250), 100));
            }
            parts.add(new Command.CreateListener(
                    "p" + pool, listener("l" + pool, "192.0.%d.%d".formatted(2 + pool / 250, 1 + pool % 250))));
        }
        var _ = done(parts.toArray(Command.Edit[]::new));
        assertEquals(10_000, state.model().members().size());
        assertEquals(1, state.revision());
    }
}
