package io.quorumlb.simulation;

import com.google.protobuf.Message;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/** Gives the nodes of a converged cluster their roles, and starts {@link LastingFault}s on them. */
final class FaultInjector {
    private static final String OTHER_POOL = "other";
    private static final List<Integer> OTHER_HOSTS = List.of(7, 8);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int ATTEMPTS = 12;
    private static final Duration POLL = Duration.ofMillis(100);

    private final ScriptedCluster cluster;
    private final World world;

    private final SortedMap<NodeId, NodeRole> roles = new TreeMap<>();
    private long lastChangeAt;

    FaultInjector(ScriptedCluster cluster, ClusterLayout layout) {
        this.cluster = cluster;
        world = cluster.world;
        var dice = new SeededRandom(world.settings.seed()).fork("lasting faults");

        for (NodeRole role : layout.roles()) {
            roles.put(
                    switch (role) {
                        case OWNER -> owner();
                        case WITNESS -> world.nodes().getLast().id;
                        case LEADER, FOLLOWER, OTHER ->
                            dice.pick(world.forwarders().stream()
                                            .filter(node -> !roles.containsKey(node.id))
                                            .toList())
                                    .id;
                    },
                    role);
        }
        world.note(() -> "roles " + roles);
        if (!cluster.leader().equals(node(layout.leader))) {
            var _ = cluster.leader().log().transferLeadership(Optional.of(node(layout.leader).id));
            cluster.run(1);
        }
    }

    SimNode node(NodeRole role) {
        return world.nodes().stream()
                .filter(node -> roles.get(node.id) == role)
                .findFirst()
                .orElseThrow();
    }

    private NodeId owner() {
        return cluster.latest()
                .ownership()
                .owner(world.topology.vip())
                .orElseThrow()
                .node();
    }

    /** Returns the time at which the last fault began, or a planned operation switched a host off. */
    long lastChangeAt() {
        return lastChangeAt;
    }

    /** Creates the healthy pool that a fault will break, because no fault may keep it from being committed. */
    void prepare(LastingFault fault) {
        if (fault.kind().part != FaultKind.Part.OTHER_POOL) {
            return;
        }
        SimTopology topology = world.topology;
        cluster.commit(new Command.CreatePool(topology.pool(OTHER_POOL)));
        OTHER_HOSTS.forEach(host -> cluster.commit(topology.createMember(OTHER_POOL, host, 1)));
        cluster.commit(new Command.CreateListener(
                OTHER_POOL,
                fault.kind() == FaultKind.PORT_WITHOUT_MAC
                        ? topology.listener(OTHER_POOL, topology.vip())
                                .withTraffic(Traffic.port(Protocol.UDP, topology.vipPort()))
                        : topology.listener(OTHER_POOL, topology.vip(1))));
    }

    void start(LastingFault fault) {
        List<SimNode> nodes = fault.roles().stream().map(this::node).toList();
        world.note(() -> "FAULT %s %s"
                .formatted(fault, nodes.stream().map(node -> node.id).toList()));
        lastChangeAt = world.now();
        world.checks.reachabilityChanges();

        switch (fault.kind()) {
            case POOL_WITHOUT_MAC, PORT_WITHOUT_MAC -> holdUpAbsentMember();
            case POOL_PROBED_HOURLY -> probeHourly();
            case POOL_REACHED_BY ->
                silence((from, host) -> OTHER_HOSTS.contains(host) && !from.equals(nodes.getFirst().id));
            case PEER_CUT, RAFT_CUT, PARTITION -> world.begin(fault.kind() + " " + links(fault.scope(), nodes));
            case SWITCH_RESTART -> world.begin("switch-dead %s for 1".formatted(nodes.getFirst()));
            case CONTROLLER_RESTART -> world.begin("controller-dead %s for 1".formatted(nodes.getFirst()));
            case MEMBER_DEAD ->
                world.begin("server-silent be"
                        + PrimaryChecks.admittedHost(cluster.latest()).orElse(1));
            case STOP -> nodes.forEach(this::shutDown);
            case MAINTENANCE -> nodes.forEach(this::beginMaintenance);
            case REMOVAL -> nodes.forEach(this::remove);
            case VIP_MOVE -> moveVip();
            default -> nodes.forEach(node -> world.begin(fault.kind() + " " + node));
        }
    }

    private static String links(LastingFault.Scope scope, List<SimNode> nodes) {
        return switch (scope) {
            case NONE, ALL -> "all and all";
            case NODE -> nodes.getFirst() + " and all";
            case FROM -> nodes.getFirst() + " to all";
            case TO -> nodes.getFirst() + " from all";
            case LINK -> nodes.getFirst() + " and " + nodes.getLast();
            case ONE_WAY -> nodes.getFirst() + " to " + nodes.getLast();
        };
    }

    private void silence(BiPredicate<NodeId, Integer> path) {
        world.hosts.add((from, host, monitor) ->
                path.test(from, host) ? Optional.of(MemberHosts.timeout(monitor)) : Optional.empty());
    }

    private void holdUpAbsentMember() {
        String segment = world.topology.segments().getFirst();
        Ipv4Address unused = SimTopology.address(segment, 200);
        silence((_, host) -> host == SimTopology.host(unused));
        var member =
                new Member(0, 0, 0, "absent", new MemberKey(unused, SimTopology.MEMBER_PORT), 1, AdminState.ENABLED);
        write(
                new Command.CreateMember(OTHER_POOL, segment, member),
                () -> write(
                        new Command.HoldMember(
                                OTHER_POOL,
                                member.name(),
                                Health.UP,
                                Duration.ofHours(1).toMillis(),
                                "a mistake"),
                        () -> {}));
    }

    private void probeHourly() {
        HealthMonitor usual = world.settings.monitor();
        write(
                new Command.UpdatePool(
                        OTHER_POOL,
                        PoolFields.MONITOR.to(WorldSettings.monitor(
                                Duration.ofHours(1), usual.timeout(), usual.rise(), usual.fall()))),
                () -> {});
    }

    /** Proposes a command on every node, because the faults may have left any of them as the leader. */
    private void write(Command command, Runnable then) {
        for (SimNode node : world.nodes()) {
            if (node.acting()) {
                var _ = node.log().propose(command).thenAccept(outcome -> {
                    world.note(node, () -> "operator receives %s of %s".formatted(outcome, command));
                    if (outcome instanceof ProposeOutcome.Committed(Outcome.Done _)) {
                        world.scheduler.after(Duration.ZERO, then);
                    }
                });
            }
        }
    }

    private void shutDown(SimNode node) {
        var shutdown = new Shutdown(world, node, true);
        shutdown.begin();
        when(shutdown::hasExited, () -> lastChangeAt = world.now());
    }

    private void beginMaintenance(SimNode node) {
        request(
                SetNodeMaintenanceRequest.newBuilder()
                        .setNode(node.id.value())
                        .setMaintenance(true)
                        .build(),
                () -> cluster.latest().nodes().maintenance(node.id).isPresent(),
                ATTEMPTS);
    }

    private void remove(SimNode node) {
        var removal = new Removal(world, node);
        removal.begin();
        when(removal::isDone, () -> {
            lastChangeAt = world.now();
            node.powerOff();
        });
    }

    private void moveVip() {
        NodeId before = owner();
        request(
                MoveVipRequest.newBuilder()
                        .setAddress(world.topology.vip().toString())
                        .build(),
                () -> !owner().equals(before),
                ATTEMPTS);
    }

    /** Sends a request to random nodes until it has taken effect. */
    private void request(Message request, BooleanSupplier done, int attempts) {
        if (attempts > 0 && !done.getAsBoolean()) {
            world.api().call(request);
            world.scheduler.after(RETRY, () -> request(request, done, attempts - 1));
        }
    }

    private void when(BooleanSupplier condition, Runnable action) {
        if (condition.getAsBoolean()) {
            action.run();
        } else {
            world.scheduler.after(POLL, () -> when(condition, action));
        }
    }
}
