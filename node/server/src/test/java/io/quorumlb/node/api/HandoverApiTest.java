package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.plan.Plan;
import io.quorumlb.consensus.plan.Planner;
import io.quorumlb.consensus.plan.Verdict;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.write.Warnings;
import io.quorumlb.node.core.ClusterFixture;
import io.quorumlb.node.core.FakeLog;
import io.quorumlb.node.core.NodeCore;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.RunningHandover;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the API's reports of handovers in the connection table. */
class HandoverApiTest {
    private final FakeLog log = new FakeLog();

    HandoverApiTest() {
        ClusterFixture.configure(log);
        log.operator(
                new Command.CreatePool(TestObjects.pool(0, "green", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        log.operator(member("g1", "10.20.0.9:8080"));
        plan("web");
        plan("green");
    }

    private static Command member(String name, String key) {
        return new Command.CreateMember(
                "green", "p2", new Member(0, 0, 0, name, MemberKey.parse(key), 1, AdminState.ENABLED));
    }

    private void plan(String pool) {
        SortedMap<Integer, Verdict> verdicts = new TreeMap<>();
        log.state().model().members().keySet().forEach(id -> verdicts.put(id, new Verdict.Up(3)));
        Plan plan = Planner.unguarded(
                log.state(), log.state().model().pool(pool).orElseThrow(), TestObjects.view(verdicts));
        log.operator(assertInstanceOf(Plan.Commit.class, plan).command());
    }

    private Command move(Traffic traffic) {
        return new Command.SetListener(
                "green", log.state().model().listener("web-http").orElseThrow().withTraffic(traffic));
    }

    private NodeState node() {
        var now = new MonotonicTime(0);
        return NodeCore.step(
                        NodeState.initial(ClusterFixture.settings(ClusterFixture.N1, 1), now),
                        List.of(new NodeEvent.LogAdvanced(1, log.state())),
                        now)
                .state();
    }

    private List<String> warnings(Command command) {
        return Warnings.between(node(), StateMachine.apply(log.state(), command).state());
    }

    @Test
    void moveWarnsOnlyWhenTheFormerPoolIsDeleted() {
        Command move = move(Traffic.port(Protocol.TCP, 80));
        assertEquals(List.of(), warnings(move));
        log.operator(move);
        List.of("be1", "be2", "be3", "be4").forEach(member -> log.operator(new Command.DeleteMember("web", member)));
        assertEquals(
                List.of("listener web-http loses its remaining connections in pool web, which is deleted"),
                warnings(new Command.DeletePool("web")));
    }

    @Test
    void memberWhoseRepliesAnotherListenerWouldTakeWarns() {
        Traffic range = Traffic.range(Protocol.TCP, 80, 90);
        log.operator(move(range));
        Command sameServer = member("g2", "10.20.0.2:9090");
        assertEquals(List.of(), warnings(sameServer));
        log.operator(new Command.CreateListener(
                "green",
                TestObjects.listener(0, "other", IpAddress.parse("10.99.0.11"), Protocol.TCP, 80, 0)
                        .withTraffic(range)));
        List<String> warnings = warnings(sameServer);
        assertEquals(1, warnings.size());
        assertTrue(
                warnings.getFirst().contains("in pool web, because the switches could not tell"), warnings::toString);
    }

    @Test
    void poolListingDescribesTheHandover() {
        log.operator(move(Traffic.port(Protocol.TCP, 80)));
        log.operator(new Command.DeleteMember("web", "be1"));
        plan("web");
        int tracked = (int) Listings.slots(node(), "web").getEldersList().stream()
                .filter(owner -> owner != 0)
                .count();
        assertTrue(tracked >= 256);
        assertEquals(
                RunningHandover.newBuilder()
                        .setPool("web")
                        .setTrackedSlots(tracked)
                        .setSlots(1024)
                        .addListeners("web-http")
                        .addDeletedMembers("10.20.0.2:8080")
                        .addConnectedPools("green")
                        .setTimeoutMillis(3_600_000)
                        .build(),
                Listings.pools(node(), ListPoolsRequest.getDefaultInstance()).getHandovers(0));
    }
}
