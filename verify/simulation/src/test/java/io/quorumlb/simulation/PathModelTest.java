package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.PathCheck.Outcome;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the simulation itself: the effect of each of the {@link PathSteps} on checks, echoes and clients. */
@Tag("slow")
@Tag("simulation")
class PathModelTest {
    private static final String LINK = "p2";

    private final World world = Simulation.converged(WorldSettings.of(1, 3));
    private final SimNode n1 = world.nodes().getFirst();
    private final SimNode n2 = world.nodes().get(1);
    private final List<NodeEvent> results = new ArrayList<>();
    private final SimPathProbes probes = new SimPathProbes(world, n1, (_, event) -> results.add(event));
    private int clientPort = 10_000;

    @Test
    void pathChecksAndEchoesShowTheFaults() {
        assertEquals(Outcome.ACCEPTED, check());
        assertEquals(Outcome.ACCEPTED, during("ban n2 all drop", this::check));
        assertEquals(Outcome.ACCEPTED, during("ban n1 be2 drop", this::check));
        assertEquals(Outcome.ACCEPTED, during("server-hung be1", this::check));
        assertEquals(Outcome.TIMED_OUT, during("ban n1 be1 drop-new", this::check));
        assertEquals(Outcome.TIMED_OUT, during("server-silent be1", this::check));
        assertEquals(Outcome.REJECTED, during("ban all all reject", this::check));
        assertEquals(Outcome.REJECTED, during("server-stopped be1", this::check));
        assertEquals(Outcome.UNKNOWN, during("switch-hung n1", this::check));

        assertEquals(List.of(100, 1_500), echo());
        assertEquals(List.of(100, 1_400), during("port-mtu n2 in 1400", this::echo));
        assertEquals(List.of(100, 1_500), during("port-lossy n3 both 30", this::echo));
        assertTrue(during("port-lossy n1 out 30", this::echo).getFirst() < 90);
        assertTrue(during("saturated n2", this::echo).getFirst() < 100);
    }

    @Test
    void clientsMeetTheFaultsAndCountAsOpened() {
        ClientConnection connection = open();
        connection.setSizes(SimPorts.MTU, SimPorts.SMALL);
        Supplier<Fate> request = () -> connection.send(Optional.of(n1), ACK);

        assertInstanceOf(Fate.Delivered.class, connection.respond(SYN | ACK));
        assertInstanceOf(Fate.TooLarge.class, during("port-mtu n1 out 1400", request));
        assertInstanceOf(Fate.Delivered.class, during("port-mtu n1 out 1400", () -> connection.respond(ACK)));
        assertInstanceOf(Fate.Banned.class, during("ban n1 all drop", request));
        assertInstanceOf(Fate.Delivered.class, during("ban n1 all drop-new", request));
        assertInstanceOf(Fate.Banned.class, during("ban n1 all drop-new", () -> open().send(Optional.of(n1), SYN)));

        world.run(Duration.ofSeconds(10));
        int listener = world.latest()
                .model()
                .listener(SimTopology.LISTENER)
                .orElseThrow()
                .id();
        assertTrue(n1.state().datapath().snapshot().orElseThrow().own().values().stream()
                .anyMatch(installed -> installed.packets() > 0
                        && FlowCounterKey.of(installed.flow()).contains(new FlowCounterKey.Opened(listener, 0))));
    }

    @Test
    void rateLimitCountsPathChecksAndClientsButNotProbes() {
        var _ = world.begin("server-limited be1 1 1 reject-new");
        assertEquals(List.of(Outcome.ACCEPTED, Outcome.REJECTED), List.of(check(), check()));
        var client = new ClientConnection.Socket(
                1,
                SimTopology.gateway(n1.id, LINK),
                2_000,
                world.topology.key(1).address(),
                80);
        assertTrue(world.synLimits.onSyn(client).isPresent());

        world.run(Duration.ofSeconds(1));
        assertTrue(world.synLimits.onSyn(client).isEmpty());
        assertTrue(world.synLimits.onSyn(client).isEmpty(), "a repeated SYN is not new");
        assertEquals(Outcome.REJECTED, check());
    }

    private <T> T during(String step, Supplier<T> observation) {
        RunningStep running = world.begin(step);
        T observed = observation.get();
        running.end();
        return observed;
    }

    private ClientConnection open() {
        var connection = new ClientConnection(
                world,
                new ClientConnection.Tuple(
                        Protocol.TCP, Ipv4Address.parse("10.50.0.1"), ++clientPort, world.topology.vip()));
        var _ = connection.send(Optional.of(n1), SYN);
        return connection;
    }

    private Outcome check() {
        var check = new PathCheck(
                1,
                SimTopology.port(LINK),
                SimTopology.ownMac(n1.id, LINK),
                world.hosts.mac(1),
                SimTopology.gateway(n1.id, LINK),
                world.topology.key(1));
        probes.check(new NodeEffect.CheckPaths(new ConntrackZones.Unconfigured(), List.of(check)));
        return ((NodeEvent.PathsChecked) results.getLast()).results().getFirst().outcome();
    }

    /** Returns the number of small replies from n2's gateway address, and the largest size. */
    private List<Integer> echo() {
        var burst = new EchoBurst(
                world.topology.own(n1.id, LINK),
                SimTopology.gateway(n2.id, LINK),
                SimTopology.ownMac(n2.id, LINK),
                100,
                List.of(1_400, 1_500));
        probes.echo(new NodeEffect.SendEchoes(
                EchoBurst.Purpose.LINK_QUALITY,
                world.topology.attachment(LINK),
                SimTopology.ownMac(n1.id, LINK),
                List.of(burst)));
        EchoBurst.Result result =
                ((NodeEvent.EchoesFinished) results.getLast()).results().getFirst();
        return List.of(result.small(), result.largest());
    }
}
