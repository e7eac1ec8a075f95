package io.quorumlb.consensus.plan;

import static io.quorumlb.consensus.plan.PoolFixture.DOWN;
import static io.quorumlb.consensus.plan.PoolFixture.UP;
import static io.quorumlb.consensus.plan.PoolFixture.WEB;
import static io.quorumlb.consensus.plan.TrackedPools.WWW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.generation.HandoverGroup;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.SlotMapping;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListenerHandoversTest {
    private static final SlotMapping ORIGINAL =
            new SlotMapping(WEB, false, HashFields.FIVE_TUPLE, SlotFunction.MULTIPATH);

    private final TrackedPools cluster = new TrackedPools(2);
    private final PoolFixture web = cluster.web;
    private final int green = cluster.pool("green", HashAlgoVersion.V2, 11, 12);

    private void move(String pool) {
        cluster.setListener("www", pool, listener -> listener);
        finishStepOne();
    }

    private void finishStepOne() {
        web.apply(new Command.MoveListeners(web.state.handovers().revision()));
    }

    private Optional<Integer> heldPool() {
        return web.state.heldMapping(WWW).map(SlotMappingChange.Held::pool);
    }

    private SlotMappingChange change() {
        return web.state.handovers().listeners().find(WWW).orElseThrow();
    }

    private Set<Integer> poolsInHandover() {
        return web.state.handovers().pools().keySet();
    }

    private void see(Verdict verdict) {
        web.see(verdict, 1, 2);
        web.commit();
    }

    @Test
    void clientAffinityChangesTheHashInAHandover() {
        cluster.set(PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofMinutes(5))));
        assertEquals(ORIGINAL, change().previous());
        finishStepOne();
        cluster.end(WEB);
        cluster.set(PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofMinutes(6))));
        assertEquals(Set.of(), poolsInHandover());
        cluster.set(PoolFields.AFFINITY_TIMEOUT.to(Optional.empty()));
        assertEquals(HashFields.SOURCE_ADDRESS, change().previous().hash());
    }

    @Test
    void movesKeepTheFirstMappingAndAllPools() {
        int blue = cluster.pool("blue", HashAlgoVersion.V2, 21);
        move("green");
        move("blue");
        assertEquals(
                new SlotMappingChange(ORIGINAL, new TreeSet<>(List.of(WEB, green, blue)), 0, Optional.empty()),
                change());
        assertEquals(Set.of(WEB, green, blue), poolsInHandover());
        assertEquals(List.of(WWW), web.state.listenerOrder(green));
    }

    @Test
    void listenerKeepsItsPoolUntilTheNodesTrackItsLastChange() {
        cluster.pool("blue", HashAlgoVersion.V2, 21);
        cluster.setListener("www", "green", listener -> listener);
        var first = new Command.MoveListeners(web.state.handovers().revision());
        cluster.setListener("www", "blue", listener -> listener);
        web.apply(first);
        cluster.end(poolsInHandover().toArray(Integer[]::new));
        assertEquals(Optional.of(WEB), heldPool());
        finishStepOne();
        assertEquals(Optional.empty(), heldPool());
        cluster.setListener("www", "green", listener -> listener);
        assertEquals(Optional.empty(), heldPool(), "the nodes track it in that pool already");
    }

    @Test
    void listenerDoesNotWaitOnAPoolWhoseMembersFail() {
        cluster.setListener("www", "green", listener -> listener);
        assertEquals(Optional.of(WEB), heldPool());
        see(DOWN);
        assertEquals(Optional.empty(), heldPool());
    }

    @Test
    void stepOneOfAGenerationTracksTheListenersThatWillFallBack() {
        web.apply(new Command.SetWhenEmpty("www", new EmptyPolicy.FallbackPool("green")));
        web.drain(1, 2);
        var planned = assertInstanceOf(Plan.Commit.class, web.plan()).command();
        web.apply(new Command.TrackSlots(planned));
        var prepared = new SlotMappingChange(ORIGINAL, new TreeSet<>(List.of(WEB, green)), 0, Optional.empty());
        assertEquals(prepared, change());
        assertEquals(
                web.state,
                StateMachine.apply(web.state, new Command.TrackSlots(planned)).state());
        web.apply(planned);
        assertEquals(prepared, change());
    }

    @Test
    void formerPoolStillTracksItsSlots() {
        SlotTable before = web.current().build();
        move("green");
        web.drain(1);
        web.commit();
        assertEquals(before, cluster.unknownConnections(WEB));
    }

    @Test
    void connectedPoolsEndOnlyTogether() {
        move("green");
        cluster.end(green);
        assertEquals(Set.of(WEB, green), poolsInHandover());
        ClusterState before = web.state;
        cluster.end(WEB, green);
        assertEquals(Set.of(), poolsInHandover());
        assertEquals(Map.of(), web.state.handovers().listeners());
        assertEquals(List.of(), web.state.listenerOrder(WEB));
        assertEquals(Set.of(WEB, green), web.state.poolsChangedSince(before));
    }

    @Test
    void timeoutIsTheLargestThatApplies() {
        cluster.set(PoolFields.UDP_IDLE_TIMEOUT.to(Duration.ofHours(3)));
        cluster.set(PoolFields.TCP_IDLE_TIMEOUT.to(Duration.ofHours(2)));
        move("green");
        assertEquals(Duration.ofHours(2), HandoverGroup.of(web.state, green).timeout(web.state));
        cluster.listen("dns", "web", Protocol.UDP, 53);
        assertEquals(Duration.ofHours(3), HandoverGroup.of(web.state, green).timeout(web.state));
        cluster.end(WEB, green);
        cluster.set(PoolFields.UDP_IDLE_TIMEOUT.to(Duration.ofSeconds(30)));
        assertEquals(Duration.ofSeconds(30), HandoverGroup.of(web.state, WEB).timeout(web.state));
        cluster.set(PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofMinutes(5))));
        assertEquals(Duration.ofMinutes(5), HandoverGroup.of(web.state, WEB).timeout(web.state));
    }

    @Test
    void leavingTheFallbackPoolKeepsItsConnections() {
        web.apply(new Command.SetWhenEmpty("www", new EmptyPolicy.FallbackPool("green")));
        see(DOWN);
        assertEquals(Set.of(), poolsInHandover(), "no member of web has connections left");
        see(UP);
        assertEquals(green, change().previous().pool());
        assertEquals(Set.of(WEB, green), poolsInHandover());
    }

    @Test
    void enteringTheFallbackPoolKeepsTheConnectionsOfDrainedMembers() {
        web.apply(new Command.SetWhenEmpty("www", new EmptyPolicy.FallbackPool("green")));
        web.drain(1, 2);
        web.commit();
        assertEquals(ORIGINAL, change().previous());
        assertEquals(
                Set.of(1, 2), cluster.unknownConnections(WEB).slotsByMember().keySet());
    }

    @Test
    void listenerThatBeginsToRejectKeepsTheConnectionsOfDrainedMembers() {
        web.apply(new Command.SetWhenEmpty("www", new EmptyPolicy.Reject()));
        assertEquals(Map.of(), web.state.handovers().listeners());
        web.drain(1, 2);
        web.commit();
        assertEquals(ORIGINAL, change().previous());
    }

    @Test
    void leavingTheFailOpenTableTracksOnlyListenersWithTcp() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        web.apply(new Command.SetWhenEmpty("www", new EmptyPolicy.FailOpen()));
        web.apply(new Command.SetWhenEmpty("dns", new EmptyPolicy.FailOpen()));
        see(DOWN);
        see(UP);
        assertTrue(change().previous().failOpen());
        assertEquals(Set.of(WWW), web.state.handovers().listeners().keySet());
    }

    @Test
    void listenerLearnsItsUdpFlowsWhenItBeginsToRememberThemAndNeverAgain() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        cluster.setListener("dns", "web", listener -> listener.withAffinity(Affinity.REMEMBERED));
        assertEquals(
                ORIGINAL,
                web.state.handovers().listeners().find(2).orElseThrow().previous());
        assertEquals(Optional.empty(), web.state.heldMapping(2));
        web.apply(new Command.EndLearning(web.state.handovers().oldestLearning().orElseThrow()));
        cluster.end(WEB);
        assertEquals(Set.of(), poolsInHandover());

        cluster.setListener("dns", "green", listener -> listener);
        assertEquals(Set.of(WEB, green), poolsInHandover());
        assertEquals(OptionalLong.empty(), web.state.handovers().oldestLearning());
    }

    @Test
    void olderLevelsRememberUdpFlowsWithoutAHandover() {
        web.state = TestStates.before(Feature.AFFINITY_HANDOVER, web.state);
        cluster.listen("dns", "web", Protocol.UDP, 53);
        cluster.setListener("dns", "web", listener -> listener.withAffinity(Affinity.REMEMBERED));
        assertEquals(Set.of(), poolsInHandover());
    }

    @Test
    void otherHashLearnsUdpFlowsOnce() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        cluster.setListener("dns", "web", listener -> listener.withHash(HashFields.SOURCE_ADDRESS));
        assertEquals(
                ORIGINAL,
                web.state.handovers().listeners().find(2).orElseThrow().previous());
        web.apply(new Command.EndLearning(web.state.handovers().oldestLearning().orElseThrow()));
        cluster.setListener("dns", "green", listener -> listener);
        assertEquals(OptionalLong.empty(), web.state.handovers().oldestLearning());
    }

    @Test
    void slotFunctionConcernsOnlyTheListenersThatUseIt() {
        cluster.listen("dns", "green", Protocol.UDP, 53);
        web.apply(new Command.SetSlotFunction(SlotFunction.DP_HASH));
        assertEquals(ORIGINAL, change().previous());
        assertEquals(Set.of(WEB), poolsInHandover());
    }

    @Test
    void packetMarkConcernsAllListenersAndWaitsUntilTheyAreTracked() {
        cluster.listen("dns", "green", Protocol.UDP, 53);
        web.apply(new Command.SetSlotFunction(SlotFunction.PACKET_MARK));
        assertEquals(Set.of(WEB, green), poolsInHandover());
        assertEquals(
                Optional.of(SlotFunction.MULTIPATH), web.state.heldMapping(WWW).map(SlotMappingChange.Held::function));
        web.apply(new Command.MoveListeners(web.state.handovers().revision()));
        assertEquals(Optional.empty(), web.state.heldMapping(WWW));

        web.apply(new Command.EndHandovers(
                new TreeSet<>(poolsInHandover()), web.state.handovers().revision()));
        web.apply(new Command.SetSlotFunction(SlotFunction.MULTIPATH));
        assertEquals(
                Optional.of(SlotFunction.PACKET_MARK),
                web.state.heldMapping(WWW).map(SlotMappingChange.Held::function));
        assertEquals(
                web.state.handovers(),
                SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state)).handovers());
    }

    @Test
    void deletedFormerPoolLeavesTheHandover() {
        move("green");
        web.apply(new Command.Batch(List.of(
                new Command.DeleteMember("web", "be1"),
                new Command.DeleteMember("web", "be2"),
                new Command.DeletePool("web"))));
        assertEquals(green, change().previous().pool());
        assertEquals(Set.of(green), change().pools());
        assertEquals(Set.of(green), poolsInHandover());
        assertEquals(Map.of(), web.state.handovers().listenerOrders());
    }

    @Test
    void anotherForwardingModeEndsTheHandover() {
        move("green");
        var gateways = new TreeMap<>(Map.of(new NodeId("n1"), IpAddress.parse("10.20.0.251")));
        web.apply(new Command.SetSegmentGateways(new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), gateways)));
        web.apply(new Command.UpdatePool("green", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        assertEquals(Map.of(), web.state.handovers().listeners());
        assertEquals(List.of(), web.state.listenerOrder(WEB));
        assertFalse(web.state.isInHandover(green));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void formerPoolEndsItsHandoverWhenAModeChangeLeavesItWithoutListeners(boolean previousLevel) {
        if (previousLevel) {
            web.state = TestStates.before(Feature.ABANDONED_HANDOVERS, web.state);
        }
        web.drain(1);
        web.commit();
        move("green");
        var gateways = new TreeMap<>(Map.of(new NodeId("n1"), IpAddress.parse("10.20.0.251")));
        web.apply(new Command.SetSegmentGateways(new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), gateways)));
        web.apply(new Command.UpdatePool("green", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        assertEquals(previousLevel, web.state.isInHandover(WEB));
    }

    @Test
    void formerPoolYieldsOnlyToAnotherListenerWithTheSameReplies() {
        Traffic range = Traffic.range(Protocol.TCP, 80, 90);
        cluster.setListener("www", "green", listener -> listener.withTraffic(range));
        web.apply(new Command.CreateMember(
                "green", "p2", new Member(0, 0, 0, "g", MemberKey.parse("10.20.0.1:9090"), 1, AdminState.ENABLED)));
        assertEquals(Set.of(WEB, green), change().pools());
        web.apply(new Command.CreateListener(
                "green",
                TestObjects.listener(0, "second", IpAddress.parse("10.99.0.11"), Protocol.TCP, 80, 0)
                        .withTraffic(range)));
        assertEquals(Set.of(green), change().pools());
        assertEquals(List.of(), web.state.listenerOrder(WEB));
    }

    @Test
    void listenersAreOrderedByTheTimeAtWhichTheyReachedThePool() {
        cluster.listen("second", "green", Protocol.TCP, 81);
        move("green");
        assertEquals(List.of(2, WWW), web.state.listenerOrder(green));
        cluster.end(WEB, green);
        cluster.setListener("second", "green", listener -> listener.withConnectionRate(5));
        assertEquals(List.of(2, WWW), web.state.listenerOrder(green));
        int ownPort = web.state.model().membersOf(green).getFirst().key().port();
        var explicit = new Traffic.Ports(Protocol.TCP, new PortRange(81, 81), OptionalInt.of(ownPort));
        cluster.setListener("second", "green", listener -> listener.withTraffic(explicit));
        assertEquals(List.of(2, WWW), web.state.listenerOrder(green));
        cluster.setListener("second", "green", listener -> listener.withTraffic(Traffic.port(Protocol.TCP, 82)));
        assertEquals(List.of(WWW, 2), web.state.listenerOrder(green));
    }
}
