package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops and removes nodes, under clients that tolerate no lost packet. */
@Tag("slow")
@Tag("simulation")
class PlannedStopTest {
    private static final Duration STEP = Duration.ofMillis(100);

    @ParameterizedTest
    @CsvSource({
        "true, SOURCE_NAT, false, false",
        "true, SOURCE_NAT, true, true",
        "true, DIRECT, false, false",
        "false, SOURCE_NAT, false, true",
        "false, NAT, false, false"
    })
    void rollingRebootLosesNoPacket(boolean ownedVip, Forwarding mode, boolean witness, boolean singlePrimary) {
        var site = new Site(ownedVip, mode, witness);
        if (singlePrimary) {
            site.cluster.convertToSinglePrimary();
            site.cluster.run(8);
        }

        for (SimNode node : site.world.nodes()) {
            Shutdown reboot = site.shutDown(node, true);
            site.serveUntil(reboot::hasExited, 8);
            assertNotEquals(node, site.cluster.leader());
            site.serveFor(3);
            reboot.startAgain();
            // The next node does not wait until this one forwards.
            site.serveUntil(() -> node.state().log().caughtUp(), 5);
        }

        site.awaitRecovery();
        assertEquals(3, site.logged("stop-complete"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lastNodeKeepsForwardingWhenAllStopInTurn(boolean ownedVip) {
        var site = new Site(ownedVip, Forwarding.SOURCE_NAT, false);
        List<Shutdown> stops = new ArrayList<>();

        for (SimNode node : site.world.nodes()) {
            stops.add(site.shutDown(node, false));
            site.serveUntil(stops.getLast()::hasExited, 8);
        }
        site.serveFor(7);

        assertEquals(2, site.cluster.latest().outOfService().size());
        assertEquals(1, site.logged("stop-incomplete"));
        stops.forEach(Shutdown::startAgain);
        site.awaitRecovery();
    }

    @Test
    void nodesThatStopTogetherDoNotWaitForEachOther() {
        var site = new Site(false, Forwarding.NAT, false);

        List<Shutdown> stops = site.world.nodes().stream()
                .map(node -> site.shutDown(node, false))
                .toList();

        site.serveUntil(() -> stops.stream().allMatch(Shutdown::hasExited), 5);
        site.serveFor(7);
        stops.forEach(Shutdown::startAgain);
        site.awaitRecovery();
    }

    @Test
    void stopWaitsForUncopiedConnections() {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        SimNode owner = site.receiver(0);
        RunningStep lostCopies = site.cluster.world.begin("copies-lost " + owner);
        site.serveFor(1);

        Shutdown reboot = site.shutDown(owner, true);
        site.serveFor(7);
        assertFalse(reboot.hasExited());
        lostCopies.end();

        site.serveUntil(reboot::hasExited, 10);
        site.exchangeOnAll();
    }

    @Test
    void onlyWorkingNodeKeepsItsTrafficAndExitsAtTheLimit() {
        var site = new Site(true, Forwarding.SOURCE_NAT, true);
        SimNode owner = site.receiver(0);
        site.world.forwarders().stream().filter(node -> !node.equals(owner)).forEach(node -> node.ovs.stop());
        site.cluster.run(3);

        site.serveUntil(site.shutDown(owner, false)::hasExited, 21);

        assertTrue(site.cluster.latest().inService(owner.id));
        assertEquals(1, site.logged("stop-incomplete"));
        site.serveFor(10);
    }

    @ParameterizedTest
    @CsvSource({"true, SOURCE_NAT", "false, NAT", "false, SOURCE_NAT"})
    void rebootHandsOverToTheOnlyOtherNodeDespiteItsPartialFault(boolean ownedVip, Forwarding mode) {
        Site site = siteWithReserve(ownedVip, mode);
        site.serveUntil(site.shutDown(site.receiver(0), true)::hasExited, 8);
        assertEquals(1, site.logged("stop-complete"));
        site.serveFor(3);
        site.exchangeOnAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forcedMaintenanceHandsOverToTheOnlyOtherNodeDespiteItsPartialFault(boolean ownedVip) {
        Site site = siteWithReserve(ownedVip, Forwarding.SOURCE_NAT);
        SimNode node = site.receiver(0);
        assertTrue(new DepartureGuards(node.state(), node.id, node.now())
                .objection(DepartureGuards.Kind.MAINTENANCE)
                .orElseThrow()
                .contains("n2"));
        var _ = site.cluster
                .leader()
                .log()
                .propose(new Command.SetMaintenance(node.id, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        for (int i = 0; i < 200; i++) {
            site.world.run(Duration.ofMillis(5));
            site.exchangeOnAll();
        }
        site.serveUntil(() -> Departure.of(node.state(), node.id, node.now()).isOver(), 8);
        site.exchangeOnAll();
    }

    /** Returns two hosts and a witness, where n1 has all traffic because n2 misses a member. */
    private static Site siteWithReserve(boolean ownedVip, Forwarding mode) {
        var site = new Site(ownedVip, mode, true);
        site.world.begin("blind-to n2 be1");
        site.cluster.run(10);
        site.serveFor(1);
        assertEquals(
                List.of(site.world.nodes().getFirst()), new SimRoutes(site.world).towards(site.world.topology.vip()));
        return site;
    }

    @Test
    void maintenanceOutlastsAReboot() {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        SimNode node = site.cluster.followers().getFirst();
        site.cluster.commit(new Command.SetMaintenance(node.id, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        site.serveFor(3);

        Shutdown reboot = site.shutDown(node, true);
        site.serveUntil(reboot::hasExited, 1);
        reboot.startAgain();
        site.serveFor(5);

        assertTrue(site.cluster.latest().nodes().maintenance(node.id).isPresent());
    }

    @Test
    void nodeWithAnEmptyPoolStopsAndReturns() {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        for (int host = 1; host <= site.world.settings.members(); host++) {
            site.cluster.world.begin("server-stopped be" + host);
        }
        site.cluster.run(10);

        Shutdown reboot = site.shutDown(site.receiver(0), true);
        site.cluster.run(6);
        assertEquals(1, site.logged("stop-complete"));
        reboot.startAgain();
        site.cluster.run(5);

        assertEquals(Map.of(), site.cluster.latest().outOfService());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void trafficLeavesADeadControllerWithoutLoss(boolean ownedVip) {
        var site = new Site(ownedVip, Forwarding.SOURCE_NAT, false);
        SimNode node = site.receiver(0);

        node.stop();

        site.serveUntil(
                () -> !new SimRoutes(site.world)
                        .towards(site.world.topology.vip())
                        .contains(node),
                6);
        site.serveUntil(() -> !site.cluster.latest().movedGateways().isEmpty(), 4);
        site.serveFor(2);
        site.exchangeOnAll();
        node.start();
        site.awaitRecovery();
    }

    @ParameterizedTest
    @CsvSource({"true, SOURCE_NAT", "false, SOURCE_NAT", "false, NAT"})
    void removalOfARunningNodeLosesNoPacket(boolean ownedVip, Forwarding mode) {
        var site = new Site(ownedVip, mode, false);
        SimNode node = ownedVip ? site.receiver(0) : site.cluster.leader();
        site.serveFor(1);
        site.serveUntil(site.remove(node)::isDone, mode == Forwarding.SOURCE_NAT ? 5 : 3);
        node.ovs.stop();
        site.serveFor(2);
        site.exchangeOnAll();
    }

    @Test
    void departureWaitsWhileAClientIgnoresTheMove() {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        SimNode node = site.receiver(0);
        site.pinned = Optional.of(node);
        Shutdown reboot = site.shutDown(node, true);
        site.serveFor(6);
        for (SimNode observer : site.world.nodes()) {
            assertEquals(
                    Departure.Phase.CONNECTIONS,
                    Departure.of(observer.state(), node.id, observer.now()).phase());
        }
        site.pinned = Optional.empty();
        site.serveUntil(reboot::hasExited, 4);
        site.exchangeOnAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void switchWithoutAControllerStopsAnsweringOnceItsNodeHasLeft(boolean replaced) {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        SimNode node = site.cluster.followers().getFirst();
        IpAddress source = site.cluster
                .latest()
                .model()
                .segmentOf(site.world.topology.vip())
                .orElseThrow()
                .sourcesOf(node.id)
                .first();
        node.stop();
        site.cluster.run(10);
        assertEquals(2, site.world.lan.answering(source).size());

        if (replaced) {
            ClusterNode before = Objects.requireNonNull(
                    site.cluster.latest().nodes().members().get(node.id));
            site.cluster.commit(new Command.SetNode(
                    Optional.of(before),
                    new ClusterNode(node.id, IpAddress.parse("192.0.2.99"), VotingRole.JOINING, "", Enrollment.of(7))));
        } else {
            site.serveUntil(site.remove(node)::isDone, 1);
        }
        site.serveUntil(() -> !site.world.lan.answers(node, source), 6);
        assertEquals(1, site.world.lan.answering(source).size());
    }

    @Test
    @Tag("long")
    void poolThatIsBrokenOnAllNodesBlocksNoDeparture() {
        var site = new Site(true, Forwarding.SOURCE_NAT, false);
        var injector = new FaultInjector(site.cluster, ClusterLayout.FLAT);
        var fault = new LastingFault(FaultKind.POOL_WITHOUT_MAC, LastingFault.Scope.NONE, List.of());
        injector.prepare(fault);
        site.cluster.run(3);
        injector.start(fault);
        site.cluster.run(8);
        SimNode node = site.receiver(0);
        assertNotEquals(
                Fitness.FIT,
                NodeRanking.of(node.state(), node.now()).rank(node.id).fitness());
        assertEquals(
                Optional.empty(),
                new DepartureGuards(node.state(), node.id, node.now()).objection(DepartureGuards.Kind.MAINTENANCE));

        site.serveUntil(site.remove(node)::isDone, 5);
        site.serveUntil(site.shutDown(site.receiver(0), true)::hasExited, 6);
        assertEquals(1, site.logged("stop-complete"));
        site.exchangeOnAll();
    }

    /** A cluster whose clients open a connection in every step, and use an old one and the last one. */
    static final class Site {
        final ScriptedCluster cluster;
        final World world;
        private final List<ClientConnection> connections = new ArrayList<>();

        /** The node to which the clients send, whatever is announced. */
        Optional<SimNode> pinned = Optional.empty();

        Site(boolean ownedVip, Forwarding mode, boolean witness) {
            cluster = new ScriptedCluster(WorldSettings.measured(3, 3)
                    .on(new NetworkPlan(ownedVip, ownedVip, false, List.of(mode), 0, witness, 0)));
            world = cluster.world;
        }

        Shutdown shutDown(SimNode node, boolean reboots) {
            var shutdown = new Shutdown(world, node, reboots);
            shutdown.begin();
            return shutdown;
        }

        Removal remove(SimNode node) {
            var removal = new Removal(world, node);
            removal.begin();
            return removal;
        }

        int logged(String event) {
            return world.logged().getOrDefault(event, 0);
        }

        SimNode receiver(int connection) {
            return pinned.or(() -> new SimRoutes(world).towards(world.topology.vip(), connection))
                    .orElseThrow();
        }

        void awaitRecovery() {
            serveUntil(
                    () -> cluster.latest().outOfService().isEmpty()
                            && cluster.latest().movedGateways().isEmpty()
                            && world.nodes().stream()
                                    .allMatch(node -> node.state().ready()),
                    25);
            exchangeOnAll();
        }

        void serveFor(int seconds) {
            long end = world.now() + Duration.ofSeconds(seconds).toNanos();
            serveUntil(() -> world.now() >= end, seconds);
        }

        void serveUntil(BooleanSupplier condition, int virtualSeconds) {
            long end = world.now() + Duration.ofSeconds(virtualSeconds).toNanos();
            while (!condition.getAsBoolean()) {
                assertTrue(world.now() < end, () -> "still waiting; events: " + world.logged());
                int next = connections.size();
                connections.add(new ClientConnection(
                        world,
                        new ClientConnection.Tuple(
                                Protocol.TCP,
                                new Ipv4Address(0x0a32_0001 + next % 40),
                                10_000 + next,
                                world.topology.vip())));
                exchange(next, SYN);
                exchange(next, ACK);
                world.run(STEP);
                exchange(next, ACK);
                exchange(next / 2, ACK);
            }
        }

        void exchangeOnAll() {
            IntStream.range(0, connections.size()).forEach(index -> exchange(index, ACK));
        }

        private void exchange(int index, int flags) {
            ClientConnection connection = connections.get(index);
            assertEquals(new Fate.Delivered(), connection.request(receiver(index), flags), connection::history);
            assertEquals(new Fate.Delivered(), connection.reply(flags | ACK), connection::history);
        }
    }
}
