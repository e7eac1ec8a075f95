package io.quorumlb.consensus.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.ManifestDiff.Absent;
import io.quorumlb.consensus.manifest.PlannedChange.Verb;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.testing.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ManifestDiffTest {
    /** A configuration and another that some edits have made of it. */
    private static ClusterState edited(ClusterState state, long seed) {
        var source = new RandomCommands(seed);
        ClusterState next = state;
        for (int i = 0; i < 40; i++) {
            if (source.next(next) instanceof Command.Edit edit) {
                next = StateMachine.apply(next, edit).state();
            }
        }
        return next;
    }

    private static ApplyResult applied(ClusterState state, ManifestPlan.Changes changes) {
        return StateMachine.apply(state, changes.batch());
    }

    @SeededTest(100)
    void manifestIsAppliedCompletelyOrNotAtAll(long seed) {
        ClusterState one = RandomCommands.state(seed, 200);
        ClusterState other = edited(one, seed + 1_000);
        reaches(one, Manifest.of(other.model()));
        reaches(other, Manifest.of(one.model()));
        ClusterState empty = TestStates.atLevel(one.featureLevel());
        reaches(empty, Manifest.of(one.model()));
        reaches(one, Manifest.of(TestStates.latest().model()));
    }

    private static void reaches(ClusterState from, Manifest wanted) {
        switch (ManifestDiff.between(wanted, from.model(), Absent.DELETED, LabelSelector.ALL)) {
            case ManifestPlan.Rejected(var refused) ->
                assertTrue(refused.message().contains("cannot change"), refused::message);
            case ManifestPlan.Changes changes -> {
                ApplyResult applied = applied(from, changes);
                switch (applied.outcome()) {
                    case Outcome.Done done -> {
                        assertEquals(wanted, Manifest.of(applied.state().model()));
                        assertEquals(from.revision() + (changes.changes().isEmpty() ? 0 : 1), done.revision());
                    }
                    case Outcome.Rejected refused -> {
                        // All that a site that exists somewhere can fail for: too many would retire at once.
                        assertEquals(Outcome.Cause.LIMIT, refused.cause(), refused::message);
                        assertSame(from, applied.state());
                    }
                }
            }
        }
    }

    /** The law above would hold as well if everything were refused. */
    @Test
    void mostRandomManifestsApply() {
        long reached = LongStream.range(0, 20)
                .filter(seed -> {
                    ClusterState one = RandomCommands.state(seed, 200);
                    Manifest wanted = Manifest.of(edited(one, seed + 1_000).model());
                    return ManifestDiff.between(wanted, one.model(), Absent.DELETED, LabelSelector.ALL)
                                    instanceof ManifestPlan.Changes changes
                            && applied(one, changes).outcome() instanceof Outcome.Done;
                })
                .count();
        assertTrue(reached > 10, () -> reached + " of 20");
    }

    @SeededTest(100)
    void appliedManifestNeedsNoChange(long seed) {
        ClusterState state = RandomCommands.state(seed, 200);
        Manifest site = Manifest.of(state.model());
        for (Absent absent : Absent.values()) {
            var changes = assertInstanceOf(
                    ManifestPlan.Changes.class, ManifestDiff.between(site, state.model(), absent, LabelSelector.ALL));
            assertEquals(List.of(), changes.changes());
            assertSame(state, applied(state, changes).state());
        }
    }

    @SeededTest(100)
    void theOrderOfObjectsDoesNotMatter(long seed) {
        ClusterState from = RandomCommands.state(seed, 100);
        Manifest site = Manifest.of(edited(from, seed + 1_000).model());
        Random random = new Random(seed);
        Manifest shuffled = new Manifest(
                shuffled(site.segments(), random),
                shuffled(site.pools(), random),
                shuffled(site.members(), random),
                shuffled(site.listeners(), random),
                shuffled(site.loadBalancers(), random),
                shuffled(site.prefixLists(), random));
        assertEquals(
                ManifestDiff.between(site, from.model(), Absent.DELETED, LabelSelector.ALL),
                ManifestDiff.between(shuffled, from.model(), Absent.DELETED, LabelSelector.ALL));
    }

    private static <T> List<T> shuffled(List<T> objects, Random random) {
        List<T> copy = new ArrayList<>(objects);
        Collections.shuffle(copy, random);
        return copy;
    }

    @SeededTest(100)
    void objectsOutsideTheManifestAreKept(long seed) {
        ClusterState from = RandomCommands.state(seed, 200);
        Manifest nothing = new Manifest(List.of(), List.of(), List.of(), List.of());
        assertEquals(
                new ManifestPlan.Changes(List.of(), ExactServices.NONE),
                ManifestDiff.between(nothing, from.model(), Absent.KEPT, LabelSelector.ALL));
        var changes = assertInstanceOf(
                ManifestPlan.Changes.class,
                ManifestDiff.between(
                        Manifest.of(edited(from, seed).model()),
                        TestStates.latest().model(),
                        Absent.KEPT,
                        LabelSelector.ALL));
        assertTrue(changes.changes().stream().allMatch(change -> change.verb() == Verb.CREATE));
    }

    private static final Segment SEGMENT = new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), new TreeMap<>());
    private static final Pool POOL = TestObjects.pool(
            0,
            "web",
            HashAlgoVersion.V2,
            1024,
            TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3));

    private static Manifest site(Segment segment, Pool pool, String address) {
        var member = new Member(0, 0, 0, "be1", MemberKey.parse(address), 1, AdminState.ENABLED);
        var listener = TestObjects.listener(0, "www", IpAddress.parse("192.0.2.1"), Protocol.TCP, 80, 0);
        return new Manifest(
                List.of(segment),
                List.of(pool),
                List.of(new Command.CreateMember("web", "p2", member)),
                List.of(new Command.CreateListener("web", listener)));
    }

    @Test
    void immutableFieldIsReportedWithTheRemedy() {
        Manifest site = site(SEGMENT, POOL, "10.20.0.2:80");
        var changes = assertInstanceOf(
                ManifestPlan.Changes.class,
                ManifestDiff.between(site, TestStates.latest().model(), Absent.KEPT, LabelSelector.ALL));
        ClusterState state = applied(TestStates.latest(), changes).state();
        fixed(
                state,
                "members[web/be1].address",
                "create a member with another name",
                site(SEGMENT, POOL, "10.20.0.3:80"));
        Segment wider = new Segment(0, "p2", IpPrefix.parse("10.20.0.0/23"), new TreeMap<>());
        fixed(state, "segments[p2].prefix", "create another segment", site(wider, POOL, "10.20.0.2:80"));
        Pool larger = TestObjects.pool(0, "web", HashAlgoVersion.V2, 2048, POOL.monitor());
        fixed(
                state,
                "pools[web].slots",
                "a manifest cannot change slots from 1024 to 2048: preview the change with 'lbctl pool upgrade web --slots 2048 --plan'",
                site(SEGMENT, larger, "10.20.0.2:80"));
        Pool older = TestObjects.pool(0, "web", HashAlgoVersion.V1, 1024, POOL.monitor());
        fixed(
                state,
                "pools[web].algorithm",
                "'lbctl pool upgrade web --algorithm 1 --plan'",
                site(SEGMENT, older, "10.20.0.2:80"));
    }

    private static void fixed(ClusterState state, String field, String words, Manifest wanted) {
        var fixed = assertInstanceOf(
                ManifestPlan.Rejected.class,
                ManifestDiff.between(wanted, state.model(), Absent.KEPT, LabelSelector.ALL));
        assertEquals(field, fixed.rejection().field());
        assertTrue(fixed.rejection().message().contains(words), fixed.rejection()::message);
    }

    @Test
    void duplicateObjectIsRejected() {
        var twice = assertThrows(
                IllegalArgumentException.class,
                () -> new Manifest(List.of(SEGMENT, SEGMENT), List.of(), List.of(), List.of()));
        assertEquals("site.segments: 'p2' is defined twice", twice.getMessage());
    }
}
