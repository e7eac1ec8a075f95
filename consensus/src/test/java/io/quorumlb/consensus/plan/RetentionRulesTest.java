package io.quorumlb.consensus.plan;

import static io.quorumlb.consensus.plan.PoolFixture.DOWN;
import static io.quorumlb.consensus.plan.PoolFixture.UNDECIDED;
import static io.quorumlb.consensus.plan.PoolFixture.UP;
import static io.quorumlb.consensus.plan.PoolFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Protocol;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RetentionRulesTest {
    private final TrackedPools cluster = new TrackedPools(4);
    private final PoolFixture web = cluster.web;
    private final SlotTable original = web.current().build();

    @BeforeEach
    void drainOnFailure() {

        set(OnFailure.DRAIN);
    }

    private void set(OnFailure value) {
        web.apply(new Command.UpdatePool("web", PoolFields.ON_FAILURE.to(value)));
    }

    private void listenOnlyOn(Protocol protocol) {
        cluster.listen("dns", "web", protocol, 53);
        web.apply(new Command.DeleteListener("www"));
    }

    private Plan.Commit fail(int... members) {
        web.see(DOWN, members);
        return web.commit();
    }

    /** Returns the members that have lost their connections. */
    private List<Integer> lost() {
        return IntStream.rangeClosed(1, 4)
                .filter(member -> !web.state.membersWithConnections(WEB).contains(member))
                .boxed()
                .toList();
    }

    /** Returns true if the connections that predate all changes still reach the member. */
    private boolean keeps(int member) {
        SlotTable owners = cluster.unknownConnections(WEB);
        return !lost().contains(member)
                && IntStream.range(0, original.slots())
                        .filter(slot -> original.owner(slot) == member)
                        .allMatch(slot -> owners.owner(slot) == member);
    }

    @Test
    void failedMemberKeepsItsConnectionsUntilItsHostIsUnreachable() {
        Plan.Commit failure = fail(1);
        assertEquals(List.of(2, 3, 4), web.eligible());
        assertTrue(keeps(1));
        assertEquals(
                "be1 down (seen by 2 nodes) with its connections kept",
                web.current().reason());
        assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(failure.command(), 1));
        assertInstanceOf(Plan.Keep.class, web.plan());

        PoolGeneration before = web.current();
        web.unreachable.add(1);
        assertEquals(0, web.commit().movement().moved());
        assertEquals(
                "connections of be1 released: its host is unreachable",
                web.current().reason());
        assertTrue(lost().contains(1));
        assertTrue(web.current().continuesHandover(before), "it is no new change");
        assertInstanceOf(Plan.Keep.class, web.plan());
    }

    @Test
    void connectionsOpenedWhileFailingOpenOutlastTheOutage() {
        web.apply(new Command.SetWhenEmpty("www", new EmptyPolicy.FailOpen()));
        web.unreachable.addAll(List.of(1, 2));
        fail(1, 2, 3, 4);
        assertEquals(List.of(1, 2), lost());

        web.unreachable.remove(1);
        web.see(UP, 3);
        web.commit();
        assertEquals(List.of(3), web.eligible());
        assertEquals(List.of(2), lost(), "be1 still fails its check, but its host has taken connections again");
        assertInstanceOf(Plan.Keep.class, web.plan());
    }

    @Test
    void resetPoolReleasesAFailedMemberWithoutAHandover() {
        set(OnFailure.RESET);
        assertEquals(Retention.NONE, fail(1).command().retention());
        assertFalse(web.state.isInHandover(WEB));
        assertFalse(keeps(1));
    }

    @Test
    void memberThatIsAlreadyUnreachableStartsNoHandover() {
        web.unreachable.add(1);
        fail(1);
        assertFalse(web.state.isInHandover(WEB));
    }

    @Test
    void recoveryAndASecondFailureKeepTheConnections() {
        fail(1);
        web.see(UP, 1);
        web.flapping.add(1);
        assertInstanceOf(Plan.Held.class, web.plan());
        web.flapping.clear();
        web.commit();
        assertEquals(Retention.NONE, web.current().retention());
        assertTrue(keeps(1));
        fail(1);
        assertTrue(keeps(1));
    }

    @Test
    void releaseLastsUntilTheMemberServesAgain() {
        web.drain(1);
        web.commit();
        web.unreachable.add(1);
        web.commit();
        web.unreachable.clear();
        fail(2);
        assertTrue(lost().contains(1));
        web.apply(Command.setMemberAdmin("web", "be1", AdminState.ENABLED));
        web.commit();
        assertFalse(lost().contains(1));
    }

    @Test
    void connectionsOutlastAnOutageOfAllMembers() {
        fail(1);
        fail(2, 3, 4);

        web.see(UP, 3);
        web.commit();
        assertTrue(IntStream.rangeClosed(1, 4).allMatch(this::keeps));
    }

    @Test
    void memberThatDiesDuringAnOutageIsNoPreviousOwnerAfterwards() {
        fail(1, 2, 3, 4);
        web.unreachable.add(1);
        web.commit();
        web.see(UP, 3);
        web.commit();
        assertFalse(cluster.unknownConnections(WEB).slotsByMember().getOrDefault(1, 0) > 0);
        assertTrue(keeps(2));
    }

    @Test
    void drainAndEnableOfAFailedMemberKeepItsConnections() {
        web.drain(1);
        web.commit();
        web.see(DOWN, 1);
        web.apply(Command.setMemberAdmin("web", "be1", AdminState.ENABLED));
        fail(2);
        web.drain(2);
        fail(3);
        assertTrue(keeps(1) && keeps(2));
    }

    /** Drains be1 in a pool that resets failed members, and enables it while the voters disagree on its health. */
    private void enableWithoutVerdict() {
        set(OnFailure.RESET);
        web.drain(1);
        web.commit();
        web.see(UNDECIDED, 1);
        web.apply(Command.setMemberAdmin("web", "be1", AdminState.ENABLED));
        assertInstanceOf(Plan.Keep.class, web.plan());
    }

    @ParameterizedTest
    @EnumSource(OnFailure.class)
    void enabledMemberKeepsItsConnectionsWhileItWaitsForAVerdict(OnFailure value) {
        enableWithoutVerdict();
        set(value);
        fail(2);
        fail(3);
        assertEquals(List.of(4), web.eligible());
        assertTrue(keeps(1));
        assertInstanceOf(Plan.Keep.class, web.plan());

        web.see(UP, 1);
        web.commit();
        assertTrue(keeps(1));
    }

    @Test
    void enabledMemberThatWaitedLosesItsConnectionsWhenItFails() {
        enableWithoutVerdict();
        fail(2);
        assertFalse(ConnectionRetention.keepsAfterFailure(
                web.state, web.state.model().members().find(1).orElseThrow()));
        assertEquals(
                "connections of be1 released: the pool resets failed members",
                fail(1).command().reason());
        assertEquals(List.of(1, 2), lost());
    }

    @Test
    void enabledMemberThatFlappedKeepsItsConnections() {
        enableWithoutVerdict();
        web.see(UP, 1);
        web.flapping.add(1);
        fail(2);
        assertEquals(List.of(3, 4), web.eligible());
        assertTrue(keeps(1));
    }

    @Test
    void poolUpgradeKeepsTheConnectionsOfAnEnabledMemberThatWaits() {
        enableWithoutVerdict();
        web.apply(new Command.PreparePoolUpgrade("web", HashAlgoVersion.V2, 2048));
        web.apply(UpgradePlan.of(web.state, web.current(), HashAlgoVersion.V2, 2048)
                .command());
        assertEquals(2048, web.current().slots());
        assertEquals(List.of(), lost());
    }

    @Test
    void holdReleasesAFailedMemberAndResetsAServingOne() {
        fail(1);
        web.apply(new Command.HoldMember("web", "be1", Health.DOWN, 60_000, ""));
        web.commit();
        assertEquals(
                "connections of be1 released: held down by an operator",
                web.current().reason());
        web.apply(new Command.HoldMember("web", "be2", Health.DOWN, 60_000, ""));
        web.commit();
        assertEquals(List.of(1, 2), lost());
    }

    @Test
    void deletionReleasesAFailedMember() {
        fail(1);
        web.apply(new Command.DeleteMember("web", "be1"));
        fail(2);
        assertEquals(List.of(1), lost());
    }

    @Test
    void changeToResetReleasesFailedMembersButNotDrainedOnes() {
        web.drain(2);
        fail(1, 2);
        set(OnFailure.RESET);
        web.commit();
        assertFalse(keeps(1));
        assertTrue(keeps(2));
    }

    @Test
    void poolThatReceivesOnlyUdpResets() {
        fail(1);
        listenOnlyOn(Protocol.UDP);
        fail(2);
        assertEquals(List.of(1, 2), lost());
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void failedCheckReleasesADrainedMemberOnlyInAUdpPool(Protocol protocol) {
        listenOnlyOn(protocol);
        web.drain(1);
        web.commit();
        web.see(DOWN, 1);
        assertEquals(protocol == Protocol.UDP, web.plan() instanceof Plan.Commit);
    }

    @ParameterizedTest
    @EnumSource(OnFailure.class)
    void drainedAndDeletedMembersAreReleasedWhenUnreachable(OnFailure value) {
        set(value);
        web.drain(1);
        web.apply(new Command.DeleteMember("web", "be2"));
        web.commit();
        web.deleted.add(2);
        web.see(DOWN, 1, 2);
        assertInstanceOf(Plan.Keep.class, web.plan());
        assertTrue(keeps(1) && keeps(2));
        web.unreachable.addAll(List.of(1, 2));
        web.commit();
        assertEquals(List.of(1, 2), lost());
        assertTrue(web.state.deletedMembers(WEB).isEmpty());
        assertInstanceOf(Plan.Keep.class, web.plan());
    }

    @Test
    void snapshotHasTheOptionAndTheExceptions() {
        fail(1, 2);
        web.unreachable.add(2);
        web.commit();
        web.state = SnapshotCodec.fromWire(SnapshotCodec.toWire(web.state));
        assertEquals(OnFailure.DRAIN, web.pool().onFailure());
        assertEquals(
                Retention.of(List.of(1), List.of(2), List.of(1, 2)),
                web.current().retention());
    }
}
