package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.DeleteMember.Departure;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All four members move to another port in one revision. Their replacements have the IDs 5 to 8. */
@Tag("slow")
class OutgoingMembersTest {
    private static final List<Integer> OLD = List.of(1, 2, 3, 4);
    private static final List<Integer> NEW = List.of(5, 6, 7, 8);

    private final SimCluster cluster = SimCluster.converged();

    private long replace(String prefix, int port) {
        List<Command.Edit> edits = new ArrayList<>();
        state().model()
                .presentMembersOf(ClusterFixture.WEB)
                .forEach(member -> edits.add(new Command.DeleteMember("web", member.name(), Departure.WHEN_REPLACED)));
        OLD.forEach(id -> edits.add((Command.Edit) ClusterFixture.createMember(
                prefix + id,
                ClusterFixture.segmentOf(id),
                new MemberKey(ClusterFixture.key(id).address(), port))));
        cluster.log.operator(new Command.Batch(edits));
        return state().revision();
    }

    private ClusterState state() {
        return cluster.log.state();
    }

    private List<Integer> eligible() {
        return state().generation(ClusterFixture.WEB).orElseThrow().eligible().stream()
                .map(TableMember::id)
                .toList();
    }

    private void assertReachesWithoutGap(List<Integer> expected) {
        for (int tick = 0; tick < 200; tick++) {
            cluster.tick(Duration.ofMillis(50));
            assertFalse(eligible().isEmpty());
        }
        assertEquals(expected, eligible());
    }

    private void undo(long revision) {
        cluster.log.operator(assertInstanceOf(UndoPlan.Possible.class, UndoPlanner.of(state(), revision))
                .command());
    }

    @Test
    void replacementSurvivesLeaderLossAndRestartsAndKeepsConnections() {
        long revision = replace("be", 9090);
        cluster.log.cutOff.add(ClusterFixture.N1);
        cluster.log.elect(ClusterFixture.N2);
        assertReachesWithoutGap(OLD);
        cluster.log.cutOff.clear();
        cluster.restartControllers(ClusterFixture.N1, ClusterFixture.N3);
        assertReachesWithoutGap(OLD);
        assertEquals(
                state().model(),
                SnapshotCodec.fromWire(SnapshotCodec.toWire(state())).model());

        cluster.answers(5, true);
        assertReachesWithoutGap(List.of(2, 3, 4, 5));
        NEW.forEach(id -> cluster.answers(id, true));
        assertReachesWithoutGap(NEW);

        assertTrue(state().membersWithConnections(ClusterFixture.WEB).containsAll(OLD));
        assertEquals(List.of(), OutgoingMembers.of(state(), ClusterFixture.WEB));
        assertEquals(revision, state().revision());
    }

    @Test
    void outgoingMemberFollowsItsHealthUntilItIsReplaced() {
        replace("new", 9090);
        cluster.answers(1, false);
        assertReachesWithoutGap(List.of(2, 3, 4));
        cluster.answers(1, true);
        cluster.answers(5, true);
        assertReachesWithoutGap(List.of(1, 2, 3, 4, 5));

        List.of("new2", "new3", "new4").forEach(name -> cluster.admin(name, AdminState.DRAINED));
        assertReachesWithoutGap(List.of(5));
        cluster.admin("new2", AdminState.ENABLED);
        assertReachesWithoutGap(List.of(5));
    }

    @Test
    void undoRestoresOutgoingMembersAndReplacesServingOnes() {
        long revision = replace("be", 9090);
        cluster.answers(5, true);
        assertReachesWithoutGap(List.of(2, 3, 4, 5));

        undo(revision);
        assertReachesWithoutGap(List.of(2, 3, 4, 5));
        cluster.answers(9, true);
        assertReachesWithoutGap(List.of(2, 3, 4, 9));
    }

    @Test
    void secondChangeKeepsTheOutgoingMembers() {
        replace("new", 9090);
        assertReachesWithoutGap(OLD);
        replace("newer", 9091);
        assertReachesWithoutGap(OLD);
        NEW.forEach(id -> cluster.answers(id + 4, true));
        assertReachesWithoutGap(List.of(9, 10, 11, 12));
    }

    @Test
    void renamingAndItsUndoNeedNoGeneration() {
        long generation = cluster.generation();
        long revision = replace("new", 8080);
        assertReachesWithoutGap(OLD);
        undo(revision);
        assertReachesWithoutGap(OLD);
        assertEquals(generation, cluster.generation());
    }

    @Test
    void compactionDoesNotEmptyThePool() {
        replace("be", 9090);
        assertInstanceOf(
                Outcome.Rejected.class,
                StateMachine.apply(state(), new Command.CompactPool("web", 65_536))
                        .outcome());
    }

    private static String oldMember(int id) {
        return ClusterFixture.key(id).toString();
    }

    @Test
    void drainedOutgoingMemberKeepsItsConnectionsAndCanReturn() {
        replace("be", 9090);
        cluster.admin(oldMember(1), AdminState.DRAINED);
        long drain = state().revision();
        assertReachesWithoutGap(List.of(2, 3, 4));
        assertTrue(state().membersWithConnections(ClusterFixture.WEB).contains(1));
        assertEquals(
                state().model(),
                SnapshotCodec.fromWire(SnapshotCodec.toWire(state())).model());

        undo(drain);
        assertReachesWithoutGap(OLD);

        cluster.admin(oldMember(1), AdminState.DRAINED);
        NEW.forEach(id -> cluster.answers(id, true));
        assertReachesWithoutGap(NEW);
        assertEquals(
                OLD,
                DepartingMembers.of(state(), ClusterFixture.WEB).stream()
                        .map(Member::id)
                        .toList());
        long revision = state().revision();
        cluster.admin(oldMember(1), AdminState.ENABLED);
        assertEquals(revision, state().revision(), "a replaced member does not return");
    }

    @Test
    void guardHoldsBackADrainOfAllOutgoingMembers() {
        replace("be", 9090);
        cluster.log.operator(new Command.Batch(OLD.stream()
                .<Command.Edit>map(id -> Command.setMemberAdmin("web", oldMember(id), AdminState.DRAINED))
                .toList()));

        assertReachesWithoutGap(OLD);
    }

    @Test
    void heldOutgoingMemberLosesItsConnectionsUntilTheHoldIsUndone() {
        replace("be", 9090);
        cluster.log.operator(new Command.HoldMember("web", oldMember(1), Health.DOWN, 600_000, ""));
        long hold = state().revision();
        cluster.log.operator(Command.setMemberWeight("web", "be2", 7));
        assertReachesWithoutGap(List.of(2, 3, 4));
        assertFalse(state().membersWithConnections(ClusterFixture.WEB).contains(1));
        assertEquals(
                state().timers(),
                SnapshotCodec.fromWire(SnapshotCodec.toWire(state())).timers());

        undo(hold);
        assertReachesWithoutGap(OLD);
    }

    @Test
    void outgoingMemberCannotBeNamedBeforeItsFeatureLevel() {
        replace("be", 9090);
        ClusterState older = state().withFeatureLevel(Feature.OUTGOING_MEMBER_CONTROL.level() - 1);

        for (Command command : List.of(
                Command.setMemberAdmin("web", oldMember(1), AdminState.DRAINED),
                new Command.HoldMember("web", oldMember(1), Health.DOWN, 600_000, ""))) {
            assertInstanceOf(
                    Outcome.Rejected.class, StateMachine.apply(older, command).outcome());
        }
    }
}
