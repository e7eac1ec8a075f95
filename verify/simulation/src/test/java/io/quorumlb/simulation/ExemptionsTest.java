package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Shows each invariant a misbehaviour with the cause that exempts it, and without that cause. */
@Tag("slow")
@Tag("simulation")
class ExemptionsTest {
    private static final int ROUTES_BACK = (int) RouteChecks.ROUTES_BACK.toSeconds();

    private static void assertViolates(Invariant invariant, Executable check) {
        InvariantViolation violation = assertThrows(InvariantViolation.class, check);
        assertEquals(invariant, violation.invariant(), violation::getMessage);
    }

    private static void withdrawAll(World world) {
        world.forwarders().forEach(node -> node.routes(false));
        world.checks.service();
    }

    @Test
    void expiredLeaseExemptsOnlyItsOwnNodesRoute() {
        var cluster = ScriptedCluster.withSourceNat();
        cluster.convertToSinglePrimary();
        cluster.run(2);
        cluster.cutLog(cluster.followers().getFirst());
        cluster.run(ROUTES_BACK + 5);
        assertViolates(Invariant.ONE_NODE_STAYS_IN_SERVICE, () -> withdrawAll(cluster.world));

        cluster.world.forwarders().forEach(node -> node.routes(true));
        cluster.cutLog(cluster.leader());
        cluster.run(ROUTES_BACK + 5);
        withdrawAll(cluster.world);
    }

    @Test
    void onlyTheListenersOwnEmptyPoolExemptsItsRoutes() {
        var cluster = new ScriptedCluster(WorldSettings.of(1, 3, Trait.BGP, Trait.WITHDRAW, Trait.MANY_MEMBERS));
        cluster.commit(new Command.CreatePool(cluster.world.topology.pool("spare")));
        cluster.commit(cluster.world.topology.createMember("spare", WorldSettings.HOSTS_MAX, 1));
        cluster.world.begin("server-stopped be" + WorldSettings.HOSTS_MAX);
        cluster.run(ROUTES_BACK);
        assertFalse(cluster.latest().emptySince().isEmpty());
        assertViolates(Invariant.ONE_NODE_STAYS_IN_SERVICE, () -> withdrawAll(cluster.world));

        cluster.world.forwarders().forEach(node -> node.routes(true));
        cluster.world.hosts.add((_, _, _) -> Optional.of(MemberHosts.refused()));
        cluster.run(8);
        withdrawAll(cluster.world);
    }

    @Test
    void pauseExtendsTheAgeOnlyOfItsOwnNodesEvidence() {
        var cluster = new ScriptedCluster();
        World world = cluster.world;
        SimNode leader = cluster.leader();
        SimNode paused = cluster.followers().getFirst();
        SimNode other = cluster.followers().getLast();
        Member member = cluster.member(1);
        IpAddress address = cluster.latest().model().nextHop(member, Map.of());
        world.arp.onUnanswered(other.id, address);
        world.arp.onUnanswered(leader.id, address);
        paused.freeze();
        cluster.run(4);
        paused.thaw();
        cluster.run(7);
        assertViolates(Invariant.VERDICT_BY_MAJORITY, () -> world.arp.requireAbsent(leader, member));

        world.arp.requireAbsent(paused, member);
    }

    @Test
    void nodeInstallsOnlyRecentGenerations() {
        var cluster = new ScriptedCluster();
        SimNode node = cluster.leader();
        FlowDelta marker = flowsOf(node, SwitchChecks.MARKER_TABLE);
        cluster.commit(ScriptedCluster.setAdmin(1, AdminState.DRAINED));
        cluster.run(3);
        cluster.world.checks.switches.changeWanted(node, marker);

        cluster.run(6);
        assertViolates(
                Invariant.ONLY_COMMITTED_IS_INSTALLED, () -> cluster.world.checks.switches.changeWanted(node, marker));
    }

    @Test
    void listenerFailsOpenOnlyForAPoolThatWasEmptyRecently() {
        var cluster = new ScriptedCluster();
        SimNode node = cluster.leader();
        cluster.commit(new Command.SetWhenEmpty(SimTopology.LISTENER, new EmptyPolicy.FailOpen()));
        MemberHosts.Impairment dead = (_, _, _) -> Optional.of(MemberHosts.refused());
        cluster.world.hosts.add(dead);
        cluster.run(5);
        FlowDelta open = flowsOf(node, SwitchChecks.LISTENER_TABLE);
        cluster.world.hosts.remove(dead);
        cluster.run(4);
        cluster.world.checks.switches.changeWanted(node, open);

        cluster.run(8);
        assertViolates(Invariant.ONLY_ELIGIBLE_MEMBERS, () -> cluster.world.checks.switches.changeWanted(node, open));
    }

    private static FlowDelta flowsOf(SimNode node, int table) {
        List<Flow> flows = node.ovs.flows().stream()
                .filter(flow -> flow.key().table() == table)
                .toList();
        return new FlowDelta(flows, List.of());
    }

    @Test
    void changeMayDropAPrimarysPacketsOnlyDuringTheConversion() {
        var cluster = ScriptedCluster.withSourceNat();
        for (int host = 2; host <= WorldSettings.HOSTS_MAX; host++) {
            cluster.commit(ScriptedCluster.setAdmin(host, AdminState.DRAINED));
        }
        cluster.run(3);
        SimNode node = cluster.followers().getFirst();
        SimNode absent = cluster.followers().getLast();
        SwitchChecks switches = cluster.world.checks.switches;
        absent.stop();
        cluster.convertToSinglePrimary();
        cluster.run(2);
        SwitchChecks.Change forwarding = switches.before(node);
        node.stop();
        cluster.run(4);
        switches.changed(node, forwarding, false);

        node.start();
        absent.start();
        cluster.run(8);
        SwitchChecks.Change confirmed = switches.before(node);
        node.stop();
        cluster.run(4);
        assertViolates(Invariant.UNMOVED_SLOTS_KEEP_THEIR_MEMBER, () -> switches.changed(node, confirmed, false));
    }

    @Test
    void panicAdmitsMembersOnlyWithAThresholdAndRemovesNone() {
        var cluster = new ScriptedCluster();
        CommitGeneration all = repeat(cluster).withCause(GenerationCause.PANIC);
        cluster.world.begin("server-stopped be1");
        cluster.run(8);
        assertViolates(Invariant.VERDICT_BY_MAJORITY, () -> propose(cluster, all));

        PoolGuards guards = cluster.world.settings.guards();
        cluster.commit(Command.setPoolGuards(
                SimTopology.POOL,
                new PoolGuards(50, 100, 40, guards.flapping(), guards.generationInterval(), Duration.ofSeconds(3))));
        propose(cluster, all);
        assertViolates(
                Invariant.VERDICT_BY_MAJORITY, () -> propose(cluster, all.withEffectiveWeights(new TreeMap<>())));
    }

    @Test
    void drainedMemberOfALiveHostLosesItsConnectionsOnlyInAPoolWithoutTcp() {
        var cluster = new ScriptedCluster();
        cluster.commit(ScriptedCluster.setAdmin(1, AdminState.DRAINED));
        cluster.commit(new Command.CreateListener(
                SimTopology.POOL,
                listener(cluster).withId(0).withName("udp").withTraffic(Traffic.port(Protocol.UDP, 81))));
        cluster.run(3);
        CommitGeneration release = repeat(cluster)
                .withRetention(Retention.of(List.of(), List.of(cluster.member(1).id())));
        assertViolates(Invariant.RELEASED_ONLY_WHEN_UNREACHABLE, () -> propose(cluster, release));

        cluster.commit(new Command.DeleteListener(SimTopology.LISTENER));
        propose(cluster, release);
    }

    @Test
    void statusOfALaggingNodeIsExemptOnlyIfItMissedAChangeOfThatVip() {
        var cluster = new ScriptedCluster();
        var vip = new Ipv4Address(0x0a63_0063);
        cluster.commit(new Command.CreateLoadBalancer(new LoadBalancer(
                0,
                "other",
                new TreeSet<>(List.of(vip)),
                LoadBalancer.State.ENABLED,
                "",
                Overflow.NONE,
                ObjectMeta.NONE)));
        cluster.commit(new Command.CreateListener(
                SimTopology.POOL,
                listener(cluster).withId(0).withName("other").withVip(vip).withLoadBalancer(Optional.of("other"))));
        ClusterState seen = cluster.latest();
        cluster.commit(
                new Command.SetLoadBalancer("other", Optional.of(LoadBalancer.State.DISABLED), Optional.empty()));

        assertTrue(StatusChecks.isCurrent(seen, cluster.latest(), listener(cluster)));
        assertFalse(StatusChecks.isCurrent(
                seen, cluster.latest(), seen.model().listener("other").orElseThrow()));
    }

    private static Listener listener(ScriptedCluster cluster) {
        return cluster.latest().model().listener(SimTopology.LISTENER).orElseThrow();
    }

    private static CommitGeneration repeat(ScriptedCluster cluster) {
        return CommitGeneration.repeating(cluster.generation(), cluster.latest().revision(), "a test");
    }

    private static void propose(ScriptedCluster cluster, CommitGeneration command) {
        cluster.world.checks.wanted(cluster.leader(), new NodeEffect.Propose(command));
    }
}
