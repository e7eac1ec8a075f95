package io.quorumlb.consensus.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A segment gains and loses an address family. */
class SegmentFamiliesTest {
    private static final String V4 = "10.20.0.0/24";
    private static final String V6 = "fd00:20::/64";

    private ClusterState state = TestStates.latest();

    private static Segment segment(String name, String... prefixes) {
        return new Segment(
                0,
                name,
                Stream.of(prefixes)
                        .map(prefix -> new Segment.Network(IpPrefix.parse(prefix), new TreeMap<>()))
                        .toList());
    }

    private Outcome run(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        state = applied.state();
        return applied.outcome();
    }

    private void commit(Command... commands) {
        for (Command command : commands) {
            Outcome outcome = run(command);
            assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
        }
    }

    private ManifestPlan plan(Segment wanted) {
        var site = new Manifest(List.of(wanted), List.of(), List.of(), List.of());
        return ManifestDiff.between(site, state.model(), ManifestDiff.Absent.KEPT, LabelSelector.ALL);
    }

    private Command apply(String... prefixes) {
        return assertInstanceOf(ManifestPlan.Changes.class, plan(segment("p2", prefixes)))
                .batch();
    }

    private Command undo(long revision) {
        return assertInstanceOf(UndoPlan.Possible.class, UndoPlanner.of(state, revision))
                .command();
    }

    private void assertRejected(String expected, Command command) {
        String message = assertInstanceOf(Outcome.Rejected.class, run(command)).message();
        assertTrue(message.contains(expected), message);
    }

    private String prefixes() {
        return state.model().segment("p2").orElseThrow().prefixes();
    }

    private static Command pool() {
        return new Command.CreatePool(TestObjects.pool(
                0,
                "web",
                HashAlgoVersion.V2,
                256,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3)));
    }

    @ParameterizedTest
    @ValueSource(strings = {V4, V6})
    void addedFamilyCanBeUndoneAndRedone(String first) {
        commit(new Command.CreateSegment(segment("p2", first)));
        commit(apply(V4, V6));
        assertEquals(V4 + ", " + V6, prefixes());
        commit(undo(state.revision()));
        assertEquals(first, prefixes());
        commit(undo(state.revision()));
        assertEquals(V4 + ", " + V6, prefixes());
    }

    @Test
    void addingNeedsFeatureLevelTwo() {
        state = TestStates.before(Feature.SEGMENT_FAMILY_CHANGES);
        commit(new Command.CreateSegment(segment("p2", V4)));
        assertRejected("needs feature level 2", apply(V4, V6));
    }

    @Test
    void addedNetworkIsValidatedLikeANewOne() {
        commit(
                new Command.CreateSegment(segment("p2", V4)),
                new Command.CreateSegment(segment("p3", "fd00:30:0:1::/64")),
                pool(),
                new Command.CreateListener(
                        "web", TestObjects.listener(0, "www", IpAddress.parse("fd00:20::80"), Protocol.TCP, 80, 0)));
        assertRejected("overlaps segment 'p3'", apply(V4, "fd00:30::/48"));
        assertRejected("overlaps segment 'p3'", apply(V4, "fd00:30:0:1::100/120"));
        assertRejected("contains VIP fd00:20::80", apply(V4, V6));
        assertInstanceOf(ManifestPlan.Rejected.class, plan(segment("p2", "10.21.0.0/24", "fd00:21::/64")));
    }

    @Test
    void networkWithAMemberCannotBeRemoved() {
        commit(new Command.CreateSegment(segment("p2", V4)), pool());
        commit(apply(V4, V6));
        long added = state.revision();
        commit(new Command.CreateMember(
                "web", "p2", new Member(0, 0, 0, "be1", MemberKey.parse("[fd00:20::2]:80"), 1, AdminState.ENABLED)));
        assertRejected("contains member 'web/be1'", apply(V4));
        assertRejected("contains member 'web/be1'", undo(added));
        commit(new Command.DeleteMember("web", "be1"));
        commit(undo(added));
        assertEquals(V4, prefixes());
    }
}
