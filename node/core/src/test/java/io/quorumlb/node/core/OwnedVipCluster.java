package io.quorumlb.node.core;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.VipHealthEvaluator;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.packet.ArpFrame;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A converged cluster, led by n1, in which each node owns one VIP of segment p3. Their pool has one member in p2. */
final class OwnedVipCluster {
    static final IpAddress OF_N1 = IpAddress.parse("10.30.0.51");
    static final IpAddress OF_N2 = IpAddress.parse("10.30.0.52");
    static final IpAddress OF_N3 = IpAddress.parse("10.30.0.53");
    static final int MEMBER = 5;
    static final Duration LIMIT = Duration.ofSeconds(10);

    private static final SimCluster SETTLED = settle();

    final SimCluster sim;

    OwnedVipCluster() {
        this(SETTLED.copy());
    }

    OwnedVipCluster(SimCluster sim) {
        this.sim = sim;
    }

    private static SimCluster settle() {
        var cluster = new OwnedVipCluster(SimCluster.converged());
        FakeLog log = cluster.sim.log;
        log.operator(
                new Command.CreatePool(TestObjects.pool(0, "app", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        log.operator(new Command.CreateMember(
                "app", "p2", new Member(0, 0, 0, "app1", MemberKey.parse("10.20.0.2:9090"), 1, AdminState.ENABLED)));
        cluster.sim.answers(MEMBER, true);
        List<IpAddress> vips = List.of(OF_N1, OF_N2, OF_N3);
        vips.forEach(cluster::addListener);
        vips.forEach(cluster::awaitAnswered);
        // Until all advertisements are sent.
        cluster.sim.run(Duration.ofSeconds(28));
        cluster.sim.forget();
        return cluster.sim;
    }

    static String listener(IpAddress vip) {
        return "vip-" + vip.toString().replaceAll("[.:]+", "-");
    }

    void addListener(IpAddress vip) {
        sim.log.operator(
                new Command.CreateListener("app", TestObjects.listener(0, listener(vip), vip, Protocol.TCP, 80, 0)));
    }

    /** Lets the members' hosts respond to a node's ARP requests. The requests for silent hosts fill its budget. */
    void resolveMembers(NodeId node) {
        for (int member = 1; member < MEMBER; member++) {
            sim.node(node).hosts.put(ClusterFixture.key(member).address(), List.of(ClusterFixture.mac(member)));
        }
    }

    VipOwner owner(IpAddress vip) {
        return sim.log.state().ownership().owner(vip).orElseThrow();
    }

    void move(IpAddress vip, NodeId to) {
        sim.log.operator(new Command.AssignVips(List.of(VipAssignment.move(vip, to)), "test"));
        awaitAnswered(vip);
    }

    /** Runs until the VIP's committed owner has verified that it answers. Returns how long that took. */
    Duration awaitAnswered(IpAddress vip) {
        return sim.until(
                () -> sim.log
                        .state()
                        .ownership()
                        .owner(vip)
                        .filter(owner -> health(owner.node(), vip).owner().equals(Optional.of(owner))
                                && health(owner.node(), vip).state() == VipHealth.State.ANSWERED)
                        .isPresent(),
                LIMIT);
    }

    Duration awaitMovedFrom(IpAddress vip, NodeId node, Duration limit) {
        return sim.until(() -> !owner(vip).node().equals(node), limit).plus(awaitAnswered(vip));
    }

    VipHealth health(NodeId observer, IpAddress vip) {
        return new VipHealthEvaluator(sim.node(observer).state(), sim.now()).of(vip);
    }

    ServiceHealth service(NodeId observer, IpAddress vip) {
        return ServiceHealthEvaluator.of(sim.node(observer).state(), sim.now()).stream()
                .filter(service -> service.listener().vip().equals(vip))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a node's verified port of the VIPs' segment. */
    SegmentPort port(NodeId node) {
        return Objects.requireNonNull(sim.node(node)
                .state()
                .datapath()
                .verified()
                .orElseThrow()
                .segments()
                .get("p3"));
    }

    MacAddress mac(NodeId node) {
        return sim.log.state().ownership().mac(node, "p3").orElseThrow();
    }

    /** Returns the nodes that have sent a gratuitous ARP request for the VIP since the effects were last forgotten. */
    List<NodeId> announcers(IpAddress vip) {
        return sim.nodes().stream()
                .filter(node -> node.wanted(NodeEffect.SendFrames.class).stream()
                        .flatMap(send -> send.frames().stream())
                        .anyMatch(frame -> frame instanceof ArpFrame arp
                                && arp.sender().equals(vip)
                                && arp.target().equals(vip)))
                .map(node -> node.self)
                .toList();
    }

    /** Stops a node's host: neither its controller nor its switch responds. */
    void kill(NodeId node) {
        sim.node(node).frozen = true;
        sim.nodes().forEach(other -> other.pathAnswers = other.pathAnswers.and(probed -> !probed.equals(node)));
    }

    /** Cuts a running node off from the log, from gossip and from the probes of the others. */
    void isolate(NodeId node) {
        sim.log.cutOff.add(node);
        for (NodeDriver other : sim.nodes()) {
            other.pathAnswers = probed -> !probed.equals(node) && !other.self.equals(node);
            sim.cut.addAll(List.of(node + "-" + other.self, other.self + "-" + node));
        }
    }

    /** Restores gossip and the datapaths, but neither the log nor stopped controllers. */
    void healNetwork() {
        sim.cut.clear();
        sim.nodes().forEach(node -> node.pathAnswers = _ -> true);
    }
}
