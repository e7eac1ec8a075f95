package io.quorumlb.consensus.machine.edit;

import static io.quorumlb.consensus.machine.edit.FlatNetwork.createPool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.ip;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.listener;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.member;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.setLan;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.setMode;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Overflow;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.TunnelType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The validation of tunnel pools and of overflow between clusters. */
class TunnelRulesTest {
    private final FlatNetwork network = new FlatNetwork();

    @BeforeEach
    void createTunnelPool() {
        network.commit(createPool("far", Forwarding.TUNNEL), member("far", "m1", "198.51.100.1", 80));
    }

    @Test
    void ipv4MembersServeBothFamiliesOnlyThroughATunnel() {
        network.commit(listener("v4", "far", "192.0.2.50", 80), listener("v6", "far", "fd00:2::50", 80));
        network.assertRejected(member("far", "m2", "fd00:2::21", 80), "member.address", "tunnels run over IPv4");
        network.assertRejected(setMode("far", Forwarding.SOURCE_NAT), "pool.forwarding", "both address families");
        network.commit(new Command.DeleteListener("v6"), setMode("far", Forwarding.SOURCE_NAT));
    }

    @Test
    void tunnelKeepsPortsAndEndsAtNoNode() {
        network.assertRejected(
                listener("tls", "far", "192.0.2.50", 443), "listener.port", "tunnel cannot change ports");
        network.assertRejected(
                member("far", "n1", "192.0.2.11", 80), "member.address", "cannot be a member of a tunnel pool");
    }

    @Test
    void probeOfAnIpv6VipNeedsAnIpv6Gateway() {
        network.commit(setLan(FlatNetwork.V4));
        network.assertRejected(listener("v6", "far", "2001:db8::1", 80), "listener.vip", "IPv6 gateway address");
    }

    @Test
    void tunnelIsTheOnlyFallbackOfAnotherMode() {
        network.commit(
                createPool("web", Forwarding.SOURCE_NAT),
                listener(
                        "web",
                        "web",
                        "192.0.2.50",
                        new Traffic.Ports(Protocol.TCP, new PortRange(80, 80), OptionalInt.of(8080))),
                new Command.SetWhenEmpty("web", new EmptyPolicy.FallbackPool("far")),
                listener("far", "far", "192.0.2.51", 80));
        network.assertRejected(
                new Command.SetWhenEmpty("far", new EmptyPolicy.FallbackPool("web")),
                "listener.fallback_pool",
                "same mode");
    }

    @Test
    void foreignVipNeedsNoRouteAndLiesOutsideTheSegments() {
        network.assertRejected(foreign("192.0.2.50"), "load_balancer.overflow.only", "inside segment 'lan'");
        network.commit(foreign("203.0.113.1"));
        assertFalse(network.model().needsRoute(ip("203.0.113.1")));
        network.commit(
                new Command.SetLoadBalancer("other", Optional.empty(), Optional.empty(), Optional.of(Overflow.NONE)));
        assertTrue(network.model().needsRoute(ip("203.0.113.1")));
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0/0, /8 or smaller", "fd00::/64, IPv4", "10.1.0.7/24, use 10.1.0.0/24"})
    void invalidSenderIsRejected(String sender, String message) {
        var error = assertThrows(IllegalArgumentException.class, () -> overflow(sender));
        assertTrue(String.valueOf(error.getMessage()).contains(message), error::getMessage);
    }

    private static Overflow overflow(String sender) {
        return new Overflow(new TreeSet<>(List.of(InterfacePrefix.parse(sender))), TunnelType.GRE, true);
    }

    private static Command foreign(String vip) {
        return new Command.CreateLoadBalancer(new LoadBalancer(
                0,
                "other",
                new TreeSet<>(List.of(ip(vip))),
                LoadBalancer.State.ENABLED,
                "",
                overflow("10.1.0.7/32"),
                ObjectMeta.NONE));
    }
}
