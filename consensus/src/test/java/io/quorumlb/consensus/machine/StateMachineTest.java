package io.quorumlb.consensus.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ClusterState.LastIds;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StateMachineTest {
    private static final Digest DIGEST = SlotTable.build(PoolDefinition.of(
                    HashAlgoVersion.V1, 1, 1024, List.of(TableMember.full(1, MemberKey.parse("10.20.0.2:8080"), 1))))
            .digest();

    private ClusterState state = TestStates.latest();

    /** Segment p2, pool web with member be1 (weight 1), listener www. */
    private void configure() {
        done(segment("p2", "10.20.0.0/24"));
        done(pool("web"));
        done(member("web", "p2", "be1", "10.20.0.2:8080"));
        done(listener("web", "www", "192.0.2.10", 80));
    }

    private Outcome.Done done(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        state = applied.state();
        return assertInstanceOf(Outcome.Done.class, applied.outcome());
    }

    private void refused(Cause cause, String field, String words, Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        assertSame(state, applied.state(), "a refused command changes nothing");
        var refused = assertInstanceOf(Outcome.Rejected.class, applied.outcome());
        assertEquals(cause, refused.cause());
        assertEquals(field, refused.field());
        assertTrue(refused.message().contains(words), refused::message);
    }

    private static Command segment(String name, String prefix) {
        return new Command.CreateSegment(new Segment(0, name, IpPrefix.parse(prefix), new TreeMap<>()));
    }

    private static Command pool(String name) {
        return new Command.CreatePool(TestObjects.pool(
                0,
                name,
                HashAlgoVersion.V1,
                1024,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3)));
    }

    private static Command member(String pool, String segment, String name, String key) {
        return new Command.CreateMember(
                pool, segment, new Member(0, 0, 0, name, MemberKey.parse(key), 1, AdminState.ENABLED));
    }

    private static Command listener(String pool, String name, String vip, int port) {
        return new Command.CreateListener(
                pool, TestObjects.listener(0, name, IpAddress.parse(vip), Protocol.TCP, port, 0));
    }

    private Command generation(int pool, long number) {
        return generation(pool, number, Map.of(1, 1));
    }

    private Command generation(int pool, long number, Map<Integer, Integer> weights) {
        return TestObjects.generation(pool, number, state.revision(), new TreeMap<>(weights), DIGEST, "test");
    }

    @Test
    void creatingGivesIdsFromOneAndCountsRevisions() {
        assertEquals(new Outcome.Done(1, 1), done(segment("p2", "10.20.0.0/24")));
        assertEquals(new Outcome.Done(1, 2), done(pool("web")));
        assertEquals(new Outcome.Done(1, 3), done(member("web", "p2", "be1", "10.20.0.2:8080")));
        assertEquals(new Outcome.Done(2, 4), done(member("web", "p2", "be2", "10.20.0.3:8080")));
        assertEquals(new Outcome.Done(1, 5), done(listener("web", "www", "192.0.2.10", 80)));
        Member be2 = state.model().members().get(2);
        assertEquals(
                new Member(2, 1, 1, "be2", MemberKey.parse("10.20.0.3:8080"), 1, AdminState.ENABLED)
                        .withMeta(ObjectMeta.NONE.withRevision(4)),
                be2);
    }

    @Test
    void namesAreUniquePerKind() {
        configure();
        refused(Cause.ALREADY_EXISTS, "segment.name", "segment 'p2'", segment("p2", "10.99.0.0/24"));
        refused(Cause.ALREADY_EXISTS, "pool.name", "pool 'web'", pool("web"));
        refused(
                Cause.ALREADY_EXISTS,
                "member.name",
                "member 'be1' in pool 'web'",
                member("web", "p2", "be1", "10.20.0.9:8080"));
        refused(Cause.ALREADY_EXISTS, "listener.name", "listener 'www'", listener("web", "www", "192.0.2.11", 80));
    }

    @Test
    void theSameMemberNameMayLiveInAnotherPoolButNotTheSameAddress() {
        configure();
        done(pool("api"));
        done(member("api", "p2", "be1", "10.20.0.2:9090"));
        refused(
                Cause.ALREADY_EXISTS,
                "member.address",
                "10.20.0.2:8080 as member 'be1'",
                member("api", "p2", "other", "10.20.0.2:8080"));
    }

    @Test
    void membersAtOneAddressHaveOneStaticMacAddress() {
        configure();
        done(pool("api"));
        done(member("api", "p2", "be1", "10.20.0.2:9090"));
        var mac = Optional.of(MacAddress.parse("02:00:00:00:00:07"));
        done(Command.setMemberMac("web", "be1", mac));
        assertEquals(mac, state.model().members().find(1).flatMap(Member::staticMac));
        done(Command.setMemberMac("api", "be1", mac));
        refused(
                Cause.INVALID,
                "member.static_mac",
                "member 'be1', which has the same address 10.20.0.2 and MAC address 02:00:00:00:00:07",
                Command.setMemberMac("api", "be1", Optional.of(MacAddress.parse("02:00:00:00:00:08"))));
        done(Command.setMemberMac("api", "be1", Optional.empty()));
        done(Command.setMemberMac("web", "be1", Optional.of(MacAddress.parse("02:00:00:00:00:08"))));
    }

    @Test
    void referencedObjectMustExist() {
        refused(Cause.NOT_FOUND, "segment.name", "segment 'p2'", new Command.DeleteSegment("p2"));
        refused(Cause.NOT_FOUND, "pool.name", "pool 'web'", new Command.DeletePool("web"));
        refused(Cause.NOT_FOUND, "listener.name", "listener 'www'", new Command.DeleteListener("www"));
        refused(Cause.NOT_FOUND, "member.pool", "pool 'web'", member("web", "p2", "be1", "10.20.0.2:8080"));
        refused(Cause.NOT_FOUND, "listener.pool", "pool 'web'", listener("web", "www", "192.0.2.10", 80));
        refused(Cause.NOT_FOUND, "generation.pool", "id 1", generation(1, 1));
        configure();
        refused(Cause.NOT_FOUND, "member.segment", "segment 'p9'", member("web", "p9", "be2", "10.20.0.3:8080"));
        refused(Cause.NOT_FOUND, "member.name", "member 'be9'", new Command.DeleteMember("web", "be9"));
        refused(
                Cause.NOT_FOUND,
                "member.name",
                "member 'be9'",
                Command.setMemberAdmin("web", "be9", AdminState.DRAINED));
        refused(Cause.NOT_FOUND, "member.pool", "pool 'api'", Command.setMemberWeight("api", "be1", 3));
    }

    @Test
    void objectInUseCannotBeDeleted() {
        configure();
        refused(Cause.IN_USE, "name", "used by member 'be1'", new Command.DeleteSegment("p2"));
        refused(Cause.IN_USE, "name", "used by listener 'www'", new Command.DeletePool("web"));
        done(new Command.DeleteListener("www"));
        refused(Cause.IN_USE, "name", "used by member 'be1'", new Command.DeletePool("web"));
        done(new Command.DeleteMember("web", "be1"));
        done(new Command.DeletePool("web"));
        done(new Command.DeleteSegment("p2"));
        assertTrue(state.model().pools().isEmpty());
        assertEquals(8, state.revision());
    }

    @Test
    void idsAreNotReused() {
        configure();
        done(new Command.DeleteListener("www"));
        done(new Command.DeleteMember("web", "be1"));
        done(new Command.DeletePool("web"));
        done(new Command.DeleteSegment("p2"));
        assertEquals(2, done(segment("p2", "10.20.0.0/24")).id());
        assertEquals(2, done(pool("web")).id());
        assertEquals(2, done(member("web", "p2", "be1", "10.20.0.2:8080")).id());
        assertEquals(2, done(listener("web", "www", "192.0.2.10", 80)).id());
    }

    @Test
    void createFailsAfterTheHighestIdWithoutIdReuse() {
        state = TestStates.before(Feature.ID_REUSE, state);
        configure();
        state = state.withLastIds(new LastIds(65_535, 65_535, 16_777_215, 65_535));
        refused(Cause.INVALID, "segment.id", "IDs are in use", segment("p3", "10.30.0.0/24"));
        refused(Cause.INVALID, "pool.id", "IDs are in use", pool("api"));
        refused(Cause.INVALID, "member.id", "IDs are in use", member("web", "p2", "be2", "10.20.0.3:8080"));
        state = StateMachine.apply(state, new Command.DeleteListener("www")).state();
        refused(Cause.INVALID, "listener.id", "IDs are in use", listener("web", "www", "192.0.2.10", 80));
    }

    @Test
    void theFeatureLevelNeverFallsAndIsNoConfiguration() {
        state = TestStates.atLevel(0);
        done(new Command.SetFeatureLevel(2));
        done(new Command.SetFeatureLevel(2));
        refused(
                Cause.STALE,
                "feature_level",
                "at feature level 2 and cannot go back to 1",
                new Command.SetFeatureLevel(1));
        assertEquals(2, state.featureLevel());
        assertEquals(0, state.revision());
        configure();
        assertEquals(2, state.featureLevel());
    }

    @Test
    void sourceNatServiceMayHaveItsVipInTheMembersSegment() {
        done(new Command.CreateSegment(new Segment(
                0,
                "lan",
                IpPrefix.parse("10.20.0.0/24"),
                new TreeMap<>(Map.of(new NodeId("n1"), IpAddress.parse("10.20.0.251"))))));
        done(pool("web"));
        done(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        done(member("web", "lan", "be1", "10.20.0.2:8080"));
        done(listener("web", "www", "10.20.0.77", 80));
        assertTrue(state.model().ownedVips().containsKey(IpAddress.parse("10.20.0.77")));
    }

    @Test
    void networksOfSegmentsMembersAndVipsFitTogether() {
        configure();
        refused(Cause.INVALID, "segment.prefix", "overlaps segment 'p2'", segment("p3", "10.20.0.128/25"));
        refused(Cause.INVALID, "segment.prefix", "overlaps segment 'p2'", segment("p3", "10.0.0.0/8"));
        refused(Cause.INVALID, "segment.prefix", "VIP 192.0.2.10 of listener 'www'", segment("p3", "192.0.2.0/24"));
        refused(
                Cause.INVALID,
                "member.address",
                "10.30.0.2 is outside segment 'p2' (10.20.0.0/24)",
                member("web", "p2", "be3", "10.30.0.2:8080"));
        done(pool("api"));
        refused(Cause.INVALID, "listener.vip", "would have no IPv4 gateway", listener("api", "api", "10.20.0.77", 80));
        refused(
                Cause.ALREADY_EXISTS,
                "listener.vip",
                "192.0.2.10 tcp 80 as listener 'www'",
                listener("api", "api", "192.0.2.10", 80));
        done(listener("api", "api", "192.0.2.10", 81));
    }

    @Test
    void weightsHaveLimits() {
        configure();
        refused(Cause.INVALID, "member.weight", "1001", Command.setMemberWeight("web", "be1", 1001));
        refused(Cause.INVALID, "member.weight", "-1", Command.setMemberWeight("web", "be1", -1));
        assertEquals(new Outcome.Done(1, 5), done(Command.setMemberWeight("web", "be1", 1000)));
        assertEquals(new Outcome.Done(1, 6), done(Command.setMemberWeight("web", "be1", 0)));
    }

    @Test
    void everyMemberMustGetAtLeastOneSlot() {
        configure();
        done(new Command.CreatePool(TestObjects.pool(
                0,
                "small",
                HashAlgoVersion.V2,
                256,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3))));
        done(member("small", "p2", "s1", "10.20.0.11:8080"));
        done(member("small", "p2", "s2", "10.20.0.12:8080"));
        refused(
                Cause.INVALID,
                "member.weight",
                "member 10.20.0.12:8080 with weight 1 of 301 would get less than one of 256 slots: use at least 512 slots",
                Command.setMemberWeight("small", "s1", 300));
        done(Command.setMemberWeight("small", "s1", 255));
        refused(Cause.INVALID, "member.weight", "less than one", member("small", "p2", "s3", "10.20.0.13:8080"));
    }

    @Test
    void noOpWriteKeepsTheRevision() {
        configure();
        ClusterState before = state;
        assertEquals(new Outcome.Done(1, 4), done(Command.setMemberAdmin("web", "be1", AdminState.ENABLED)));
        assertEquals(new Outcome.Done(1, 4), done(Command.setMemberWeight("web", "be1", 1)));
        assertSame(before, state);
        assertEquals(new Outcome.Done(1, 5), done(Command.setMemberAdmin("web", "be1", AdminState.DRAINED)));
    }

    @Test
    void aGenerationTakesAllMembersWithAtMostTheirWeight() {
        configure();
        done(member("web", "p2", "be2", "10.20.0.3:8080"));
        assertEquals(new Outcome.Done(1, 5), done(generation(1, 1, Map.of(1, 9, 77, 5))));
        PoolGeneration generation = state.generation(1).orElseThrow();
        assertEquals(
                new PoolGeneration(
                                1,
                                1,
                                5,
                                HashAlgoVersion.V1,
                                1024,
                                List.of(
                                        TableMember.full(1, MemberKey.parse("10.20.0.2:8080"), 1),
                                        new TableMember(2, MemberKey.parse("10.20.0.3:8080"), 1, 0)),
                                DIGEST,
                                "test",
                                GenerationCause.UNKNOWN,
                                List.of(),
                                PoolSettings.NONE,
                                0,
                                Remembered.NOTHING,
                                0,
                                Retention.NONE,
                                ReportedWeights.NONE,
                                LoadWeights.NONE,
                                Optional.empty())
                        .withSettings(new PoolSettings(new TreeMap<>(Map.of(
                                1, new PoolSettings.MemberSettings(1, AdminState.ENABLED, 1),
                                2, new PoolSettings.MemberSettings(1, AdminState.ENABLED, 1))))),
                generation);
        assertEquals(5, state.revision(), "a generation is no configuration change");
    }

    @Test
    void generationNeedsTheNextNumberAndSurvivesAConcurrentDrain() {
        configure();
        refused(Cause.STALE, "generation.number", "the next is 1", generation(1, 0));
        refused(Cause.STALE, "generation.number", "the next is 1", generation(1, 2));
        done(generation(1, 1));
        refused(Cause.STALE, "generation.number", "the next is 2", generation(1, 1));
        Command planned = generation(1, 2);
        done(Command.setMemberAdmin("web", "be1", AdminState.DRAINED));
        done(planned);
        assertEquals(2, state.generationNumber(1));
    }

    @Test
    void aNegativeEffectiveWeightIsRefused() {
        configure();
        refused(Cause.INVALID, "generation.effective_weights", "-3 of member 1", generation(1, 1, Map.of(1, -3)));
    }

    @Test
    void historyIsBoundedAndGoesWithItsPool() {
        configure();
        for (int number = 1; number <= ClusterState.HISTORY_MAX + 6; number++) {
            done(generation(1, number));
        }
        List<PoolGeneration> history = state.history().get(1);
        assertEquals(
                List.of(ClusterState.HISTORY_MAX, 7L, 70L),
                history == null
                        ? List.of()
                        : List.of(
                                history.size(),
                                history.getFirst().number(),
                                history.getLast().number()));
        done(new Command.DeleteListener("www"));
        done(new Command.DeleteMember("web", "be1"));
        done(new Command.DeletePool("web"));
        assertTrue(state.history().isEmpty());
    }
}
