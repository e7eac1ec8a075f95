package io.quorumlb.node.core;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.MetricsPages.Disk;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Simulated clusters with one injected fault each, as the metrics pages of their nodes. They run in virtual time. */
final class FaultyClusters {
    private static final Duration SEEN = Duration.ofSeconds(12);
    private static final Disk ROOM = new Disk(50 << 20, 100 << 20);

    private final Instant start = Instant.now();
    private final MetricsPages pages = new MetricsPages();
    private final SimCluster whole = cluster();

    private SimCluster cluster() {
        SimCluster cluster = SimCluster.converged();
        cluster.log.wallMillis = start.toEpochMilli();
        cluster.nodes().forEach(node -> node.deliver(certificates(300)));
        cluster.run(Duration.ofSeconds(1));
        return cluster;
    }

    private NodeEvent certificates(int days) {
        return new NodeEvent.CertificatesChecked(
                new CertificateReport(
                        Optional.of(start.plus(Duration.ofDays(days))),
                        Optional.of(start.plus(Duration.ofDays(300))),
                        PeerTls.REQUIRE),
                start);
    }

    private SortedMap<NodeId, Supplier<String>> seen(SimCluster cluster) {
        cluster.run(SEEN);
        return pages.of(cluster);
    }

    SortedMap<NodeId, Supplier<String>> none() {
        return pages.of(whole);
    }

    /** A healthy cluster with the metrics that only source NAT has. */
    SortedMap<NodeId, Supplier<String>> sourceNat() {
        SimCluster cluster = SimCluster.converged();
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        return seen(cluster);
    }

    SortedMap<NodeId, Supplier<String>> drainedMember() {
        SimCluster cluster = cluster();
        cluster.admin("be1", AdminState.DRAINED);
        return seen(cluster);
    }

    SortedMap<NodeId, Supplier<String>> deadMember() {
        SimCluster cluster = cluster();
        cluster.answers(1, false);
        return seen(cluster);
    }

    SortedMap<NodeId, Supplier<String>> noMemberLeft() {
        SimCluster cluster = cluster();
        cluster.log.operator(Command.setPoolGuards(
                "web",
                new PoolGuards(
                        100, 100, 0, PoolGuards.Flapping.DEFAULT, Duration.ZERO, PoolGuards.DEFAULT.settleMax())));
        List.of(1, 2, 3, 4).forEach(member -> cluster.answers(member, false));
        return seen(cluster);
    }

    /** Its machine is off. That is no fault. */
    SortedMap<NodeId, Supplier<String>> maintainedNode(NodeId node) {
        SimCluster cluster = cluster();
        cluster.log.operator(
                new Command.SetMaintenance(node, Command.Service.OUT, "new disk", "admin", new TreeSet<>(), 0));
        cluster.run(Duration.ofSeconds(5));
        cluster.node(node).frozen = true;
        return without(node, seen(cluster));
    }

    SortedMap<NodeId, Supplier<String>> lostSession(NodeId node) {
        SimCluster cluster = cluster();
        NodeDriver driver = cluster.node(node);
        driver.network = driver.network.withRoutes(new RouteExports(
                driver.state().announcement().vips(),
                new TreeSet<>(),
                false,
                List.of(new BgpSession("router", false, "Active")),
                false));
        cluster.run(Duration.ofSeconds(2));
        return pages.of(cluster);
    }

    SortedMap<NodeId, Supplier<String>> deadNode(NodeId node) {
        SimCluster cluster = cluster();
        cluster.node(node).frozen = true;
        return seen(cluster);
    }

    /** A host outside the cluster answers for the VIP that n3 owns. */
    SortedMap<NodeId, Supplier<String>> vipConflict() {
        var owned = new OwnedVipCluster();
        owned.resolveMembers(ClusterFixture.N3);
        SimCluster cluster = owned.sim;
        cluster.node(ClusterFixture.N3)
                .hosts
                .put(OwnedVipCluster.OF_N3, List.of(MacAddress.parse("02:00:00:00:77:01")));
        return seen(cluster);
    }

    SortedMap<NodeId, Supplier<String>> oneNodeLeft() {
        SimCluster cluster = cluster();
        cluster.node(ClusterFixture.N2).frozen = true;
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.log.loseLeader();
        return seen(cluster);
    }

    /** The third node makes another generation of the log entry that the others apply, as another version of the program might. */
    SortedMap<NodeId, Supplier<String>> otherTable() {
        SimCluster cluster = cluster();
        ClusterState before = cluster.log.state();
        var drain = Command.setMemberAdmin("web", "be1", AdminState.DRAINED);
        cluster.log.cutOff.add(ClusterFixture.N3);
        cluster.log.operator(drain);
        // The change waits for n3 to track its slots.
        cluster.run(Duration.ofSeconds(3));
        PoolGeneration committed =
                cluster.log.state().generation(ClusterFixture.WEB).orElseThrow();
        ClusterState drained = StateMachine.apply(before, drain).state();
        var other = TestObjects.generation(
                ClusterFixture.WEB,
                committed.number(),
                drained.revision(),
                new TreeMap<>(Map.of(2, 1, 3, 1)),
                committed.expected(),
                "without be4, too");
        cluster.node(ClusterFixture.N3)
                .deliver(new NodeEvent.LogAdvanced(
                        cluster.node(ClusterFixture.N1).state().appliedIndex(),
                        StateMachine.apply(drained, other).state()));
        return seen(cluster);
    }

    SortedMap<NodeId, Supplier<String>> certificateThatEnds(NodeId node) {
        SimCluster cluster = cluster();
        cluster.node(node).deliver(certificates(3));
        cluster.run(Duration.ofSeconds(1));
        return pages.of(cluster);
    }

    SortedMap<NodeId, Supplier<String>> fullDisk(NodeId node) {
        return with(node, new Disk(300 << 10, 100 << 20), Duration.ZERO);
    }

    SortedMap<NodeId, Supplier<String>> wrongClock(NodeId node) {
        return with(node, ROOM, Duration.ofSeconds(10));
    }

    private SortedMap<NodeId, Supplier<String>> with(NodeId node, Disk disk, Duration ahead) {
        SortedMap<NodeId, Supplier<String>> all = none();
        all.put(node, pages.of(whole, node, disk, ahead));
        return all;
    }

    /** Returns the pages without that of a node, which is not answered. */
    static SortedMap<NodeId, Supplier<String>> without(NodeId node, SortedMap<NodeId, Supplier<String>> pages) {
        SortedMap<NodeId, Supplier<String>> others = new TreeMap<>(pages);
        others.remove(node);
        return others;
    }
}
