package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DeletedWhileServingTest {
    private static final Duration SETTLED = Duration.ofSeconds(4);

    private final SimCluster cluster = SimCluster.converged();

    /** Returns the members that the switch sends packets to. */
    private SortedSet<Integer> reached() {
        SortedSet<Integer> members = new TreeSet<>();
        for (FlowKey key : cluster.node(ClusterFixture.N2).ovs.flows.keySet()) {
            if (key.table() == PipelineTable.MEMBER.id()) {
                key.match()
                        .term(Field.REG2)
                        .map(Match.Term::value)
                        .filter(member -> member != SlotTable.NO_OWNER)
                        .ifPresent(member -> members.add(member.intValue()));
            }
        }
        return members;
    }

    /** Returns the members that keep connections of a slot from before. */
    private SortedSet<Long> previousOwners() {
        SortedSet<Long> previousOwners = new TreeSet<>();
        for (Flow flow : cluster.node(ClusterFixture.N2).ovs.flows.values()) {
            for (Instruction instruction : flow.instructions()) {
                if (flow.key().table() == PipelineTable.SLOTS.id()
                        && instruction instanceof Instruction.ApplyActions(List<Action> actions)) {
                    actions.stream()
                            .filter(action ->
                                    action instanceof Action.SetField(Field field, long _, long _, long _, long _)
                                            && field == Field.REG5)
                            .forEach(action -> previousOwners.add(((Action.SetField) action).value()));
                }
            }
        }
        return previousOwners;
    }

    private static SortedSet<Integer> set(Integer... members) {
        return new TreeSet<>(List.of(members));
    }

    private boolean inHandover() {
        return cluster.log.state().isInHandover(ClusterFixture.WEB);
    }

    private void delete(String member) {
        cluster.log.operator(new Command.DeleteMember("web", member));
        cluster.run(SETTLED);
    }

    private int create(String name, String address) {
        cluster.log.operator(new Command.CreateMember(
                "web", "p2", new Member(0, 0, 0, name, MemberKey.parse(address), 1, AdminState.ENABLED)));
        cluster.run(SETTLED);
        return cluster.log
                .state()
                .model()
                .member(ClusterFixture.WEB, name)
                .orElseThrow()
                .id();
    }

    @Test
    void deletedMemberKeepsItsConnectionsDuringTheHandover() {
        delete("be1");
        assertTrue(inHandover());
        assertEquals(set(1, 2, 3, 4), reached());
        cluster.restartControllers(ClusterFixture.N2);
        cluster.run(SETTLED);
        assertEquals(set(1, 2, 3, 4), reached(), "also by a controller that has never seen it");
    }

    @Test
    void hostThatStartsDuringTheHandoverResolvesTheDeletedMember() {
        delete("be1");
        var ovs = cluster.node(ClusterFixture.N2).ovs;
        ovs.flows.clear();
        ovs.groups.clear();
        cluster.restartControllers(ClusterFixture.N2);
        cluster.run(SETTLED);
        Flow egress = ovs.flows.values().stream()
                .filter(flow -> flow.key().table() == PipelineTable.EGRESS.id()
                        && flow.key()
                                .match()
                                .term(Field.REG2)
                                .filter(term -> term.value() == 1)
                                .isPresent())
                .findFirst()
                .orElseThrow();
        assertFalse(egress.instructions().isEmpty(), "its old connections would end here");
    }

    @Test
    void memberDeletedAfterItsDrainIsRemoved() {
        cluster.admin("be1", AdminState.DRAINED);
        cluster.run(SETTLED);
        assertEquals(set(1, 2, 3, 4), reached());
        assertTrue(previousOwners().contains(1L), "before it is deleted it keeps what it has");
        delete("be1");
        assertEquals(set(2, 3, 4), reached());
        assertFalse(
                previousOwners().contains(1L),
                "what nobody answers would hang for minutes: who has the slot resets it");
    }

    @Test
    void recreatedMemberGetsOldAndNewConnections() {
        delete("be1");
        int other = create("other", "10.20.0.2:8080");
        assertEquals(set(1, 2, 3, 4, other), reached(), "the same server under another name");
    }
}
