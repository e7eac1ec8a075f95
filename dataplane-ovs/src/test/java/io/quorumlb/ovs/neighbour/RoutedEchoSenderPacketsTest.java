package io.quorumlb.ovs.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.RoutedEcho;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends routed echo requests to a Linux router, which is also their target. */
@Tag("slow")
class RoutedEchoSenderPacketsTest {
    private static final Duration SHORT = EchoBurst.TIMEOUT.multipliedBy(FlatNetwork.SLOWNESS);
    private static final int NODE = 11;
    private static final int ROUTER = 12;
    private static final int GATEWAY = 13;

    private final Namespace node = new Namespace("node");
    private final Namespace router = new Namespace("router");

    @BeforeEach
    void connect() {
        node.connect("eth0", router, "eth0");
        configure(node, NODE);
        configure(router, ROUTER);
        for (IpFamily family : IpFamily.values()) {
            Conditions.await(() -> !send(List.of(), family, 1, SHORT).isEmpty());
        }
    }

    @AfterEach
    void close() {
        node.close();
        router.close();
    }

    private static IpAddress address(IpFamily family, int host) {
        return FlatFixture.address(family, 1, host);
    }

    private static void configure(Namespace host, int number) {
        host.ip("link", "set", "eth0", "address", FlatFixture.mac(number).toString(), "up");
        host.ip("address", "add", address(IpFamily.IPV4, number) + "/24", "dev", "eth0");
        host.ip("address", "add", address(IpFamily.IPV6, number) + "/64", "dev", "eth0", "nodad");
    }

    private static RoutedEcho echo(IpFamily family, int target) {
        return new RoutedEcho(
                FlatFixture.mac(ROUTER), FlatFixture.mac(NODE), address(family, NODE), address(family, target));
    }

    private List<IpAddress> send(List<AddressFrame> introductions, IpFamily family, int copies, Duration timeout) {
        return node.call(() -> RoutedEchoSender.send(
                "eth0", introductions, Collections.nCopies(copies, echo(family, ROUTER)), timeout));
    }

    @ParameterizedTest
    @EnumSource
    void statefulFirewallLimitsEveryRequest(IpFamily family) {
        assertEquals(Collections.nCopies(8, address(family, ROUTER)), send(List.of(), family, 8, Await.HANG));

        String requests = family == IpFamily.IPV4 ? "icmp type echo-request" : "icmpv6 type echo-request";
        router.run("nft", """
                table inet test { chain in { type filter hook input priority 0;
                ct state established accept; %s numgen inc mod 4 != 0 drop; }; }""".formatted(requests));

        assertEquals(2, send(List.of(), family, 8, SHORT).size());
    }

    @ParameterizedTest
    @EnumSource
    void introductionReplacesTheRoutersCacheEntry(IpFamily family) {
        String gateway = address(family, GATEWAY).toString();
        String dead = FlatFixture.mac(GATEWAY).toString();
        router.ip("neigh", "replace", gateway, "lladdr", dead, "dev", "eth0", "nud", "stale");

        send(List.of(echo(family, GATEWAY).introduction(address(family, ROUTER))), family, 1, Await.HANG);

        String entry = router.run("ip", "neigh", "show", gateway);
        assertTrue(entry.contains(FlatFixture.mac(NODE).toString()), entry);
    }
}
