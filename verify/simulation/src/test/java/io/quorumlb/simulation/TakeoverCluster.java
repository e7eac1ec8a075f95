package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.report.VipHealthEvaluator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A converged cluster with an owned VIP and open connections, whose nodes have fixed roles. */
final class TakeoverCluster {
    private static final int CONNECTIONS = 8;

    final ScriptedCluster cluster;
    final World world;
    final SteadyClients clients;
    final SimNode owner;

    /** The forwarder that takes over. */
    final SimNode survivor;

    /** The third voter, which may be a witness. */
    final SimNode third;

    TakeoverCluster(long seed, Trait... traits) {
        this(WorldSettings.of(
                seed,
                3,
                Stream.concat(Stream.of(Trait.DEFAULT_GUARDS), Stream.of(traits))
                        .toList()));
    }

    TakeoverCluster(WorldSettings settings) {
        cluster = new ScriptedCluster(settings);
        world = cluster.world;
        owner = world.node(
                cluster.latest().ownership().owner(vip()).orElseThrow().node());
        survivor = world.forwarders().stream()
                .filter(node -> node != owner)
                .findFirst()
                .orElseThrow();
        third = world.nodes().stream()
                .filter(node -> node != owner && node != survivor)
                .findFirst()
                .orElseThrow();
        clients = new SteadyClients(world);
        clients.open(CONNECTIONS);
        cluster.run(5);
    }

    IpAddress vip() {
        return world.topology.vip();
    }

    void lead(SimNode node) {
        if (cluster.leader() != node) {
            var _ = cluster.leader().log().transferLeadership(Optional.of(node.id));
            cluster.run(1);
        }
    }

    /** Begins a step whose {@code %s} stand for the nodes. */
    RunningStep begin(String step, Object... nodes) {
        return world.begin(step.formatted(nodes));
    }

    /** Runs the clients for some seconds, and returns their failures. */
    List<String> failures(int seconds) {
        List<String> failures = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            cluster.run(1);
            failures.addAll(clients.round());
        }
        return failures;
    }

    /** Returns the nodes that respond to ARP for the VIP. */
    List<SimNode> answering() {
        return world.lan.answering(vip());
    }

    VipHealth status(SimNode observer) {
        return new VipHealthEvaluator(observer.state(), observer.now()).of(vip());
    }

    int takeovers() {
        return world.logged().getOrDefault("takeover-began", 0);
    }

    int successions() {
        return world.logged().getOrDefault("succession-began", 0);
    }
}
