package io.quorumlb.consensus.machine.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Labels;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.revision.MemberTimers;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.MacAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkedPoolsTest {
    private static final HealthMonitor MONITOR =
            TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);

    private ClusterState state = TestStates.latest();

    private ApplyResult apply(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        state = applied.state();
        return applied;
    }

    private void done(Command command) {
        Outcome outcome = apply(command).outcome();
        assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
    }

    private String refused(Command command) {
        return assertInstanceOf(Outcome.Rejected.class, apply(command).outcome())
                .message();
    }

    private static Pool pool(String name) {
        return TestObjects.pool(0, name, HashAlgoVersion.V2, 256, MONITOR);
    }

    private static Optional<FollowedPool> follow(String pool, int port) {
        return Optional.of(new FollowedPool(pool, port));
    }

    private static Command.CreateMember create(String pool, String name, String key) {
        return new Command.CreateMember(
                pool, "dc1", new Member(0, 0, 0, name, MemberKey.parse(key), 100, AdminState.ENABLED));
    }

    private Member member(String pool, String name) {
        return state.model()
                .member(state.model().pool(pool).orElseThrow().id(), name)
                .orElseThrow();
    }

    private List<String> members(String pool) {
        return state
                .model()
                .presentMembersOf(state.model().pool(pool).orElseThrow().id())
                .stream()
                .map(member -> member.name() + " " + member.key())
                .toList();
    }

    private MemberTimers timers(String pool, String name) {
        return state.timers().of(state.model(), member(pool, name));
    }

    @BeforeEach
    void configure() {
        done(new Command.CreateSegment(new Segment(0, "dc1", IpPrefix.parse("10.20.0.0/24"), new TreeMap<>())));
        done(new Command.CreatePool(pool("web")));
        done(create("web", "be1", "10.20.0.1:80"));
        done(create("web", "be2", "10.20.0.2:8080"));
        done(new Command.CreatePool(pool("web-tls").withFollow(follow("web", 443))));
    }

    @Test
    void linkedPoolCopiesTheMembersWithItsOwnPort() {
        assertEquals(List.of("be1 10.20.0.1:443", "be2 10.20.0.2:443"), members("web-tls"));
        done(create("web", "be3", "10.20.0.3:80"));
        done(new Command.DeleteMember("web", "be1"));
        assertEquals(List.of("be2 10.20.0.2:443", "be3 10.20.0.3:443"), members("web-tls"));
    }

    @Test
    void memberChangeAppliesToItsCopyInTheSameRevision() {
        long before = state.revision();
        done(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        assertEquals(before + 1, state.revision());
        assertEquals(AdminState.DRAINED, member("web-tls", "be1").admin());
        assertEquals(before + 1, member("web-tls", "be1").meta().revision());
        done(Command.setMemberWeight("web", "be2", 30));
        done(Command.setMemberCeiling("web", "be2", 10));
        var mac = Optional.of(MacAddress.parse("02:00:0a:14:00:02"));
        done(Command.setMemberMac("web", "be2", mac));
        var labels = new Labels(new TreeMap<>(Map.of("rack", "r1")));
        done(new Command.SetLabels(ObjectKind.MEMBER, "web/be2", labels));
        Member copy = member("web-tls", "be2");
        assertEquals(30, copy.weight());
        assertEquals(10, copy.ceiling());
        assertEquals(mac, copy.staticMac());
        assertEquals(labels, copy.meta().labels());
    }

    @Test
    void untouchedMemberStaysUnchanged() {
        Member be2 = member("web-tls", "be2");
        done(Command.setMemberWeight("web", "be1", 30));
        assertEquals(be2, member("web-tls", "be2"));
    }

    @Test
    void changeToACopyIsRejectedWithTheCommandToUse() {
        String why = "pool 'web-tls' follows 'web' and mirrors its members: use 'lbctl member ";
        assertEquals(why + "drain web/be1'", refused(Command.setMemberAdmin("web-tls", "be1", AdminState.DRAINED)));
        assertEquals(
                why + "drain web/be1'", refused(new Command.DrainMember("web-tls", "be1", OptionalLong.of(5_000))));
        assertEquals(why + "enable web/be1'", refused(Command.setMemberAdmin("web-tls", "be1", AdminState.ENABLED)));
        assertEquals(why + "enable web/be1'", refused(new Command.RampMember("web-tls", "be1", 5_000, 5)));
        assertEquals(why + "weight web/be1'", refused(Command.setMemberWeight("web-tls", "be1", 5)));
        assertEquals(why + "weight web/be1'", refused(new Command.RampWeight("web-tls", "be1", 200, 5_000, 5)));
        assertEquals(why + "delete web/be1'", refused(new Command.DeleteMember("web-tls", "be1")));
        assertEquals(why + "create web/be9'", refused(create("web-tls", "be9", "10.20.0.9:443")));
    }

    @Test
    void aHoldIsForOnePool() {
        done(new Command.HoldMember("web-tls", "be1", Health.DOWN, 60_000, "certificate"));
        assertEquals(
                Optional.of(Health.DOWN),
                state.heldHealth(member("web-tls", "be1").id()));
        assertEquals(Optional.empty(), state.heldHealth(member("web", "be1").id()));
        done(new Command.DrainMember("web", "be1", OptionalLong.of(5_000)));
        assertEquals(
                Optional.of(Health.DOWN),
                state.heldHealth(member("web-tls", "be1").id()));
    }

    @Test
    void drainDeadlineAppliesToBothPools() {
        done(new Command.DrainMember("web", "be1", OptionalLong.of(5_000)));
        assertEquals(
                Optional.of(new MemberTimers.DrainDeadline(5_000)),
                timers("web-tls", "be1").drain());
        done(new Command.AdvanceClock(5_000));
        assertEquals(List.of("be2 10.20.0.2:443"), members("web-tls"));
    }

    @Test
    void aRampIsTheSameInBoth() {
        done(new Command.RampMember("web", "be1", 10_000, 4));
        assertEquals(20, member("web-tls", "be1").ceiling());
        assertEquals(timers("web", "be1"), timers("web-tls", "be1"));
        done(new Command.AdvanceClock(2_500));
        assertEquals(40, member("web-tls", "be1").ceiling());
        done(new Command.AdvanceClock(10_000));
        assertEquals(100, member("web-tls", "be1").ceiling());
    }

    @Test
    void unlinkedPoolKeepsItsMembersAndTimers() {
        done(new Command.RampMember("web", "be1", 10_000, 4));
        done(new Command.DrainMember("web", "be2", OptionalLong.of(20_000)));
        var ids = state.model().members();
        done(Command.setPoolFollow("web-tls", Optional.empty()));
        assertEquals(ids, state.model().members());
        done(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        assertEquals(AdminState.ENABLED, member("web-tls", "be1").admin());
        done(new Command.AdvanceClock(10_000));
        assertEquals(100, member("web-tls", "be1").ceiling());
        done(new Command.AdvanceClock(20_000));
        assertEquals(List.of("be1 10.20.0.1:443"), members("web-tls"));
    }

    @Test
    void aPoolThatHadTheSameServersAlreadyKeepsTheirIds() {
        done(new Command.CreatePool(pool("old")));
        done(create("old", "be1", "10.20.0.1:8443"));
        done(create("old", "x", "10.20.0.7:8443"));
        int id = member("old", "be1").id();
        done(Command.setPoolFollow("old", follow("web", 8443)));
        assertEquals(List.of("be1 10.20.0.1:8443", "be2 10.20.0.2:8443"), members("old"));
        assertEquals(id, member("old", "be1").id());
    }

    @Test
    void theOrderWithinAWriteDoesNotMatter() {
        done(new Command.Batch(List.of(
                new Command.DeleteMember("web-tls", "be1"), Command.setPoolFollow("web-tls", Optional.empty()))));
        assertEquals(List.of("be2 10.20.0.2:443"), members("web-tls"));
        done(new Command.Batch(List.of(
                new Command.CreatePool(pool("b").withFollow(follow("c", 1))),
                new Command.CreatePool(pool("c")),
                create("c", "be7", "10.20.0.7:7"))));
        assertEquals(List.of("be7 10.20.0.7:1"), members("b"));
    }

    @Test
    void invalidCopyIsReportedWithItsPool() {
        done(new Command.CreatePool(pool("other")));
        done(create("other", "x", "10.20.0.3:443"));
        assertEquals(
                "pool 'web-tls', which follows 'web': 10.20.0.3:443 as member 'x' exists already",
                refused(create("web", "be3", "10.20.0.3:80")));
    }

    @Test
    void sourcePoolCannotBeDeletedAndLinksCannotBeChained() {
        assertEquals(
                "pool 'web' is followed by pool 'web-tls': delete that pool first, or unlink it with 'lbctl pool set web-tls --unfollow'",
                refused(new Command.Batch(List.of(
                                new Command.DeleteMember("web", "be1"),
                                new Command.DeleteMember("web", "be2"),
                                new Command.DeletePool("web"))))
                        .replace("pools[web]: ", ""));
        assertEquals(
                "pool 'c' cannot follow 'web-tls', which itself follows 'web': follow 'web' instead",
                refused(new Command.CreatePool(pool("c").withFollow(follow("web-tls", 1)))));
        done(new Command.CreatePool(pool("c")));
        assertEquals(
                "pool 'web' cannot follow 'c' because 'web-tls' follows it: make that pool follow 'c' first",
                refused(Command.setPoolFollow("web", follow("c", 1))));
        assertEquals(
                "pool 'c' cannot follow itself: name another pool",
                refused(Command.setPoolFollow("c", follow("c", 1))));
        assertEquals("pool 'wbe' does not exist", refused(Command.setPoolFollow("c", follow("wbe", 1))));
    }

    @Test
    void linkedPoolIsDeletedWithItsMembers() {
        done(new Command.DeletePool("web-tls"));
        assertEquals(2, state.model().members().size());
    }
}
