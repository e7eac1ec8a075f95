package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.UnservedListeners;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All members of pool web die and come back. */
@Tag("slow")
class EmptyPoolPolicyTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int SORRY = 2;

    private final SimCluster cluster = SimCluster.converged();

    private void policy(EmptyPolicy policy) {
        cluster.log.operator(new Command.SetWhenEmpty("web-http", policy));
        settled();
    }

    private void settled() {
        cluster.run(Duration.ofSeconds(1));
        cluster.until(
                () -> cluster.nodes().stream()
                        .allMatch(node -> node.web().state() == InstallState.CONVERGED
                                && node.web().generation() == cluster.generation()),
                LIMIT);
    }

    private void allDie() {
        for (int member = 1; member <= 4; member++) {
            cluster.answers(member, false);
        }
        cluster.until(() -> cluster.log.state().empty(ClusterFixture.WEB), LIMIT);
        settled();
    }

    private void comesBack(int member) {
        cluster.answers(member, true);
        long before = cluster.generation();
        cluster.until(() -> cluster.generation() > before, LIMIT);
        settled();
    }

    /** Returns the sets of slots that the listener's packets find on the nodes. */
    private SortedSet<Long> found() {
        SortedSet<Long> sets = new TreeSet<>();
        for (NodeDriver node : cluster.nodes()) {
            node.ovs.flows.values().stream()
                    .filter(flow -> flow.key().table() == PipelineTable.LISTENER.id())
                    .flatMap(flow -> flow.instructions().stream())
                    .flatMap(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                            ? actions.stream()
                            : List.<Action>of().stream())
                    .forEach(action -> {
                        if (action instanceof Action.SetField set && set.field() == Field.REG0) {
                            sets.add(set.value());
                        }
                    });
        }
        return sets;
    }

    private static SortedSet<Long> only(long set) {
        return new TreeSet<>(List.of(set));
    }

    /** Returns the members that own slots of a set on a node. */
    private SortedSet<Long> owners(long set) {
        SortedSet<Long> owners = new TreeSet<>();
        for (Flow flow : cluster.node(ClusterFixture.N2).ovs.flows.values()) {
            boolean ofSet = flow.key().table() == PipelineTable.SLOTS.id()
                    && flow.key()
                            .match()
                            .term(Field.REG0)
                            .filter(term -> term.value() == set)
                            .isPresent();
            for (Instruction instruction : flow.instructions()) {
                if (ofSet && instruction instanceof Instruction.ApplyActions(var actions)) {
                    actions.forEach(action -> {
                        if (action instanceof Action.SetField set2 && set2.field() == Field.REG2 && set2.value() != 0) {
                            owners.add(set2.value());
                        }
                    });
                }
            }
        }
        return owners;
    }

    private boolean announced() {
        return cluster.nodes().stream().allMatch(node -> node.report().announced());
    }

    @Test
    void defaultPolicyDropsPacketsAndKeepsTheRoute() {
        allDie();
        assertEquals(only(ClusterFixture.WEB), found());
        assertEquals(new TreeSet<>(), owners(ClusterFixture.WEB));
        assertTrue(announced());
        assertEquals(
                1,
                cluster.node(ClusterFixture.N2)
                        .logged("pool has no eligible members")
                        .size());
        comesBack(3);
        assertFalse(cluster.log.state().empty(ClusterFixture.WEB));
        assertEquals(
                1,
                cluster.node(ClusterFixture.N2)
                        .logged("pool has eligible members")
                        .size());
    }

    @Test
    void unservedListenerIsAProblemUntilAMemberReturns() {
        List<String> before = cluster.node(ClusterFixture.N2).report().problems();
        assertEquals(
                List.of(),
                UnservedListeners.of(cluster.node(ClusterFixture.N2).state().cluster()));
        allDie();
        List<Condition> found = List.of(new Condition(
                FindingCode.POOL_EMPTY,
                new Condition.Subject("", "pool/web"),
                "web-http is down: pool web has no healthy members (0 of 4 eligible)"));
        for (NodeDriver node : cluster.nodes()) {
            assertEquals(found, UnservedListeners.of(node.state().cluster()));
            assertTrue(
                    node.report().conditions().containsAll(found),
                    () -> node.report().problems().toString());
        }
        comesBack(3);
        assertEquals(
                List.of(),
                UnservedListeners.of(cluster.node(ClusterFixture.N2).state().cluster()));
        assertEquals(before, cluster.node(ClusterFixture.N2).report().problems());
    }

    @Test
    void failOpenGivesPacketsToTheEnabledMembersOnly() {
        cluster.admin("be4", AdminState.DRAINED);
        policy(new EmptyPolicy.FailOpen());
        assertEquals(only(ClusterFixture.WEB), found(), "nothing changes while members are up");
        long all = SlotSets.failOpen(ClusterFixture.WEB);
        assertEquals(new TreeSet<>(List.of(1L, 2L, 3L)), owners(all));
        allDie();
        assertEquals(only(all), found());
        assertEquals(new TreeSet<>(), owners(ClusterFixture.WEB));
        cluster.admin("be3", AdminState.DRAINED);
        settled();
        assertEquals(
                1,
                cluster.nodes().stream()
                        .map(node -> node.web().failOpen().orElseThrow())
                        .distinct()
                        .count(),
                "one digest");
        assertEquals(new TreeSet<>(List.of(1L, 2L)), owners(all));
        comesBack(1);
        assertEquals(only(ClusterFixture.WEB), found());
        assertEquals(new TreeSet<>(List.of(1L)), owners(ClusterFixture.WEB));
    }

    @Test
    void rejectHoldsUntilEnoughMembersAreBackAndTheRouteStays() {
        cluster.log.operator(Command.setMinEligible("web", 2));
        policy(new EmptyPolicy.Reject());
        assertEquals(only(ClusterFixture.WEB), found(), "nothing changes while members are up");
        allDie();
        assertEquals(only(SlotSets.reject(ClusterFixture.WEB)), found());
        assertTrue(announced());
        comesBack(1);
        assertEquals(only(SlotSets.reject(ClusterFixture.WEB)), found(), "one is not enough");
        comesBack(2);
        assertEquals(only(ClusterFixture.WEB), found());
    }

    @Test
    void policyAppliesUntilEnoughMembersReturn() {
        cluster.log.operator(Command.setMinEligible("web", 2));
        policy(new EmptyPolicy.FailOpen());
        allDie();
        comesBack(1);
        assertEquals(only(SlotSets.failOpen(ClusterFixture.WEB)), found(), "one is not enough");
        cluster.restartControllers(ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3);
        for (int member = 2; member <= 4; member++) {
            cluster.answers(member, false);
        }
        cluster.log.elect(ClusterFixture.N1);
        cluster.run(Duration.ofSeconds(10));
        assertEquals(only(SlotSets.failOpen(ClusterFixture.WEB)), found(), "a restart changes nothing");
        comesBack(2);
        assertEquals(only(ClusterFixture.WEB), found());
    }

    /** The new table is not there before the member can be reached: until then the row must not lead to it. */
    @Test
    void policyAppliesUntilTheNewTableIsInstalled() {
        policy(new EmptyPolicy.FailOpen());
        allDie();
        for (NodeDriver node : cluster.nodes()) {
            node.answering.add(5);
        }
        cluster.log.operator(ClusterFixture.createMember("be5", "p2", MemberKey.parse("10.20.0.9:8080")));
        cluster.until(() -> !cluster.log.state().empty(ClusterFixture.WEB), LIMIT);
        cluster.run(Duration.ofSeconds(3));
        assertEquals(
                InstallState.WAITING_NEIGHBOUR,
                cluster.node(ClusterFixture.N2).web().state());
        assertTrue(StateFindings.of(cluster.node(ClusterFixture.N2).state(), cluster.now()).stream()
                .anyMatch(finding -> finding.code() == FindingCode.NEIGHBOUR_UNKNOWN));
        assertEquals(only(SlotSets.failOpen(ClusterFixture.WEB)), found());
        for (NodeDriver node : cluster.nodes()) {
            node.neighbours("p2", macs -> macs.put(Ipv4Address.parse("10.20.0.9"), ClusterFixture.mac(9)));
        }
        settled();
        assertEquals(only(ClusterFixture.WEB), found());
    }

    @Test
    void aFallbackPoolServesMeanwhile() {
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "sorry", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        for (NodeDriver node : cluster.nodes()) {
            node.answering.add(5);
            node.neighbours("p2", macs -> macs.put(Ipv4Address.parse("10.20.0.9"), ClusterFixture.mac(9)));
        }
        cluster.log.operator(new Command.CreateMember(
                "sorry", "p2", new Member(0, 0, 0, "be1", MemberKey.parse("10.20.0.9:8080"), 1, AdminState.ENABLED)));
        cluster.until(() -> cluster.log.state().generationNumber(SORRY) > 0, LIMIT);
        policy(new EmptyPolicy.FallbackPool("sorry"));
        cluster.until(() -> owners(SORRY).equals(only(5)), LIMIT);
        assertEquals(only(ClusterFixture.WEB), found());
        allDie();
        assertEquals(only(SORRY), found());
        assertEquals(
                "no healthy members: fallback pool sorry is serving",
                ServiceHealthEvaluator.of(cluster.node(ClusterFixture.N1).state(), cluster.now())
                        .getFirst()
                        .reasons()
                        .getFirst());
        comesBack(2);
        assertEquals(only(ClusterFixture.WEB), found());
    }

    @Test
    void withdrawTakesTheRouteAwayAndBringsItBack() {
        policy(new EmptyPolicy.Withdraw());
        assertTrue(announced());
        allDie();
        cluster.until(
                () -> cluster.nodes().stream().noneMatch(node -> node.report().announced()), LIMIT);
        assertEquals(
                "no listener has an eligible member",
                cluster.node(ClusterFixture.N1).report().notAnnouncedReason());
        assertTrue(cluster.node(ClusterFixture.N1).state().ready(), "it has nothing to announce, and is well");
        cluster.log.operator(new Command.SetService(
                ClusterFixture.N3,
                Command.Service.OUT,
                "test",
                new TreeSet<>(List.of(ClusterFixture.N1, ClusterFixture.N2))));
        cluster.run(Duration.ofSeconds(10));
        assertTrue(
                cluster.node(ClusterFixture.N1).wanted(NodeEffect.Propose.class).stream()
                        .noneMatch(proposal -> proposal.command() instanceof Command.SetService set
                                && set.reason().startsWith("no other node is forwarding")),
                "that nothing is announced is no reason to bring a node back");
        comesBack(2);
        cluster.until(this::announced, LIMIT);
    }

    @Test
    void aVipGoesOnlyIfAllItsListenersWithdraw() {
        policy(new EmptyPolicy.Withdraw());
        cluster.log.operator(new Command.CreateListener(
                "web", TestObjects.listener(0, "web-udp", ClusterFixture.VIP, Protocol.UDP, 53, 0)));
        settled();
        allDie();
        cluster.run(Duration.ofSeconds(5));
        assertTrue(announced());
    }
}
