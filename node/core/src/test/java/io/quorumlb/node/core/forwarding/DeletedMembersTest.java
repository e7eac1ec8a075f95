package io.quorumlb.node.core.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.FakeLog;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeletedMembersTest {
    private static final int API = 2;

    private final FakeLog log = new FakeLog();

    DeletedMembersTest() {
        ClusterFixture.configure(log);
        log.operator(
                new Command.CreatePool(TestObjects.pool(0, "api", HashAlgoVersion.V1, 1024, ClusterFixture.MONITOR)));
    }

    private Model model() {
        return log.state().model();
    }

    private static ServedPool pool(int id, ServedMember... members) {
        SlotTable table = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V1, id, 1024, List.of()));
        return new ServedPool(
                id, 1, table.digest(), table, List.of(members), Optional.empty(), SwitchIntent.PoolStatus.SERVING);
    }

    private static ServedMember member(int id, String key) {
        MemberKey parsed = MemberKey.parse(key);
        return new ServedMember(id, parsed.address(), parsed.port(), "p2", Optional.empty());
    }

    private static List<Integer> ids(List<ServedPool> pools) {
        List<Integer> ids = new ArrayList<>();
        pools.forEach(pool -> pool.members().forEach(member -> ids.add(member.id())));
        return ids;
    }

    private void listener(String name, String pool, String vip, Traffic traffic) {
        log.operator(new Command.CreateListener(pool, TestObjects.listener(0, name, IpAddress.parse(vip), traffic, 0)));
    }

    @Test
    void configuredMembersAreKept() {
        var pools = List.of(pool(ClusterFixture.WEB, member(1, "10.20.0.2:8080"), member(2, "10.30.0.2:8080")));
        assertEquals(pools, withoutConflicts(log.state(), pools));
    }

    @Test
    void deletedMemberStaysWhileItsReplyKeyIsFree() {
        log.operator(new Command.DeleteMember("web", "be1"));
        var pools = List.of(pool(ClusterFixture.WEB, member(1, "10.20.0.2:8080"), member(2, "10.30.0.2:8080")));
        assertEquals(List.of(1, 2), ids(withoutConflicts(log.state(), pools)));
    }

    @Test
    void deletedMemberYieldsToALaterConfiguredOne() {
        log.operator(new Command.DeleteMember("web", "be1"));
        listener("api", "api", "10.99.0.20", new Traffic.Everything());
        log.operator(new Command.CreateMember(
                "api", "p2", new Member(0, 0, 0, "be1", MemberKey.parse("10.20.0.2:9000"), 1, AdminState.ENABLED)));
        int created = model().member(API, "be1").orElseThrow().id();
        var pools = List.of(
                pool(ClusterFixture.WEB, member(1, "10.20.0.2:8080"), member(2, "10.30.0.2:8080")),
                pool(API, member(created, "10.20.0.2:9000")));
        assertEquals(List.of(2, created), ids(withoutConflicts(log.state(), pools)));
    }

    @Test
    void recreatedMemberCoexistsWithItsDeletedEntry() {
        log.operator(new Command.DeleteMember("web", "be1"));
        log.operator(new Command.CreateMember(
                "web", "p2", new Member(0, 0, 0, "be1", MemberKey.parse("10.20.0.2:8080"), 1, AdminState.ENABLED)));
        int created = model().member(ClusterFixture.WEB, "be1").orElseThrow().id();
        var pools = List.of(pool(ClusterFixture.WEB, member(1, "10.20.0.2:8080"), member(created, "10.20.0.2:8080")));
        assertEquals(List.of(1, created), ids(withoutConflicts(log.state(), pools)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedMemberStaysWhenItsServerJoinsTheFallbackPool(boolean sharedPort) {
        if (sharedPort) {
            listener("second", "web", "10.99.0.20", Traffic.port(Protocol.TCP, 80));
            assertEquals(2, model().listenersReaching(ClusterFixture.WEB).size());
        }
        log.operator(new Command.DeleteMember("web", "be1"));
        log.operator(new Command.CreateMember(
                "api", "p2", new Member(0, 0, 0, "be1", MemberKey.parse("10.20.0.2:8080"), 1, AdminState.ENABLED)));
        String listener =
                model().listenersReaching(ClusterFixture.WEB).getFirst().name();
        log.operator(new Command.SetWhenEmpty(listener, new EmptyPolicy.FallbackPool("api")));
        assertEquals(1, model().listenersReaching(API).size());
        int created = model().member(API, "be1").orElseThrow().id();
        var pools = List.of(
                pool(ClusterFixture.WEB, member(1, "10.20.0.2:8080")), pool(API, member(created, "10.20.0.2:8080")));
        assertEquals(List.of(1, created), ids(withoutConflicts(log.state(), pools)));
    }

    @Test
    void firstOfTwoConflictingDeletedMembersStays() {
        listener("api", "api", "10.99.0.20", new Traffic.Everything());
        var pools = List.of(
                pool(ClusterFixture.WEB, member(91, "10.20.0.9:8080")), pool(API, member(92, "10.20.0.9:8080")));
        assertEquals(List.of(91), ids(withoutConflicts(log.state(), pools)));
    }

    @Test
    void deletedMemberOfAnotherFamilyIsDropped() {
        listener("api", "api", "2001:db8::20", new Traffic.Everything());
        var pools = List.of(pool(API, member(92, "10.20.0.9:8080")));
        assertEquals(List.of(), ids(withoutConflicts(log.state(), pools)));
    }

    private static List<ServedPool> withoutConflicts(ClusterState cluster, List<ServedPool> pools) {
        var byId = new TreeMap<Integer, ServedPool>();
        pools.forEach(pool -> byId.put(pool.id(), pool));
        IdMap<ServedPool> serving = IdMap.of(byId);
        return DeletedMembers.resolve(
                        cluster,
                        serving,
                        DeletedMembers.updatePools(new TreeSet<>(), byId.navigableKeySet(), cluster.model(), serving))
                .pools();
    }
}
