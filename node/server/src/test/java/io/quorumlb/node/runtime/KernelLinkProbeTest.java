package io.quorumlb.node.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.network.Route;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.HostRoutes;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Probes addresses and reads routes in a network namespace. */
@Tag("system")
class KernelLinkProbeTest {
    private static final MacAddress OWN = MacAddress.parse("02:00:00:00:00:11");

    private final Namespace node = new Namespace("prober");
    private final Namespace other = new Namespace("probed");

    @BeforeEach
    void connect() {
        node.connect("eth0", other, "eth0");
        other.ip("link", "set", "eth0", "address", "02:00:00:00:00:21", "up");
        node.ip("link", "set", "eth0", "address", OWN.toString(), "up");
        node.ip("address", "add", "192.0.2.11/24", "dev", "eth0");
        other.ip("address", "add", "192.0.2.21/24", "dev", "eth0");
        other.ip("address", "add", "2001:db8::21/64", "dev", "eth0", "nodad");
        awaitOperationalState(true);
    }

    /** The kernel applies a change of the carrier up to a second later. */
    private void awaitOperationalState(boolean up) {
        Await.until(
                "eth0 is " + (up ? "up" : "down"),
                () -> node.run("ip", "link", "show", "eth0").contains("state UP") == up);
    }

    @AfterEach
    void close() {
        node.close();
        other.close();
    }

    /** Runs in the namespace: probes 500 addresses of each family from the unspecified address, and reads the routes. */
    public static void main(String[] arguments) throws IOException {
        List<NeighbourRequest> requests = IntStream.range(0, 500)
                .boxed()
                .flatMap(host -> Stream.of(
                        new NeighbourRequest(
                                "eth0",
                                OWN,
                                IpAddress.parse("0.0.0.0"),
                                IpAddress.parse("192.0.%d.%d".formatted(1 + host / 250, host % 250))),
                        new NeighbourRequest("eth0", OWN, IpAddress.parse("::"), IpAddress.parse("2001:db8::" + host))))
                .toList();
        System.out.println(new KernelLinkProbe()
                .send(requests)
                .map(hosts -> hosts.stream()
                        .map(host -> host.address() + " " + host.mac())
                        .toList()));
        System.out.println(HostRouteReader.read(Set.of("eth0")).gateways());
    }

    private String run() {
        return node.run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                KernelLinkProbeTest.class.getName());
    }

    @Test
    void findsTheUsedAddressesAndTheBestRoutes() {
        node.ip("route", "add", "default", "via", "192.0.2.1");
        node.ip("route", "add", "10.8.0.0/16", "via", "192.0.2.3", "metric", "20");
        node.ip("route", "add", "10.8.0.0/16", "via", "192.0.2.2", "metric", "10");
        node.ip("route", "add", "fd00:8::/32", "via", "fe80::2", "dev", "eth0");

        String output = run();

        assertTrue(output.contains("Optional[[192.0.2.21 02:00:00:00:00:21, 2001:db8::21 02:00:00:00:00:21]]"), output);
        assertTrue(
                output.contains(List.of(
                                new NeighbourKey("eth0", IpAddress.parse("192.0.2.2")),
                                new NeighbourKey("eth0", IpAddress.parse("fe80::2")))
                        .toString()),
                output);
    }

    @Test
    void linkWithoutCarrierGivesNoResult() {
        other.ip("link", "set", "eth0", "down");
        awaitOperationalState(false);
        assertTrue(run().contains("Optional.empty"));
    }

    @Test
    void tooManyRoutesAreAllIgnored() {
        List<Route> routes = IntStream.rangeClosed(0, HostRoutes.ROUTES_MAX)
                .mapToObj(i -> new Route(
                        "eth0",
                        InterfacePrefix.parse("10.%d.%d.0/24".formatted(i / 256, i % 256)),
                        Optional.of(IpAddress.parse("192.0.2.2")),
                        0))
                .toList();
        HostRoutes selected = HostRouteReader.select(routes, Set.of("eth0"));
        assertTrue(selected.tooMany() && selected.gateways().isEmpty());
    }
}
