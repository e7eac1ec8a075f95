package io.quorumlb.consensus.machine.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pools web, sorry, busy and six with a member each; listeners www of web and api of busy. */
class WhenEmptyTest {
    private static final HealthMonitor MONITOR =
            TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);

    private ClusterState state = TestStates.latest();

    @BeforeEach
    void configure() {
        done(new Command.CreateSegment(new Segment(
                0,
                "p2",
                List.of(
                        new Segment.Network(IpPrefix.parse("fd00:20::/64"), new TreeMap<>()),
                        new Segment.Network(IpPrefix.parse("10.20.0.0/24"), new TreeMap<>())))));
        List.of("web", "sorry", "busy", "six")
                .forEach(pool ->
                        done(new Command.CreatePool(TestObjects.pool(0, pool, HashAlgoVersion.V2, 256, MONITOR))));
        done(member("web", "be1", "10.20.0.2:8080"));
        done(member("sorry", "be1", "10.20.0.3:8080"));
        done(member("busy", "be1", "10.20.0.4:8080"));
        done(member("six", "be1", "[fd00:20::2]:8080"));
        done(listener("www", "web", "192.0.2.1", new EmptyPolicy.Drop()));
        done(listener("api", "busy", "192.0.2.2", new EmptyPolicy.Drop()));
    }

    @Test
    void clientAffinityOfThePoolOrItsFallbackImpliesTheSourceAddressHash() {
        done(new Command.CreatePool(TestObjects.pool(0, "sticky", HashAlgoVersion.V2, 256, MONITOR)
                .withAffinityTimeout(Optional.of(Duration.ofMinutes(5)))));
        done(listener("direct", "sticky", "192.0.2.3", new EmptyPolicy.Drop()));
        done(listener("spare", "sorry", "192.0.2.4", new EmptyPolicy.FallbackPool("sticky")));

        assertEquals(
                List.of(
                        HashFields.FIVE_TUPLE,
                        HashFields.FIVE_TUPLE,
                        HashFields.SOURCE_ADDRESS,
                        HashFields.SOURCE_ADDRESS),
                state.model().listeners().values().stream()
                        .map(state.model()::hashOf)
                        .toList());
    }

    private static Command member(String pool, String name, String key) {
        return new Command.CreateMember(
                pool, "p2", new Member(0, 0, 0, name, MemberKey.parse(key), 1, AdminState.ENABLED));
    }

    private static Command listener(String name, String pool, String vip, EmptyPolicy policy) {
        return new Command.CreateListener(
                pool,
                TestObjects.listener(0, name, IpAddress.parse(vip), Protocol.TCP, 80, 0)
                        .withWhenEmpty(policy));
    }

    private void done(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        assertInstanceOf(Outcome.Done.class, applied.outcome(), () -> command + ": " + applied.outcome());
        state = applied.state();
    }

    private void refused(Cause cause, String field, String words, Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        assertSame(state, applied.state(), "a refused command changes nothing");
        var refused = assertInstanceOf(Outcome.Rejected.class, applied.outcome());
        assertEquals(field, refused.field());
        assertEquals(cause, refused.cause());
        assertTrue(refused.message().contains(words), refused::message);
    }

    private static Command fallBack(String listener, String pool) {
        return new Command.SetWhenEmpty(listener, new EmptyPolicy.FallbackPool(pool));
    }

    @Test
    void aPolicyIsSetAndChanged() {
        long before = state.revision();
        done(new Command.SetWhenEmpty("www", new EmptyPolicy.Withdraw()));
        done(fallBack("www", "sorry"));
        assertEquals(before + 2, state.revision());
        assertEquals(
                new EmptyPolicy.FallbackPool("sorry"),
                state.model().listener("www").orElseThrow().whenEmpty());
        refused(Cause.NOT_FOUND, "listener.name", "'wwx'", fallBack("wwx", "sorry"));
    }

    @Test
    void aFallbackPoolExistsAndIsAnotherOne() {
        refused(Cause.NOT_FOUND, "listener.fallback_pool", "pool 'gone' does not exist", fallBack("www", "gone"));
        refused(
                Cause.INVALID,
                "listener.fallback_pool",
                "fallback pool 'web' of listener 'www' is the listener's own pool",
                fallBack("www", "web"));
        refused(
                Cause.NOT_FOUND,
                "listener.fallback_pool",
                "pool 'gone'",
                listener("new", "web", "192.0.2.3", new EmptyPolicy.FallbackPool("gone")));
    }

    @Test
    void aFallbackPoolIsOfTheSameFamily() {
        refused(Cause.INVALID, "listener.vip", "member 'be1' ([fd00:20::2]:8080)", fallBack("www", "six"));
        done(fallBack("www", "sorry"));
        done(new Command.DeleteMember("sorry", "be1"));
        refused(Cause.INVALID, "member.address", "VIP 192.0.2.1", member("sorry", "be2", "[fd00:20::9]:80"));
    }

    @Test
    void listenersMayShareAFallbackMember() {
        done(fallBack("www", "busy"));
        done(fallBack("www", "sorry"));
        done(fallBack("api", "sorry"));
        done(listener("own", "sorry", "192.0.2.4", new EmptyPolicy.Drop()));
    }

    @Test
    void fallbackMemberServesOneListenerWithoutSharedPorts() {
        state = TestStates.before(Feature.SHARED_MEMBER_PORTS, state);
        refused(
                Cause.INVALID,
                "listener.fallback_pool",
                "replies from 10.20.0.4:8080 to listener 'www' (tcp 80) would be indistinguishable from those to listener 'api'",
                fallBack("www", "busy"));
        done(fallBack("www", "sorry"));
        refused(Cause.INVALID, "listener.fallback_pool", "replies from 10.20.0.3:8080", fallBack("api", "sorry"));
        refused(
                Cause.INVALID,
                "listener.port",
                "replies from 10.20.0.3:8080",
                listener("own", "sorry", "192.0.2.4", new EmptyPolicy.Drop()));
        done(new Command.SetWhenEmpty("www", new EmptyPolicy.Drop()));
        done(fallBack("api", "sorry"));
    }

    @Test
    void aFallbackPoolCannotBeDeleted() {
        done(new Command.DeleteMember("sorry", "be1"));
        done(fallBack("www", "sorry"));
        refused(Cause.IN_USE, "name", "listener 'www' as its fallback pool", new Command.DeletePool("sorry"));
        done(new Command.SetWhenEmpty("www", new EmptyPolicy.FailOpen()));
        done(new Command.DeletePool("sorry"));
    }

    @Test
    void minEligibleHasALimit() {
        refused(
                Cause.INVALID,
                "pool.min_eligible",
                "min_eligible 0 of pool 'web' is outside 1..65535",
                Command.setMinEligible("web", 0));
        refused(Cause.INVALID, "pool.min_eligible", "65536", Command.setMinEligible("web", 65_536));
        refused(Cause.NOT_FOUND, "pool.name", "'gone'", Command.setMinEligible("gone", 2));
        done(Command.setMinEligible("web", 2));
        assertEquals(2, state.model().pool("web").orElseThrow().minEligible());
    }

    @Test
    void allPoolsTogetherHaveALimitOfSlots() {
        List<Command.Edit> large = IntStream.range(0, 7)
                .<Command.Edit>mapToObj(i ->
                        new Command.CreatePool(TestObjects.pool(0, "large" + i, HashAlgoVersion.V2, 65_536, MONITOR)))
                .toList();
        done(new Command.Batch(large));
        Command.Edit last = new Command.CreatePool(TestObjects.pool(0, "last", HashAlgoVersion.V2, 65_536, MONITOR));
        ClusterState before = state;
        state = TestStates.before(Feature.SLOT_LIMIT, state);
        done(last);
        done(new Command.SetFeatureLevel(FeatureLevel.known()));
        done(member("large0", "be9", "10.20.0.9:8080"));
        refused(
                Cause.LIMIT,
                "pool.slots",
                "would have 525568 slots",
                new Command.SetWhenEmpty("www", new EmptyPolicy.FailOpen()));
        state = before;
        refused(Cause.LIMIT, "pool.slots", "at most 524288 are allowed", last);
        done(new Command.SetWhenEmpty("www", new EmptyPolicy.FailOpen()));
        done(new Command.DeletePool("large0"));
        done(last);
    }
}
