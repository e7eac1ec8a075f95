package io.quorumlb.simulation;

import static io.quorumlb.simulation.ClientConnection.ACK;
import static io.quorumlb.simulation.ClientConnection.SYN;
import static io.quorumlb.simulation.SimTopology.LISTENER;
import static io.quorumlb.simulation.SimTopology.POOL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.simulation.ClientConnection.Fate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Carries the TCP connections of {@code nat} pools through sequences of operator commands. */
@Tag("slow")
@Tag("simulation")
class OperatorRacesTest {
    private static final Set<Integer> ALL_HOSTS = Set.of(1, 2, 3, 4, 5, 6, 7, 8);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final World world = cluster.world;
    private final SimTopology topology = world.topology;
    private final List<ClientConnection> connections = new ArrayList<>();

    /** The hosts that fail their check, but still serve clients. */
    private final Set<Integer> failing = new TreeSet<>();

    OperatorRacesTest() {
        world.hosts.add((_, host, _) -> Optional.of(MemberHosts.refused()).filter(_ -> failing.contains(host)));
    }

    @Test
    void firstConnectionsOfANewPoolStayWhenAnotherMemberComesUp() {
        apply(delete(7), delete(8));
        failing.add(8);
        createPool("new", 7, 8);
        apply(secondListener("new"));
        assertEquals(Set.of(7), open(topology.vip(1)));
        failing.clear();
        cluster.run(4);
        assertEquals(Set.of(7, 8), open(topology.vip(1)));
        assertEquals(Set.of(), hostsWithBreaks());
    }

    @Test
    void connectionsStayThroughMemberChangesWhileTheListenerFailsOpen() {
        apply(delete(8));
        failOpen();
        open(topology.vip());
        apply(drain(1));
        assertFalse(open(topology.vip()).contains(1));
        assertEquals(Set.of(), hostsWithBreaks());
        for (Command change : List.of(
                ScriptedCluster.setAdmin(1, AdminState.ENABLED),
                Command.setMemberWeight(POOL, SimTopology.hostName(2), 3),
                topology.createMember(8, 2),
                drain(3))) {
            apply(change);
            open(topology.vip());
            assertEquals(Set.of(), hostsWithBreaks(), change::toString);
        }
        recover();
        assertEquals(Set.of(), hostsWithBreaks());
        apply(delete(3));
        assertEquals(Set.of(3), hostsWithBreaks());
    }

    @Test
    void connectionsStayWhenAListenerThatFailsOpenGetsAnotherHash() {
        failOpen();
        open(topology.vip());
        var listener = cluster.latest().model().listener(LISTENER).orElseThrow();
        apply(new Command.SetListener(POOL, listener.withHash(HashFields.SOURCE_ADDRESS)));
        assertEquals(Set.of(), hostsWithBreaks());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionsFromAnOutageStayWhenAHealthyMemberLeavesLater(boolean deleted) {
        failOpen();
        assertEquals(ALL_HOSTS, open(topology.vip()));
        recover();
        apply(deleted ? delete(1) : drain(1));
        assertEquals(Set.of(), hostsWithBreaks());
    }

    @Test
    void memberThatIsDeletedWithoutADrainAndAddedAgainKeepsItsConnections() {
        open(topology.vip());
        apply(delete(1));
        apply(topology.createMember(1, 1));
        open(topology.vip());
        apply(drain(1));
        assertEquals(Set.of(), hostsWithBreaks());
    }

    /** The second drain keeps the handover running, and with it the entries of the first member. */
    @Test
    void addingADrainedAndDeletedMemberAgainOnlyDelaysTheReset() {
        int weight = cluster.member(1).weight();
        open(topology.vip());
        apply(drain(1), drain(2));
        assertEquals(Set.of(), hostsWithBreaks());
        apply(delete(1));
        apply(topology.createMember(1, weight));
        assertEquals(Set.of(), hostsWithBreaks());
        apply(drain(1));
        assertEquals(Set.of(1), hostsWithBreaks());
    }

    @Test
    void deletedMemberKeepsItsConnectionsWhenAnotherListenerReachesItsPort() {
        open(topology.vip());
        apply(delete(1));
        createPool("other", 1);
        apply(secondListener("other"));
        assertEquals(Set.of(1), open(topology.vip(1)));
        assertEquals(Set.of(), hostsWithRepliesFromAnotherVip());
        assertEquals(Set.of(), hostsWithBreaks());
    }

    @Test
    void twoPoolsThatSwapServersKeepAllConnections() {
        apply(delete(7), delete(8));
        createPool("other", 7, 8);
        apply(secondListener("other"));
        open(topology.vip());
        open(topology.vip(1));
        apply(delete(1), new Command.DeleteMember("other", SimTopology.hostName(7)));
        apply(topology.createMember(7, 1), topology.createMember("other", 1, 1));
        assertTrue(open(topology.vip()).contains(7));
        assertTrue(open(topology.vip(1)).contains(1));
        assertEquals(Set.of(), hostsWithRepliesFromAnotherVip());
        assertEquals(Set.of(), hostsWithBreaks());
        apply(delete(7), new Command.DeleteMember("other", SimTopology.hostName(1)));
        assertEquals(Set.of(), hostsWithRepliesFromAnotherVip());
        assertEquals(Set.of(), hostsWithBreaks());
    }

    @Test
    void recreatedListenerOnASharedPortGetsItsRepliesOnlyAfterARequest() {
        apply(secondListener(POOL));
        open(topology.vip(1));
        apply(new Command.DeleteListener("second"), secondListener(POOL));
        assertTrue(connections.stream().allMatch(connection -> connection.reply(ACK) instanceof Fate.Misdelivered));
        connections.forEach(
                connection -> assertEquals(new Fate.Delivered(), connection.request(cluster.leader(), ACK)));
        cluster.run(1);
        assertEquals(Set.of(), hostsWithBreaks());
    }

    private void failOpen() {
        cluster.commit(new Command.UpdatePool(POOL, PoolFields.ON_FAILURE.to(OnFailure.RESET)));
        cluster.commit(new Command.SetWhenEmpty(LISTENER, new EmptyPolicy.FailOpen()));
        failing.addAll(ALL_HOSTS);
        cluster.run(5);
        assertEquals(List.of(), cluster.generation().eligible());
    }

    private void recover() {
        failing.clear();
        cluster.run(5);
        assertTrue(cluster.latest().emptySince().isEmpty());
    }

    private void createPool(String name, int... hosts) {
        cluster.commit(new Command.CreatePool(topology.pool(name)));
        for (int host : hosts) {
            cluster.commit(topology.createMember(name, host, 1));
        }
    }

    private Command secondListener(String pool) {
        return new Command.CreateListener(pool, topology.listener("second", topology.vip(1)));
    }

    private static Command drain(int host) {
        return ScriptedCluster.setAdmin(host, AdminState.DRAINED);
    }

    private static Command delete(int host) {
        return new Command.DeleteMember(POOL, SimTopology.hostName(host));
    }

    private void apply(Command... commands) {
        List.of(commands).forEach(cluster::commit);
        cluster.run(2);
    }

    /** Opens connections through the leader, and returns the hosts that they reach. */
    private Set<Integer> open(IpAddress vip) {
        Set<Integer> hosts = new TreeSet<>();
        for (int i = 0; i < 80; i++) {
            var tuple = new ClientConnection.Tuple(
                    Protocol.TCP, new Ipv4Address(0x0a32_0001 + i * 37), 10_000 + connections.size(), vip);
            var connection = new ClientConnection(world, tuple);
            assertEquals(new Fate.Delivered(), connection.request(cluster.leader(), SYN));
            assertEquals(new Fate.Delivered(), connection.request(cluster.leader(), ACK));
            connections.add(connection);
            hosts.add(connection.socket().orElseThrow().host());
        }
        cluster.run(1);
        return hosts;
    }

    /** Lets every server send first, through a follower, and returns the hosts whose replies fail. */
    private Set<Integer> hostsWithRepliesFromAnotherVip() {
        SimNode node = cluster.followers().getLast();
        return connections.stream()
                .filter(connection -> !(connection.reply(node, ACK) instanceof Fate.Delivered))
                .map(ClientConnection::host)
                .collect(Collectors.toSet());
    }

    /** Uses every connection through a follower, and returns the hosts of those that fail. */
    private Set<Integer> hostsWithBreaks() {
        SimNode node = cluster.followers().getFirst();
        Set<Integer> hosts = new TreeSet<>();
        for (ClientConnection connection : connections) {
            if (!(connection.request(node, ACK) instanceof Fate.Delivered
                    && connection.reply(node, ACK) instanceof Fate.Delivered)) {
                hosts.add(connection.socket().orElseThrow().host());
            }
        }
        return hosts;
    }
}
