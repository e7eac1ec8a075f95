package io.quorumlb.consensus.plan;

import static io.quorumlb.consensus.plan.PoolFixture.DOWN;
import static io.quorumlb.consensus.plan.PoolFixture.UP;
import static io.quorumlb.consensus.plan.PoolFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.pool.Handovers;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotHandoversTest {
    private final TrackedPools cluster = new TrackedPools(4);
    private final PoolFixture web = cluster.web;
    private final SlotTable original = web.current().build();

    private void drain(int member) {
        web.drain(member);
        web.commit();
    }

    private void see(Verdict verdict, int... members) {
        web.see(verdict, members);
        web.commit();
    }

    private void upgrade(int slots) {
        web.apply(new Command.PreparePoolUpgrade("web", HashAlgoVersion.V2, slots));
        var plan = UpgradePlan.of(web.state, web.current(), HashAlgoVersion.V2, slots);
        assertEquals(
                plan.movement().moved(),
                plan.kept().values().stream().mapToInt(Integer::intValue).sum());
        web.apply(plan.command());
    }

    private int slotsOf(int member) {
        return original.slotsByMember().getOrDefault(member, 0);
    }

    private void assertKeepsSlots(int member) {
        SlotTable unknown = cluster.unknownConnections(WEB);
        assertTrue(web.state.membersWithConnections(WEB).contains(member));
        assertTrue(IntStream.range(0, original.slots())
                .allMatch(slot -> original.owner(slot) != member || unknown.owner(slot) == member));
    }

    private List<Integer> learning() {
        return cluster.handover(WEB).learning().values().stream()
                .flatMap(List::stream)
                .sorted()
                .toList();
    }

    @Test
    void tagIsSetOnceAndNeverPrinted() {
        var again = new Command.SetConnectionTag(77_777);
        assertInstanceOf(
                Outcome.Rejected.class, StateMachine.apply(web.state, again).outcome());
        assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(again, 1));
        ClusterState tagged = StateMachine.apply(TestStates.latest().withHandovers(Handovers.NONE), again)
                .state();
        assertEquals(OptionalLong.of(77_777), tagged.connectionTag());
        assertFalse((again + " " + tagged).contains("77777"));
    }

    @Test
    void drainTracksExactlyTheMovedSlots() {
        drain(1);
        assertEquals(slotsOf(1), cluster.handover(WEB).trackedSlots());
        assertEquals(original, cluster.unknownConnections(WEB));
        assertEquals(0, web.current().handoverFrom());
    }

    @Test
    void previousOwnersOutlastTheGenerationHistory() {
        drain(1);
        int epoch = cluster.handover(WEB).epoch();
        for (int step = 0; step < 2 * ClusterState.HISTORY_MAX; step++) {
            web.apply(Command.setMemberWeight("web", "be2", 2 + step % 5));
            web.commit();
        }
        assertEquals(original, cluster.unknownConnections(WEB));
        assertEquals(epoch, cluster.handover(WEB).epoch());
    }

    @Test
    void slotsOfAFailedMemberAreNotTracked() {
        see(DOWN, 1);
        assertFalse(web.state.isInHandover(WEB));
        drain(2);
        see(DOWN, 3);
        assertFalse(cluster.unknownConnections(WEB).slotsByMember().containsKey(3));
        assertKeepsSlots(2);
    }

    @Test
    void lostPreviousOwnerIsReplacedAndItsSlotsStayTracked() {
        drain(1);
        drain(2);
        long revision = cluster.handover(WEB).revision();
        web.apply(new Command.DeleteMember("web", "be1"));
        assertEquals(
                Set.of(2, 3, 4), cluster.unknownConnections(WEB).slotsByMember().keySet());
        assertKeepsSlots(2);
        assertEquals(slotsOf(1) + slotsOf(2), cluster.handover(WEB).trackedSlots());
        assertEquals(revision, cluster.handover(WEB).revision());
    }

    @Test
    void deadlineOfTheOnlyDrainEndsTheHandover() {
        web.apply(new Command.DrainMember("web", "be1", OptionalLong.of(60_000)));
        web.commit();
        web.apply(new Command.AdvanceClock(59_000));
        assertTrue(web.state.isInHandover(WEB));
        web.apply(new Command.AdvanceClock(60_000));
        assertFalse(web.state.isInHandover(WEB));
    }

    @Test
    void deadlineThatExpiresDuringStepOneStillCutsTheConnections() {
        web.apply(new Command.DrainMember("web", "be1", OptionalLong.of(1_000)));
        web.apply(new Command.TrackSlots(
                assertInstanceOf(Plan.Commit.class, web.plan()).command()));
        web.apply(new Command.AdvanceClock(1_000));
        assertEquals(web.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state)));
        web.commit();
        assertEquals(Set.of(2, 3, 4), web.state.membersWithConnections(WEB));
        assertFalse(web.state.isInHandover(WEB));
        assertEquals(Set.of(), web.state.handovers().cut());
    }

    @Test
    void interimOwnersKeepTheHandoverOpenWithoutThePreviousOwner() {
        drain(1);
        web.apply(Command.setMemberAdmin("web", "be1", AdminState.ENABLED));
        web.commit();
        see(DOWN, 1);
        assertEquals(slotsOf(1), cluster.handover(WEB).trackedSlots());
    }

    @Test
    void drainedMemberKeepsItsSlotsWhileThePoolIsEmpty() {
        drain(1);
        see(DOWN, 2, 3, 4);
        assertTrue(web.state.empty(WEB));
        assertKeepsSlots(1);
        see(UP, 2);
        assertKeepsSlots(1);
    }

    @Test
    void failedMembersKeepTheirSlotsThroughAnOutageWithOnFailureDrain() {
        cluster.set(PoolFields.ON_FAILURE.to(OnFailure.DRAIN));
        see(DOWN, 1, 2, 3, 4);
        see(UP, 3);
        assertEquals(original, cluster.unknownConnections(WEB));
        assertEquals(Set.of(1, 2, 4), web.current().retention().failed());
    }

    @Test
    void deletedMemberKeepsItsConnectionsUntilTheEnd() {
        web.apply(new Command.DeleteMember("web", "be1"));
        web.commit();
        drain(2);
        assertKeepsSlots(1);
        assertEquals(Set.of(1), web.state.deletedMembers(WEB).keySet());
        cluster.end(WEB);
        assertFalse(web.state.membersWithConnections(WEB).contains(1));
    }

    @Test
    void versionOneTableKeepsCollateralSlotsAndADeletedMember() {
        int old = cluster.pool("old", HashAlgoVersion.V1, 11, 12, 13, 14, 15);
        cluster.listen("old", "old", Protocol.TCP, 81);
        SlotTable before = cluster.unknownConnections(old);
        web.apply(new Command.DeleteMember("old", "h11"));
        cluster.commit("old");
        cluster.add("old", 16);
        cluster.commit("old");
        assertEquals(before, cluster.unknownConnections(old));

        int deleted = web.state.deletedMembers(old).firstKey();
        web.deleted.add(deleted);
        web.unreachable.add(deleted);
        cluster.commit("old");
        assertFalse(cluster.unknownConnections(old).slotsByMember().containsKey(deleted));
    }

    @Test
    void slotCountChangesKeepTheLargestTable() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        upgrade(256);
        assertEquals(original, cluster.unknownConnections(WEB));
        List<Integer> before = learning();
        upgrade(4096);
        assertEquals(original.spread(4096), cluster.unknownConnections(WEB));
        assertTrue(before.stream().allMatch(slot -> learning().containsAll(List.of(slot, slot + 3072))));
        assertEquals(cluster.handover(WEB).trackedSlots(), learning().size());
    }

    @Test
    void stepOneTracksTheSameSlotsWithoutMovingThem() {
        web.drain(1);
        var planned = assertInstanceOf(Plan.Commit.class, web.plan()).command();
        web.apply(new Command.TrackSlots(planned));
        PoolHandover prepared = cluster.handover(WEB);
        assertEquals(original, web.current().build());
        assertEquals(slotsOf(1), prepared.trackedSlots());
        web.apply(new Command.TrackSlots(planned));
        assertEquals(prepared, cluster.handover(WEB));

        web.apply(planned);
        assertEquals(prepared.withRevision(prepared.revision() + 1), cluster.handover(WEB));
        assertInstanceOf(
                Outcome.Rejected.class,
                StateMachine.apply(web.state, new Command.TrackSlots(planned)).outcome());
    }

    @Test
    void learningEndsPerSlotAndDoesNotStartAgain() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        drain(1);
        List<Integer> first = learning();
        long revision = web.state.handovers().revision();
        drain(2);
        web.apply(new Command.EndLearning(revision));
        assertEquals(slotsOf(1), first.size());
        assertEquals(slotsOf(2), learning().size());
        assertTrue(Collections.disjoint(first, learning()));
    }

    @Test
    void startOfANewPoolTracksOnlyTcp() {
        web.apply(new Command.DeleteListener("www"));
        cluster.listen("dns", "web", Protocol.UDP, 53);
        web.add(5);
        web.apply(new PoolStart(web.current(), false)
                .adjust(
                        web.state,
                        assertInstanceOf(Plan.Commit.class, web.plan()).command()));
        assertFalse(web.state.isInHandover(WEB));
        cluster.listen("www", "web", Protocol.TCP, 80);
        web.add(6);
        web.apply(new PoolStart(web.current(), false)
                .adjust(
                        web.state,
                        assertInstanceOf(Plan.Commit.class, web.plan()).command()));
        assertTrue(cluster.handover(WEB).trackedSlots() > 0);
        assertEquals(List.of(), learning());
    }

    @Test
    void endSparesAHandoverThatHasChangedAndTheNextHasAnotherEpoch() {
        drain(1);
        PoolHandover seen = cluster.handover(WEB);
        drain(2);
        web.apply(new Command.RecordUnconfirmed(new TreeSet<>(List.of(new NodeId("n3")))));
        web.apply(new Command.EndHandovers(new TreeSet<>(List.of(WEB)), seen.revision()));
        assertTrue(web.state.isInHandover(WEB));
        assertEquals(
                Set.of(new NodeId("n3")), web.state.handovers().unconfirmed().keySet());
        cluster.end(WEB);
        assertFalse(web.state.isInHandover(WEB));
        assertEquals(Map.of(), web.state.handovers().unconfirmed());
        drain(3);
        assertNotEquals(seen.epoch(), cluster.handover(WEB).epoch());
    }

    @Test
    void poolWithoutListenersTracksNothing() {
        web.apply(new Command.DeleteListener("www"));
        drain(1);
        assertFalse(web.state.isInHandover(WEB));
    }

    @Test
    void changeWithoutTheConnectionTableStartsNoHandover() {
        web.state = web.state.withHandovers(Handovers.NONE);
        drain(1);
        assertEquals(0, web.current().handoverFrom());
        assertFalse(web.state.isInHandover(WEB));
    }

    @Test
    void storedLevelOneHandoverReplaysAndThenEndsWithTheSameTable() {
        web.state = web.state.withHandovers(Handovers.NONE);
        web.drain(1);
        web.apply(assertInstanceOf(Plan.Commit.class, web.plan()).command().withHandoverFrom(1));
        web.apply(new Command.SetConnectionTag(1));
        assertEquals(1, web.current().handoverFrom());
        assertFalse(web.state.usesConnectionTable(WEB));

        web.moment = PoolView.Phase.SETTLING;
        assertEquals(0, web.commit().movement().moved());
        assertEquals("the handover from before the upgrade ends", web.current().reason());
        assertFalse(web.state.isInHandover(WEB));
        web.moment = PoolView.Phase.FREE;
        assertInstanceOf(Plan.Keep.class, web.plan());
        drain(3);
        assertTrue(cluster.handover(WEB).trackedSlots() > 0);
    }

    @Test
    void mixedPoolKeepsTcpAndReleasesUdpOfAFailedMember() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        cluster.set(PoolFields.ON_FAILURE.to(OnFailure.DRAIN));
        see(DOWN, 1);
        assertKeepsSlots(1);
        assertEquals(Set.of(1), web.current().retention().failed());
        assertInstanceOf(Plan.Keep.class, web.plan());
        see(UP, 1);
        assertEquals(Set.of(), web.current().retention().failed());
    }

    @Test
    void mixedPoolReleasesUdpOfDrainedAndDeletedMembersThatStop() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        web.apply(new Command.DeleteMember("web", "be2"));
        web.deleted.add(2);
        drain(1);
        long revision = cluster.handover(WEB).revision();
        see(DOWN, 1, 2);
        assertEquals(Set.of(1, 2), web.current().retention().failed());
        assertTrue(
                web.current().reason().startsWith("UDP flows of be1 released: it fails its check"),
                web.current().reason());
        assertKeepsSlots(1);
        assertKeepsSlots(2);
        assertEquals(revision, cluster.handover(WEB).revision());
        assertInstanceOf(Plan.Keep.class, web.plan());
    }

    @Test
    void stoppedDrainedMemberOfATcpPoolNeedsAGenerationOnlyForAffinity() {
        drain(1);
        web.see(DOWN, 1);
        assertInstanceOf(Plan.Keep.class, web.plan());
        cluster.set(PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofMinutes(5))));
        web.commit();
        assertEquals(Set.of(1), web.current().retention().failed());
    }

    @Test
    void snapshotKeepsTheHandovers() {
        cluster.listen("dns", "web", Protocol.UDP, 53);
        web.apply(new Command.DeleteMember("web", "be2"));
        cluster.set(PoolFields.ON_FAILURE.to(OnFailure.DRAIN));
        see(DOWN, 1);
        cluster.pool("green", HashAlgoVersion.V2, 11);
        cluster.setListener("dns", "green", listener -> listener.withHash(HashFields.SOURCE_ADDRESS));
        web.apply(new Command.RecordUnconfirmed(new TreeSet<>(List.of(new NodeId("n3")))));
        web.apply(new Command.SetFailedNodes(new TreeSet<>(List.of(new NodeId("n2")))));
        assertEquals(web.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state)));
    }
}
