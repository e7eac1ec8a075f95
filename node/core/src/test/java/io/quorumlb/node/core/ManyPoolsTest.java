package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.install.state.SwitchPhase;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** More pools change at once than fit into one reconciliation batch. */
@Tag("slow")
class ManyPoolsTest {
    private static final int POOLS = 100;
    private static final int SLOTS = 256;
    private static final int AT_ONCE = 32;
    private static final Duration TICK = Duration.ofMillis(20);
    private static final MacAddress MOVED = MacAddress.parse("02:00:00:00:99:99");

    private static final SimCluster WITH_POOLS = withPools();

    private final SimCluster cluster = WITH_POOLS.copy();
    private final NodeDriver n2 = cluster.node(ClusterFixture.N2);

    private static SimCluster withPools() {
        SimCluster cluster = SimCluster.converged();
        NodeDriver n2 = cluster.node(ClusterFixture.N2);
        for (int i = 0; i < POOLS; i++) {
            cluster.log.operator(new Command.CreatePool(
                    TestObjects.pool(0, "p" + i, HashAlgoVersion.V2, SLOTS, ClusterFixture.MONITOR)));
            MemberKey key = MemberKey.parse("10.20.0.2:" + (9000 + i));
            cluster.log.operator(
                    new Command.CreateMember("p" + i, "p2", new Member(0, 0, 0, "m", key, 1, AdminState.ENABLED)));
        }
        cluster.nodes()
                .forEach(node -> node.answering.addAll(
                        cluster.log.state().model().members().keySet()));
        cluster.until(() -> converged(n2) == POOLS + 1 && n2.ovs.flows.size() > SLOTS * POOLS, Duration.ofSeconds(20));
        cluster.run(Duration.ofSeconds(1));
        cluster.forget();
        return cluster;
    }

    private long converged() {
        return converged(n2);
    }

    private static long converged(NodeDriver node) {
        return node.report().pools().stream()
                .filter(pool -> pool.state() == InstallState.CONVERGED)
                .count();
    }

    private void moveTheMember() {
        n2.neighbours("p2", macs -> macs.put(ClusterFixture.key(1).ipv4().orElseThrow(), MOVED));
    }

    private List<SortedSet<Integer>> changes() {
        return n2.wanted(NodeEffect.ChangeSwitch.class).stream()
                .map(change -> {
                    SortedSet<Integer> pools = new TreeSet<>();
                    change.delta().add().forEach(flow -> pools.add(Cookie.pool(flow.cookie())));
                    return pools;
                })
                .toList();
    }

    @Test
    void poolsAreInstalledAndVerifiedInBatches() {
        moveTheMember();
        cluster.until(() -> !changes().isEmpty(), Duration.ofSeconds(3));
        cluster.until(() -> changes().size() == 4 && converged() == POOLS + 1, Duration.ofSeconds(1));
        List<SortedSet<Integer>> changes = changes();
        assertEquals(
                List.of(AT_ONCE, AT_ONCE, AT_ONCE, POOLS + 1 - 3 * AT_ONCE),
                changes.stream().map(SortedSet::size).toList());
        SortedSet<Integer> all = new TreeSet<>();
        changes.forEach(all::addAll);
        assertEquals(POOLS + 1, all.size(), "each once");
        assertTrue(parts().containsAll(changes), "each was read");
    }

    @Test
    void verifiedPoolsAreReportedWhileOthersArePending() {
        n2.muted.add(NodeEffect.ChangeSwitch.class);
        moveTheMember();
        cluster.until(() -> !changes().isEmpty(), Duration.ofSeconds(3));
        cluster.run(TICK);
        assertEquals(0, converged(), "of all it is known that they are to change");
        SortedSet<Integer> first = changes().getFirst();
        n2.deliver(n2.ovs.change(
                n2.wanted(NodeEffect.ChangeSwitch.class).getFirst().delta()));
        cluster.until(() -> changes().size() == 2, Duration.ofSeconds(1));
        cluster.run(TICK);
        assertEquals(first.size(), converged());
        assertTrue(first.size() == AT_ONCE, first::toString);
    }

    @Test
    void poolWithWrongFlowsIsNotVerifiedWithTheOthers() {
        n2.ovs.flows.values().stream()
                .filter(flow -> Cookie.pool(flow.cookie()) == ClusterFixture.WEB
                        && Cookie.isKind(flow.cookie(), Cookie.Kind.EGRESS))
                .forEach(flow -> n2.ovs.refusesSilently.add(flow.key()));
        moveTheMember();
        cluster.run(Duration.ofSeconds(2));
        assertTrue(n2.web().state() != InstallState.CONVERGED);
        n2.ovs.refusesSilently.clear();
        cluster.until(() -> converged() == POOLS + 1, Duration.ofSeconds(10));
    }

    @Test
    void auditRepairsAndCountsAMissingFlowOfAPool() {
        Flow lost = n2.ovs.flows.values().stream()
                .filter(flow -> Cookie.pool(flow.cookie()) == ClusterFixture.WEB + 70)
                .findFirst()
                .orElseThrow();
        n2.ovs.flows.remove(lost.key());
        cluster.until(() -> n2.ovs.flows.containsKey(lost.key()), Duration.ofSeconds(4));
        cluster.run(Duration.ofMillis(100));
        assertEquals(POOLS + 1, converged());
        assertEquals(1, n2.report().datapath().repaired().total());
    }

    @Test
    void auditRepairsAMissingSharedFlow() {
        Flow lost = n2.ovs.flows.values().stream()
                .filter(flow -> Cookie.pool(flow.cookie()) == 0)
                .findFirst()
                .orElseThrow();
        n2.ovs.flows.remove(lost.key());
        cluster.until(() -> n2.ovs.flows.containsKey(lost.key()), Duration.ofSeconds(4));
    }

    @Test
    void switchLostDuringAPartialDumpGetsAFullDump() {
        n2.muted.add(NodeEffect.ReadPools.class);
        moveTheMember();
        cluster.until(() -> !parts().isEmpty(), Duration.ofSeconds(3));
        NodeEvent answer = n2.ovs.readBack(parts().getLast(), 0);
        // The part was read before the switch came back empty, and arrives after that was heard.
        n2.ovs.flows.clear();
        n2.muted.add(NodeEffect.ReadSwitch.class);
        n2.forget();
        n2.deliver(new NodeEvent.SwitchLost("the switch closed the connection"));
        n2.deliver(answer);
        cluster.run(TICK.multipliedBy(3));
        assertEquals(0, converged());
        assertEquals(1, n2.wanted(NodeEffect.ReadSwitch.class).size());
    }

    @ParameterizedTest
    @EnumSource(names = {"IDLE", "AUDITING"})
    void onlyADumpRequestedAfterAPauseVerifiesPools(SwitchPhase phase) {
        cluster.until(() -> n2.state().datapath().phase() == phase, Duration.ofSeconds(5));
        cluster.forget();
        n2.muted.add(NodeEffect.ReadSwitch.class);
        cluster.tick(Duration.ofSeconds(2));
        cluster.run(Duration.ofMillis(100));
        assertEquals(1, n2.wanted(NodeEffect.ReadSwitch.class).size());
        assertEquals(0, converged(), "what others did meanwhile is not known");
    }

    @Test
    void newMemberLeavesTheOtherPoolsVerified() {
        n2.muted.add(NodeEffect.ChangeSwitch.class);
        cluster.log.operator(new Command.CreateMember(
                "p7", "p2", new Member(0, 0, 0, "new", MemberKey.parse("10.20.0.77:80"), 1, AdminState.ENABLED)));
        cluster.until(() -> !changes().isEmpty(), Duration.ofSeconds(10));
        assertTrue(changes().getFirst().contains(0), "its announcements need a shared flow");
        cluster.run(TICK);
        assertEquals(POOLS, converged());
    }

    private List<SortedSet<Integer>> parts() {
        return n2.wanted(NodeEffect.ReadPools.class).stream()
                .map(NodeEffect.ReadPools::pools)
                .toList();
    }
}
