package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The probe of new addresses, through the API of a node on a shared link. */
@Tag("slow")
class AddressProbeApiTest {
    private static final String TAKEN = "10.20.0.77";
    private static final MacAddress HOST = MacAddress.parse("02:00:00:00:77:01");
    private static final String IN_USE = "10.20.0.77 is in use by a host (02:00:00:00:77:01) on p2";
    private static final Site FLAT = StandaloneCluster.changed(site -> {
        site.getSegmentsBuilder(0).clearGateways().addGateways(ofNode("10.20.0.241"));
        site.getPoolsBuilder(0).setForwarding(Forwarding.FORWARDING_SOURCE_NAT);
        site.getListenersBuilder(0).setVip("10.20.0.50");
    });

    private final StandaloneCluster cluster = new StandaloneCluster();
    private final Map<IpAddress, MacAddress> hosts = new ConcurrentHashMap<>(Map.of(IpAddress.parse(TAKEN), HOST));
    private final List<Integer> probes = new CopyOnWriteArrayList<>();
    private volatile Runnable duringProbe = () -> {};

    AddressProbeApiTest() throws IOException {
        // Only the field initializer throws.
    }

    @BeforeEach
    void start() throws InterruptedException {
        cluster.node.shareSegment();
        var _ = cluster.apply(FLAT);
        cluster.node.probe = requests -> {
            probes.add(requests.size());
            duringProbe.run();
            return Optional.of(requests.stream()
                    .flatMap(request -> Stream.ofNullable(hosts.get(request.target()))
                            .map(mac ->
                                    new NeighbourUpdate("p2", request.target(), mac, NeighbourUpdate.Origin.NETWORK)))
                    .toList());
        };
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Gateway ofNode(String address) {
        return Gateway.newBuilder().setNode("n1").setAddress(address).build();
    }

    private static CreateListenerRequest.Builder listener(String name, String vip, int port) {
        return CreateListenerRequest.newBuilder()
                .setListener(Listener.newBuilder()
                        .setName(name)
                        .setPool("web")
                        .setVip(vip)
                        .setPort(port));
    }

    private static ApplyRequest.Builder apply(Consumer<Site.Builder> change) {
        Site.Builder site = FLAT.toBuilder();
        change.accept(site);
        return ApplyRequest.newBuilder().setSite(site);
    }

    private static void assertInUse(String message, Executable write) {
        var error = assertThrows(StatusRuntimeException.class, write);
        assertEquals(Status.Code.INVALID_ARGUMENT, error.getStatus().getCode());
        assertTrue(String.valueOf(error.getMessage()).contains(message), error.getMessage());
    }

    @Test
    void everyKindOfAddressIsProbed() {
        var api = cluster.api();
        LoadBalancer shop =
                LoadBalancer.newBuilder().setName("shop").setVip(TAKEN).build();
        assertInUse(
                "--take-over " + TAKEN,
                () -> api.createListener(listener("x", TAKEN, 80).build()));
        assertInUse(
                IN_USE,
                () -> api.createLoadBalancer(CreateLoadBalancerRequest.newBuilder()
                        .setLoadBalancer(shop)
                        .build()));
        assertInUse(
                "load_balancers[shop]: VIP " + IN_USE,
                () -> api.apply(apply(site -> site.addLoadBalancers(shop))
                        .setDryRun(true)
                        .build()));
        assertInUse(
                IN_USE,
                () -> api.apply(
                        apply(site -> site.getListenersBuilder(0).setVip(TAKEN)).build()));
        assertInUse(
                IN_USE,
                () -> api.apply(apply(site -> site.getSegmentsBuilder(0).setGateways(0, ofNode(TAKEN)))
                        .build()));
        assertInUse(
                IN_USE,
                () -> api.apply(apply(site -> site.getSegmentsBuilder(0).addSourceAddresses(ofNode(TAKEN)))
                        .build()));
    }

    @Test
    void undoProbesTheAddressThatItRestores() {
        var api = cluster.api();
        hosts.clear();
        var _ = api.createListener(listener("x", TAKEN, 81).build());
        long deletion = api.deleteListener(
                        DeleteListenerRequest.newBuilder().setName("x").build())
                .getRevision();
        hosts.put(IpAddress.parse(TAKEN), HOST);

        assertInUse(
                IN_USE,
                () -> api.undo(UndoRequest.newBuilder().setRevision(deletion).build()));
    }

    @Test
    void disabledLoadBalancerIsProbedWhenItIsEnabled() {
        var api = cluster.api();
        var _ = api.createLoadBalancer(CreateLoadBalancerRequest.newBuilder()
                .setLoadBalancer(LoadBalancer.newBuilder()
                        .setName("shop")
                        .setVip(TAKEN)
                        .setState(LoadBalancerState.LOAD_BALANCER_STATE_DISABLED))
                .build());
        var enable = SetLoadBalancerRequest.newBuilder()
                .setName("shop")
                .setState(LoadBalancerState.LOAD_BALANCER_STATE_ENABLED)
                .build();

        assertInUse(IN_USE, () -> api.setLoadBalancer(enable));
        hosts.clear();
        var _ = api.setLoadBalancer(enable);
    }

    @Test
    void takeOverAdmitsOnlyTheNamedAddress() {
        var api = cluster.api();
        assertInUse(
                IN_USE,
                () -> api.createListener(listener("x", TAKEN, 81)
                        .setOptions(WriteOptions.newBuilder().addTakeOverAddresses("10.20.0.78"))
                        .build()));
        assertInUse(
                "options.take_over_addresses",
                () -> api.createListener(listener("x", TAKEN, 81)
                        .setOptions(WriteOptions.newBuilder().addTakeOverAddresses("all"))
                        .build()));
        var _ = api.createListener(listener("x", TAKEN, 81)
                .setOptions(WriteOptions.newBuilder().addTakeOverAddresses(TAKEN))
                .build());
    }

    @Test
    void retryAndWritesWithoutANewAddressSendNoProbe() {
        var api = cluster.api();
        var request = listener("x", "10.20.0.78", 81)
                .setOptions(WriteOptions.newBuilder().setRequestId("once"))
                .build();
        var first = api.createListener(request);
        hosts.put(IpAddress.parse("10.20.0.78"), HOST);

        assertEquals(first, api.createListener(request));
        var _ = api.createListener(listener("y", "10.20.0.78", 82).build());
        var _ = cluster.apply(FLAT);
        assertEquals(List.of(1), probes);
    }

    @Test
    void manifestIsProbedOnceAlthoughAnotherWriteCommitsMeanwhile() {
        duringProbe = () -> {
            var _ = cluster.node.commit(
                    new Command.DeleteMember("web", FLAT.getMembers(1).getName()));
        };
        var _ = cluster.api()
                .apply(apply(site -> IntStream.range(100, 200)
                                .forEach(host -> site.addLoadBalancers(LoadBalancer.newBuilder()
                                        .setName("lb" + host)
                                        .setVip("10.20.0." + host))))
                        .build());

        assertEquals(List.of(100), probes);
    }

    @Test
    void nodesOwnResponseIsNoConflict() {
        hosts.put(IpAddress.parse(TAKEN), MacAddress.parse("02:00:00:00:00:01"));
        var _ = cluster.api().createListener(listener("x", TAKEN, 81).build());
        assertEquals(List.of(1), probes);
    }
}
