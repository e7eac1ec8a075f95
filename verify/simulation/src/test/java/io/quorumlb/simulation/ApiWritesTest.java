package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Worlds in which clients call every write RPC through the product's endpoint. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ApiWritesTest {
    private static final int WORLDS_MAX = 20;

    private static WorldSettings dedicatedNat() {
        return WorldSettings.of(1, 3, Trait.DEDICATED, Trait.NAT);
    }

    @Test
    void everyWriteRpcSucceedsAndEveryInvariantHolds() {
        // These worlds have no single-primary pool. The step "promote" promotes members.
        List<String> rpcs = WriteRpcs.ALL.stream()
                .map(method -> method.getName())
                .filter(name -> !name.equals("PromoteMember"))
                .toList();
        // Some RPCs succeed only in rare states, and every change to the product shifts what a seed draws.
        for (int seed = 1; seed <= WORLDS_MAX && !rpcs.isEmpty(); seed++) {
            rpcs = RunSummary.require(
                            "seed %d nodes 3%s; 1 api-burst 100; 6 api-burst 100; 11 api-burst 100; 14 host-lost n2 for 2"
                                    .formatted(seed, seed % 2 == 0 ? " dedicated nat" : ""))
                    .missing(rpcs);
        }
        assertEquals(List.of(), rpcs, "write RPCs that no simulated client completed");
    }

    /** Random clients seldom leave fragments on for the VIP that the convergence check uses. */
    @Test
    void fragmentsOfAnEnabledVipAreMetered() {
        World world = Simulation.converged(dedicatedNat());
        SimNode node = world.nodes().getFirst();
        Listener udp = world.topology
                .listener("dns", world.topology.vip())
                .withTraffic(Traffic.port(Protocol.UDP, 53))
                .withFragments(true);
        for (SimNode proposer : world.nodes()) {
            // Only the leader accepts it.
            var _ = proposer.log().propose(new Command.CreateListener(SimTopology.POOL, udp));
        }
        world.run(Duration.ofSeconds(2));

        assertTrue(world.latest().model().listener("dns").isPresent());
        assertEquals(Optional.empty(), FragmentChecks.mismatch(world, node));
    }

    @Test
    void listenerOfAnEmptyPoolCanBeCreatedAgain() {
        World world = Simulation.converged(dedicatedNat());
        var pool = new RequestObjects(world, new SeededRandom(1))
                .pool("empty").toBuilder()
                        .clearFollow()
                        .clearPort()
                        .clearForwarding()
                        .clearOnFailure()
                        .clearBalance()
                        .clearMemberMaxConnections()
                        .clearTcpIdleTimeoutMillis()
                        .clearUdpIdleTimeoutMillis()
                        .clearAffinityTimeoutMillis();
        Message create = CreateListenerRequest.newBuilder()
                .setListener(io.quorumlb.proto.v1.Listener.newBuilder()
                        .setName("again")
                        .setPool("empty")
                        .setVip("10.99.0.20")
                        .setProtocol(io.quorumlb.proto.v1.Protocol.PROTOCOL_TCP)
                        .setPort(443))
                .build();
        for (Message request : List.of(
                CreatePoolRequest.newBuilder().setPool(pool).build(),
                create,
                DeleteListenerRequest.newBuilder().setName("again").build(),
                create)) {
            world.api().call(request);
            world.run(Duration.ofSeconds(1));
        }
        assertTrue(world.latest().model().listener("again").isPresent());
        var _ = new ConvergenceCheck(world).awaitStable();
        assertEquals(2, world.logged().get("CreateListener"));
    }
}
