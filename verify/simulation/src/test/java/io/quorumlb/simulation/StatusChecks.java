package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedConntrack;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares the status that each node reports for each committed listener with the path of a client's packet: a route
 * at the router, then the flows of that node's switch.
 */
final class StatusChecks {
    /**
     * How long a status may be wrong without interruption. BIRD is read every second, a report counts as fresh for two,
     * and a damaged switch is noticed by the next audit, after up to two more and one slow call.
     */
    static final Duration STALENESS_MAX = Duration.ofSeconds(5).plus(SimSwitch.CALL_MAX);

    /** One client is enough unless a fault has removed the flow of its slot. */
    private static final int CLIENTS = 8;

    private static final Duration PERIOD = Duration.ofMillis(500);

    private final World world;

    /** Since when a status has been wrong in every sample, by reporting node, listener and status. */
    private SortedMap<String, Long> wrongSince = new TreeMap<>();

    private boolean checksDown = true;

    StatusChecks(World world) {
        this.world = world;
    }

    /** Stops checking the status {@code down}, for cuts behind which a node cannot learn that clients are served. */
    void trustDown() {
        checksDown = false;
    }

    /** Samples from now on. */
    void watch() {
        world.scheduler.after(PERIOD, () -> {
            check();
            watch();
        });
    }

    private void check() {
        SortedMap<String, Long> wrong = new TreeMap<>();
        for (SimNode observer : world.nodes()) {
            // Without a leader, a node that has missed a move cannot learn which node owns the VIP.
            if (!observer.acting()
                    || (world.leader().isEmpty()
                            && !observer.state()
                                    .cluster()
                                    .vipOwners()
                                    .equals(world.latest().vipOwners()))) {
                continue;
            }
            for (ServiceHealth service : ServiceHealthEvaluator.of(observer.state(), observer.now())) {
                if (isCurrent(observer.state().cluster(), world.latest(), service.listener())) {
                    contradiction(observer, service).ifPresent(fact -> {
                        String claim = "%s reports listener %s as %s"
                                .formatted(observer.id, service.listener().name(), service.state());
                        long since = wrongSince.getOrDefault(claim, world.now());
                        if (world.now() - since > STALENESS_MAX.toNanos()) {
                            throw new InvariantViolation(
                                    Invariant.STATUS_MATCHES_REACHABILITY,
                                    "%s %s for over %d ms, but %s"
                                            .formatted(claim, service.reasons(), STALENESS_MAX.toMillis(), fact));
                        }
                        wrong.put(claim, since);
                    });
                }
            }
        }
        wrongSince = wrong;
    }

    /** A node that is cut off from the log reports on the configuration that it has, which may be gone. */
    static boolean isCurrent(ClusterState seen, ClusterState latest, Listener listener) {
        return listener.equals(latest.model().listeners().get(listener.id()))
                && seen.model().disabledVips().contains(listener.vip())
                        == latest.model().disabledVips().contains(listener.vip())
                && servingPool(seen, listener) == servingPool(latest, listener)
                && seen.empty(servingPool(seen, listener)) == latest.empty(servingPool(latest, listener));
    }

    static int servingPool(ClusterState cluster, Listener listener) {
        return cluster.model()
                .fallbackOf(listener)
                .filter(_ -> cluster.empty(listener.poolId()))
                .map(Pool::id)
                .orElse(listener.poolId());
    }

    private Optional<String> contradiction(SimNode observer, ServiceHealth service) {
        Listener listener = service.listener();
        return switch (service.state()) {
            case SERVING ->
                unreachable(listener)
                        .or(() -> world.forwarders().stream()
                                .filter(node -> !isOwned(listener)
                                        && expected(observer, node)
                                        && (!node.bird.advertises(listener.vip())
                                                || node.bird.isBackup(listener.vip())))
                                .findFirst()
                                .map(node -> "the router has no normal route through " + node.id));
            // The router keeps sending to a former owner until another node announces the VIP.
            case DEGRADED ->
                unreachable(listener)
                        .filter(_ -> world.lan
                                .clientsSendTo(listener.vip())
                                .filter(node -> isOwned(listener) && forwards(node, listener, _ -> true))
                                .isEmpty());
            case DOWN ->
                world.nodes().stream()
                        .filter(node -> checksDown
                                && observable(observer, node)
                                && world.racks.reachesSpine(node.id)
                                && reaches(
                                        node,
                                        listener,
                                        member -> isEligible(listener, member) && !isBanned(node, member)))
                        .findFirst()
                        .map(node -> "clients reach an eligible member through " + node.id);
            case IDLE -> Optional.empty();
        };
    }

    private Optional<String> unreachable(Listener listener) {
        // The status describes what admitted clients get.
        if (!FilterChecks.admits(world.latest().model(), listener, address(0))) {
            return Optional.empty();
        }
        return world.nodes().stream().anyMatch(node -> reaches(node, listener, _ -> true))
                ? Optional.empty()
                : Optional.of("no client reaches a member");
    }

    /** Returns true if {@code serving} claims that the node carries traffic. */
    private static boolean expected(SimNode observer, SimNode node) {
        return observer.state().settings().nodes().contains(node.id)
                && observer.state().cluster().nodes().isForwarding(node.id)
                && Stream.ofNullable(
                                observer.state().cluster().nodes().members().get(node.id))
                        .noneMatch(ClusterNode::isJoining);
    }

    /** A switch also forwards without a controller, or with one that is starting or cannot reach it. No report can show that. */
    private static boolean observable(SimNode observer, SimNode node) {
        return node.acting()
                && node.state().datapath().snapshot().isPresent()
                && ClusterViews.view(observer.state(), node.id, observer.now()).reachable()
                && node.state().announcement().desired() != RouteState.Desired.UNDECIDED;
    }

    /** Packets that an empty pool sends to any member, up or not, do not make a service reachable. */
    private boolean isEligible(Listener listener, PacketCorpus.Destination destination) {
        ClusterState latest = world.latest();
        int pool = servingPool(latest, listener);
        return !latest.empty(pool)
                && latest.generation(pool).stream()
                        .flatMap(generation -> generation.eligible().stream())
                        .anyMatch(member -> member.key().address().equals(destination.address()));
    }

    /** Returns true if the member has banned the node since its last path check. */
    private boolean isBanned(SimNode node, PacketCorpus.Destination destination) {
        return world.timeline.within(
                new Condition.Banned(node.id, SimTopology.host((Ipv4Address) destination.address())),
                SimBans.REMEMBERED);
    }

    private boolean isOwned(Listener listener) {
        return world.latest().model().segmentOf(listener.vip()).isPresent();
    }

    private boolean reaches(SimNode node, Listener listener, Predicate<PacketCorpus.Destination> accepted) {
        boolean attractsClients =
                isOwned(listener) ? world.lan.answers(node, listener.vip()) : node.bird.advertises(listener.vip());
        return attractsClients && forwards(node, listener, accepted);
    }

    private boolean forwards(SimNode node, Listener listener, Predicate<PacketCorpus.Destination> accepted) {
        // The simulated network has no IPv6.
        if (listener.vip().family() != IpFamily.IPV4) {
            return false;
        }
        for (int client = 0; client < CLIENTS; client++) {
            Packet request = packet(node, listener, client);
            SortedMap<NodeId, SimulatedConntrack> conntracks = new TreeMap<>();
            if (world.lan
                    .forward(node, request, id -> conntracks.computeIfAbsent(id, _ -> new SimulatedConntrack()))
                    .flatMap(departure -> PacketCorpus.Destination.of(world, request, departure))
                    .filter(accepted)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static Ipv4Address address(int client) {
        return new Ipv4Address(0x0a62_0001 + client * 251);
    }

    private Packet packet(SimNode node, Listener listener, int client) {
        var source = address(client);
        int port = Math.max(1, listener.traffic().ports().first());
        Packet syn = world.topology.syn(node.id, source, 20_000 + client, listener.vip(), port);
        return listener.traffic().transport().equals(Optional.of(Protocol.UDP))
                ? Packet.udp(
                        syn.inPort(),
                        syn.sourceMac(),
                        syn.destinationMac(),
                        source,
                        syn.sourcePort(),
                        listener.vip(),
                        port)
                : syn;
    }
}
