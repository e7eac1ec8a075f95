package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.LoadBalancer.State;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.flow.FlowKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A load balancer takes over the cluster's only VIP and is disabled. */
class DisabledLoadBalancerTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final SimCluster cluster = SimCluster.converged();

    private void takeOver() {
        List<Command.Edit> edits = new ArrayList<>();
        SortedSet<IpAddress> vips = new TreeSet<>();
        for (Listener listener : cluster.log.state().model().listeners().values()) {
            vips.add(listener.vip());
            edits.add(new Command.SetListener("web", listener.withLoadBalancer(Optional.of("shop"))));
        }
        edits.add(
                new Command.CreateLoadBalancer(new LoadBalancer(0, "shop", vips, State.ENABLED, "", ObjectMeta.NONE)));
        cluster.log.operator(new Command.Batch(edits));
        cluster.run(Duration.ofSeconds(3));
    }

    private void service(State service) {
        cluster.log.operator(new Command.SetLoadBalancer("shop", Optional.of(service), Optional.empty()));
    }

    private long announcing() {
        return cluster.nodes().stream()
                .filter(node -> node.report().announced())
                .count();
    }

    private SortedSet<FlowKey> flows() {
        return new TreeSet<>(cluster.node(ClusterFixture.N2).ovs.flows.keySet());
    }

    @Test
    void disabledVipIsNotAnnouncedButKeepsItsFlows() {
        takeOver();
        assertEquals(3, announcing(), "who owns a VIP changes nothing");
        SortedSet<FlowKey> before = flows();
        service(State.DISABLED);
        cluster.until(() -> announcing() == 0, LIMIT);
        assertEquals(before, flows());
        assertEquals(
                "all VIPs belong to disabled load balancers",
                cluster.node(ClusterFixture.N1).report().notAnnouncedReason());
        assertTrue(cluster.node(ClusterFixture.N1).state().ready(), "it has nothing to announce, and is well");
        cluster.run(Duration.ofSeconds(30));
        assertEquals(0, announcing());
        assertEquals(0, cluster.log.state().outOfService().size(), "a node that announces nothing is well");
        service(State.ENABLED);
        cluster.until(() -> announcing() == 3, LIMIT);
    }
}
