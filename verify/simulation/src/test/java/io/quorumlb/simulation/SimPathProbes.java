package io.quorumlb.simulation;

import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.simulation.SimPorts.Port;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Sends one node's path checks and echo requests through the ports, the bans and the hosts of the world. */
final class SimPathProbes {
    private static final Duration ROUND_TRIP = Duration.ofMillis(1);

    private final World world;
    private final SimNode node;
    private final Port own;
    private final BiConsumer<Duration, NodeEvent> results;

    /**
     * Creates the prober.
     *
     * @param results delivers an event to the node after a delay
     */
    SimPathProbes(World world, SimNode node, BiConsumer<Duration, NodeEvent> results) {
        this.world = world;
        this.node = node;
        this.own = SimPorts.of(node.id);
        this.results = results;
    }

    void check(NodeEffect.CheckPaths request) {
        if (!node.ovs.forwards() || node.ovs.isCut()) {
            results.accept(PathCheck.TIMEOUT_MIN, request.notSent());
            return;
        }
        List<PathCheck.Result> ended =
                request.checks().stream().map(this::check).toList();
        Duration time = ended.stream()
                .map(result -> result.outcome() == PathCheck.Outcome.TIMED_OUT
                        ? result.check().timeout()
                        : result.roundTrip())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        results.accept(time, new NodeEvent.PathsChecked(ended));
    }

    private PathCheck.Result check(PathCheck check) {
        int host = SimTopology.host(check.target().ipv4().orElseThrow());
        SeededRandom jitter = new SeededRandom(world.now()).fork(check.source().toString());
        Duration time = ROUND_TRIP
                .plus(Distance.ofMember(world, host).roundTrip(jitter))
                .plus(world.nodeLoad.delay(node.id));
        if (host == 0
                || !world.reaches(node, host)
                || !exchanges(host, check)
                || time.compareTo(check.timeout()) >= 0) {
            return check.ended(PathCheck.Outcome.TIMED_OUT);
        }
        Optional<SimBans.Rule> ban =
                world.bans.find(host, check.source()).or(() -> world.synLimits.onSyn(host, check.source()));
        if (ban.isPresent() && !ban.get().rejects()) {
            return check.ended(PathCheck.Outcome.TIMED_OUT);
        }
        return ban.isPresent()
                        || world.hosts.refuses(node.id, host, check.target().port(), world.settings.monitor())
                ? new PathCheck.Result(check, PathCheck.Outcome.REJECTED, 0, time)
                : new PathCheck.Result(
                        check, PathCheck.Outcome.ACCEPTED, world.ports.interfaceMtu(world.ports.of(host)), time);
    }

    /** The response goes to the node that has the source address now, which relays it. */
    private boolean exchanges(int host, PathCheck check) {
        Port server = world.ports.of(host);
        return world.ports.passes(own, server, SimPorts.SMALL)
                && new SimRoutes(world)
                        .fromHost(host, check.source(), 0)
                        .filter(via -> via.ovs.forwards()
                                && world.reaches(via, host)
                                && world.lan.connected(via.id, node.id)
                                && (via == node
                                        || !world.topology.hasRacks()
                                        || world.lan.echoesThrough(
                                                via, check.target().address(), check.source()))
                                && world.ports.passes(server, SimPorts.of(via.id), SimPorts.SMALL)
                                && world.ports.passes(SimPorts.of(via.id), own, SimPorts.SMALL))
                        .isPresent();
    }

    void echo(NodeEffect.SendEchoes request) {
        List<EchoBurst.Result> ended = request.bursts().stream()
                .map(burst -> responder(request, burst)
                        .map(port -> echo(burst, port))
                        .orElseGet(() -> new EchoBurst.Result(burst, 0, 0, Duration.ZERO)))
                .toList();
        results.accept(
                ended.isEmpty() ? ROUND_TRIP : EchoBurst.TIMEOUT,
                new NodeEvent.EchoesFinished(request.purpose(), request.link(), world.nodeLoad.read(node.id), ended));
    }

    private EchoBurst.Result echo(EchoBurst burst, Port responder) {
        List<Duration> times = new ArrayList<>(List.of(Duration.ZERO));
        int small = 0;
        for (int i = 0; i < burst.small(); i++) {
            Optional<Duration> time = roundTrip(responder, SimPorts.SMALL);
            time.ifPresent(times::add);
            small += time.isPresent() ? 1 : 0;
        }
        int largest = 0;
        for (int size : burst.sizes()) {
            Optional<Duration> time = roundTrip(responder, size);
            time.ifPresent(times::add);
            largest = time.isPresent() ? Math.max(largest, size) : largest;
        }
        return new EchoBurst.Result(burst, small, largest, Collections.max(times));
    }

    private Optional<Duration> roundTrip(Port responder, int size) {
        Duration time = ROUND_TRIP
                .plus(world.nodeLoad.delay(node.id))
                .plus(responder instanceof Port.OfNode(var peer) ? world.nodeLoad.delay(peer) : Duration.ZERO);
        return Optional.of(time)
                .filter(_ -> size <= world.ports.interfaceMtu(responder))
                .filter(_ -> time.compareTo(EchoBurst.TIMEOUT) < 0 && world.ports.passesBothWays(own, responder, size));
    }

    /** Returns the port of the router, the node or the host that replies to a burst; empty if none does. */
    private Optional<Port> responder(NodeEffect.SendEchoes request, EchoBurst burst) {
        String network = request.link().interfaceName();
        if (!node.ovs.carriesOwnTraffic(network)) {
            return Optional.empty();
        }
        if (burst.target().equals(world.topology.router(node.id))) {
            return Optional.of(Port.ROUTER).filter(_ -> world.lan.reachesRouter(node.id));
        }
        if (world.topology.hasRacks() && !burst.mac().equals(world.topology.routerMac(node.id))) {
            return Optional.empty();
        }
        return IntStream.rangeClosed(1, WorldSettings.HOSTS_MAX)
                .filter(host -> world.topology.key(host).address().equals(burst.target()) && world.reaches(node, host))
                .mapToObj(world.ports::of)
                .findFirst()
                .or(() -> addressee(network, burst)
                        .filter(peer -> replies(peer, network, request.mac(), burst))
                        .map(peer -> SimPorts.of(peer.id)));
    }

    private Optional<SimNode> addressee(String network, EchoBurst burst) {
        return world.topology.hasRacks()
                ? world.forwarders().stream()
                        .filter(peer -> List.of(
                                        world.topology.own(peer.id, network), SimTopology.gateway(peer.id, network))
                                .contains(burst.target()))
                        .findFirst()
                : world.lan.nodeAt(SimTopology.port(network), burst.mac());
    }

    /** A peer's host replies for its own address, and its switch for a gateway address. */
    private boolean replies(SimNode peer, String network, MacAddress from, EchoBurst burst) {
        if (!world.lan.connected(node.id, peer.id) || !world.lan.connected(peer.id, node.id)) {
            return false;
        }
        if (burst.target().equals(world.topology.own(peer.id, network))) {
            return (peer.running() || peer.ovs.forwards()) && peer.ovs.carriesOwnTraffic(network);
        }
        return world.lan.echoes(network, from, burst.mac(), burst.source(), burst.target());
    }
}
