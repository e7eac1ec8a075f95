package io.quorumlb.simulation;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.report.state.VipConflict;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Gives a host outside a converged cluster addresses that the cluster uses, or is asked to use. */
final class AddressConflictScenario {
    /** A controller's start or a failover, and two rounds of polling. */
    private static final Duration FOUND_WITHIN = Duration.ofSeconds(30);

    private static final Duration CLEARED_WITHIN = Duration.ofSeconds(16);
    private static final Duration STEP = Duration.ofMillis(250);
    private static final MacAddress INTRUDER = MacAddress.parse("02:00:00:00:dd:01");

    private final World world;
    private final SeededRandom dice;

    AddressConflictScenario(World world) {
        this.world = world;
        this.dice = new SeededRandom(world.settings.seed()).fork("address conflicts");
    }

    void run() {
        ClusterState cluster = world.latest();

        Segment segment =
                cluster.model().segment(dice.pick(world.topology.segments())).orElseThrow();
        claim(segment, SimTopology.address(segment.name(), 90));
        List<IpAddress> used = new ArrayList<>(segment.allSources());
        List<IpAddress> vips = cluster.model().ownedVips().keySet().stream()
                .filter(vip -> !world.lan.answering(vip).isEmpty())
                .toList();
        intrude(dice.pick(!vips.isEmpty() && dice.percent(40) ? vips : used));
    }

    private void claim(Segment segment, IpAddress address) {
        SimNode node = dice.pick(world.forwarders());
        Message request = dice.percent(50)
                ? CreateLoadBalancerRequest.newBuilder()
                        .setLoadBalancer(
                                LoadBalancer.newBuilder().setName("claim").setVip(address.toString()))
                        .build()
                : ApplyRequest.newBuilder()
                        .setSite(Site.newBuilder()
                                .addSegments(ModelCodec.toWire(segment).toBuilder()
                                        .addSourceAddresses(Gateway.newBuilder()
                                                .setNode(segment.preferredOwners()
                                                        .first()
                                                        .value())
                                                .setAddress(address.toString()))))
                        .build();
        var method = ApplyRequest.getDescriptor()
                .getFile()
                .findServiceByName("ControlService")
                .findMethodByName(request instanceof ApplyRequest ? "Apply" : "CreateLoadBalancer");
        var endpoint = new ApiEndpoint(world, node);
        world.lan.intruders.put(address, INTRUDER);
        ApiEndpoint.Result result = endpoint.call(method, request, node.state(), List.of());
        require(
                result instanceof ApiEndpoint.Rejected(var status)
                        && String.valueOf(status.getDescription()).contains(INTRUDER.toString()),
                "%s does not reject the claim of %s, which another host has: %s".formatted(node.id, address, result));
        world.lan.intruders.remove(address);
        result = endpoint.call(method, request, node.state(), List.of());
        require(
                result instanceof ApiEndpoint.Proposed,
                "%s rejects the unused address %s: %s".formatted(node.id, address, result));
    }

    private void intrude(IpAddress address) {
        world.note(() -> "FAULT another host answers for " + address);
        world.lan.intruders.put(address, INTRUDER);
        if (dice.percent(30)) {
            SimNode node = dice.pick(world.forwarders());
            node.stop();
            node.start();
        }
        await(Set.of(address), FOUND_WITHIN);
        world.note(() -> "HEALS the conflict on " + address);
        world.lan.intruders.remove(address);
        await(Set.of(), CLEARED_WITHIN);
    }

    private void await(Set<IpAddress> expected, Duration limit) {
        long end = world.now() + limit.toNanos();
        while (!reported().equals(expected)) {
            require(world.now() < end, "the nodes report conflicts on %s, expected %s".formatted(reported(), expected));
            world.run(STEP);
        }
    }

    private SortedSet<IpAddress> reported() {
        return world.forwarders().stream()
                .flatMap(node -> node.state().gateways().vips().report().conflicts().stream())
                .map(VipConflict::vip)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new InvariantViolation(Invariant.ADDRESS_CONFLICTS_ARE_FOUND, message);
        }
    }
}
