package io.quorumlb.consensus.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.revision.Configuration;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.testing.SeededTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class UndoPlannerTest {
    private static final int COMMANDS = 300;

    private ClusterState state = TestStates.latest();

    /** What operators have asked of objects, without ids and revisions; a site has no ceilings. */
    private record Requested(Manifest site, SortedMap<String, Integer> ceilings) {
        static Requested of(Model model) {
            SortedMap<String, Integer> ceilings = new TreeMap<>();
            model.members().values().stream()
                    .filter(member -> !member.retired()
                            && !model.pools()
                                    .find(member.poolId())
                                    .orElseThrow()
                                    .portPool())
                    .forEach(member -> ceilings.put(member.poolId() + "/" + member.name(), member.ceiling()));
            return new Requested(Manifest.of(model), ceilings);
        }

        /** Pools that come back have other ids. */
        Requested byName(Model model) {
            SortedMap<String, Integer> named = new TreeMap<>();
            ceilings.forEach((name, ceiling) -> {
                String[] path = name.split("/", 2);
                Pool pool = model.pools().find(Integer.valueOf(path[0])).orElseThrow();
                named.put(pool.name() + "/" + path[1], ceiling);
            });
            return new Requested(site, named);
        }
    }

    private static Requested requested(Model model) {
        return Requested.of(model).byName(model);
    }

    /** How many undone revisions a run has seen, and how many changes were made. */
    private record Counters(int undone, int made) {}

    private static Counters undoEach(long seed) {
        var source = new RandomCommands(seed);
        ClusterState before = TestStates.latest();
        int undone = 0;
        int made = 0;
        for (int i = 0; i < COMMANDS; i++) {
            ClusterState after = StateMachine.apply(before, source.next(before)).state();
            if (after.revision() != before.revision()) {
                made++;
                undone += undone(before, after) ? 1 : 0;
            }
            before = after;
        }
        return new Counters(undone, made);
    }

    private static boolean undone(ClusterState before, ClusterState after) {
        return switch (UndoPlanner.of(after, after.revision())) {
            case UndoPlan.Possible(Command command) -> {
                ApplyResult back = StateMachine.apply(after, command);
                if (back.outcome() instanceof Outcome.Rejected refused) {
                    // All that a configuration that was there a moment ago can fail for: too many would retire at once.
                    // A run keeps the member that it has drained.
                    assertEquals(
                            refused.field().endsWith(".admin") ? Outcome.Cause.IN_USE : Outcome.Cause.LIMIT,
                            refused.cause(),
                            refused::message);
                    yield false;
                }
                assertEquals(requested(before.model()), requested(back.state().model()));
                yield true;
            }
            case UndoPlan.Blocked(var obstacles) -> {
                obstacles.forEach(obstacle -> {
                    assertEquals(0, obstacle.revision(), "nothing was changed since: " + obstacle);
                    assertTrue(
                            obstacle.reason().contains("cannot change")
                                    || requested(before.model()).equals(requested(after.model())),
                            obstacle::reason);
                });
                yield false;
            }
            case UndoPlan.Unknown _ -> throw new AssertionError("revision %d is not kept".formatted(after.revision()));
        };
    }

    @SeededTest(50)
    void theLastChangeUndoneGivesTheConfigurationBefore(long seed) {
        Counters counters = undoEach(seed);
        assertTrue(
                counters.undone() > counters.made() / 2,
                () -> "the law would hold if nothing were undone: " + counters);
    }

    @SeededTest(50)
    void everyRetainedRevisionCanBeReconstructed(long seed) {
        var source = new RandomCommands(seed);
        ClusterState now = TestStates.latest();
        SortedMap<Long, Configuration> seen = new TreeMap<>(Map.of(0L, now.configuration()));
        for (int i = 0; i < COMMANDS; i++) {
            now = StateMachine.apply(now, source.next(now)).state();
            seen.put(now.revision(), now.configuration());
        }
        assertEquals(seen, now.revisions().configurations(now.configuration(), 0));
        for (int pool : now.model().pools().keySet()) {
            for (Configuration earlier : seen.tailMap(now.revision() - 30).values()) {
                var found = now.revisions()
                        .poolAt(now.configuration(), pool, earlier.revision())
                        .orElseThrow();
                assertEquals(earlier.model().pools().find(pool), found.pools().find(pool));
                assertEquals(earlier.model().membersOf(pool), found.membersOf(pool));
            }
        }
    }

    private long done(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        state = applied.state();
        return assertInstanceOf(Outcome.Done.class, applied.outcome(), () -> applied.outcome() + "")
                .revision();
    }

    private void undo(long revision) {
        done(assertInstanceOf(UndoPlan.Possible.class, UndoPlanner.of(state, revision))
                .command());
    }

    private UndoPlan.Conflict obstacle(long revision) {
        return assertInstanceOf(UndoPlan.Blocked.class, UndoPlanner.of(state, revision))
                .conflicts()
                .getFirst();
    }

    private Member member(String name) {
        return state.model()
                .pool("web")
                .flatMap(pool -> state.model().member(pool.id(), name))
                .orElseThrow();
    }

    @BeforeEach
    void configure() {
        done(new Command.CreateSegment(new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), new TreeMap<>())));
        done(new Command.CreatePool(TestObjects.pool(
                0,
                "web",
                HashAlgoVersion.V2,
                1024,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3))));
        done(create("be1", "10.20.0.2:80"));
        done(create("be2", "10.20.0.3:80"));
        done(new Command.CreateListener(
                "web", TestObjects.listener(0, "www", IpAddress.parse("192.0.2.1"), Protocol.TCP, 80, 0)));
    }

    private static Command.Edit create(String name, String address) {
        var labels = new Labels(new TreeMap<>(Map.of("rack", name)));
        return new Command.CreateMember(
                "web",
                "p2",
                new Member(0, 0, 0, name, MemberKey.parse(address), 100, AdminState.ENABLED)
                        .withMeta(new ObjectMeta(labels, 0)));
    }

    @Test
    void aDeletedMemberComesBackWithAllItsFields() {
        done(Command.setMemberCeiling("web", "be1", 40));
        Requested before = requested(state.model());
        long slip = done(new Command.DeleteMember("web", "be1"));
        done(Command.setMemberWeight("web", "be2", 50));
        undo(slip);
        assertEquals(40, member("be1").ceiling());
        assertEquals("rack=be1", member("be1").meta().labels().toString());
        assertEquals(50, member("be2").weight(), "what was changed since stays");
        undo(slip + 1);
        assertEquals(before, requested(state.model()));
    }

    @Test
    void multiEditRevisionIsUndoneAndRedoneAsAWhole() {
        Requested before = requested(state.model());
        long slip = done(new Command.Batch(List.of(
                new Command.DeleteListener("www"),
                new Command.DeleteMember("web", "be1"),
                new Command.DeleteMember("web", "be2"),
                new Command.DeletePool("web"),
                new Command.DeleteSegment("p2"))));
        Requested nothing = requested(state.model());
        undo(slip);
        assertEquals(before, requested(state.model()));
        undo(state.revision());
        assertEquals(nothing, requested(state.model()));
    }

    @Test
    void laterChangeIsReportedWithItsRevision() {
        long slip = done(Command.setMemberWeight("web", "be1", 1));
        done(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        long later = done(Command.setMemberWeight("web", "be1", 2));
        done(new Command.SetLabels(ObjectKind.MEMBER, "web/be1", Labels.NONE));
        assertEquals(new UndoPlan.Conflict("weight of member web/be1 has changed since", later), obstacle(slip));
        undo(later);
        undo(slip);
        assertEquals(100, member("be1").weight());
        assertEquals(AdminState.DRAINED, member("be1").admin());
    }

    @Test
    void objectWithTheSameNameBlocksTheUndo() {
        long slip = done(new Command.DeleteMember("web", "be1"));
        long later = done(create("be1", "10.20.0.9:80"));
        assertEquals(new UndoPlan.Conflict("another member web/be1 has been created since", later), obstacle(slip));
        long changed = done(Command.setMemberWeight("web", "be2", 7));
        long gone = done(new Command.DeleteMember("web", "be2"));
        assertEquals(new UndoPlan.Conflict("member web/be2 has been deleted since", gone), obstacle(changed));
    }

    @Test
    void manuallyRevertedChangeNeedsNoEdit() {
        long slip = done(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        long again = done(Command.setMemberAdmin("web", "be1", AdminState.ENABLED));
        undo(slip);
        assertEquals(again, state.revision());
    }

    @Test
    void holdsAndDeadlinesAreRestoredWithTheirRemainingTime() {
        done(new Command.AdvanceClock(1_000_000));
        long held = done(new Command.HoldMember("web", "be1", Health.DOWN, 60_000, "deploy"));
        undo(held);
        assertEquals(Optional.empty(), state.heldHealth(member("be1").id()));
        long released = state.revision();
        undo(held);
        assertEquals(released, state.revision(), "it is as it was already");
        done(new Command.AdvanceClock(1_010_000));
        undo(released);
        assertEquals(Optional.of(Health.DOWN), state.heldHealth(member("be1").id()));
        assertEquals(1_060_000, state.timers().nextMillis().orElseThrow());
        long longer = done(new Command.HoldMember("web", "be1", Health.DOWN, 70_000, "a longer one"));
        assertEquals(new UndoPlan.Conflict("hold of member web/be1 has changed since", longer), obstacle(held));
        done(new Command.DrainMember("web", "be2", OptionalLong.of(90_000)));
        long enabled = done(Command.setMemberAdmin("web", "be2", AdminState.ENABLED));
        undo(enabled);
        assertEquals(
                1_100_000,
                state.timers().of(member("be2").id()).drain().orElseThrow().untilMillis());
    }

    @Test
    void aMemberThatADeadlineHasDeletedComesBackDrained() {
        done(new Command.AdvanceClock(1_000_000));
        done(new Command.DrainMember("web", "be1", OptionalLong.of(10_000)));
        long deleted = done(new Command.AdvanceClock(1_010_000));
        assertTrue(state.model().object(ObjectKind.MEMBER, "web/be1").isEmpty());
        undo(deleted);
        assertEquals(AdminState.DRAINED, member("be1").admin());
        assertEquals(OptionalLong.empty(), state.timers().nextMillis(), "it is not deleted again");
    }

    @Test
    void advancedRampDoesNotBlockTheUndo() {
        done(new Command.AdvanceClock(1_000_000));
        done(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        long slip = done(new Command.RampMember("web", "be1", 10_000, 10));
        done(new Command.AdvanceClock(1_005_000));
        undo(slip);
        assertEquals(AdminState.DRAINED, member("be1").admin());
        assertEquals(100, member("be1").ceiling());
    }

    @Test
    void revisionOlderThanTheHistoryIsUnknown() {
        assertInstanceOf(UndoPlan.Unknown.class, UndoPlanner.of(state, 0));
        assertInstanceOf(UndoPlan.Unknown.class, UndoPlanner.of(state, state.revision() + 1));
    }
}
