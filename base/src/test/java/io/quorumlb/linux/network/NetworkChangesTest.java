package io.quorumlb.linux.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.linux.network.NetworkChanges.Part;
import io.quorumlb.testing.Namespace;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows eth0 in a real namespace. Its interfaces have neither IPv6 nor a carrier, so nothing changes by itself. */
@Tag("slow")
class NetworkChangesTest {
    private static final Set<Part> ALL = EnumSet.allOf(Part.class);

    private final AtomicLong nanos = new AtomicLong();

    @AutoClose
    private final Namespace host = new Namespace("changes");

    @AutoClose
    private final NetworkChanges changes = new NetworkChanges(List.of("eth0", "later"), ALL, nanos::get);

    @BeforeEach
    void subscribe() {
        shell("""
                echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6
                ip link add eth0 up type veth peer name wire0
                ip link add other up type veth peer name wire1
                ip address add 192.0.2.1/24 dev eth0
                ip address add 198.51.100.1/24 dev other
                ip link show eth0; ip link show other""");
        assertEquals(ALL, take());
        assertEquals(Set.of(), take());
    }

    private void shell(String script) {
        host.run("sh", "-ec", script);
    }

    private Set<Part> take() {
        return host.call(changes::take);
    }

    private void assertReported(Part part, String script) {
        shell(script);
        if (part == Part.INTERFACES) {
            assertEquals(ALL, take(), script);
            assertEquals(ALL, take(), script);
        } else {
            assertEquals(Set.of(part), take(), script);
        }
        assertEquals(Set.of(), take(), script);
    }

    @Test
    void eachChangeIsReportedAsItsPart() {
        assertReported(Part.ROUTES, "ip route add 10.1.0.0/16 via 192.0.2.9");
        assertReported(Part.ROUTES, "ip route replace 10.1.0.0/16 via 198.51.100.9");
        assertReported(Part.ROUTES, "ip route add 10.2.0.0/16 nexthop via 192.0.2.9 nexthop via 198.51.100.9");
        assertReported(Part.NEIGHBOURS, "ip neighbour add 192.0.2.9 lladdr 02:00:00:00:00:09 dev eth0");
        assertReported(Part.NEIGHBOURS, "ip neighbour delete 192.0.2.9 dev eth0");
        assertReported(Part.FILTERS, "tc qdisc add dev eth0 clsact");
        assertReported(Part.FILTERS, "tc filter add dev eth0 ingress u32 match u8 0 0 classid 1:1");
        assertReported(Part.FILTERS, "tc qdisc delete dev eth0 clsact");
        assertReported(Part.INGRESS_RULES, "nft add table netdev guard");
        assertReported(Part.INGRESS_RULES, "nft flush ruleset");
        assertReported(Part.INTERFACES, "ip address add 192.0.2.2/24 dev eth0");
        assertReported(Part.INTERFACES, "ip link set eth0 mtu 1400");
        assertReported(Part.INTERFACES, "ip link set eth0 arp off");
        assertReported(Part.INTERFACES, "ethtool -K eth0 tx off");
        assertReported(Part.INTERFACES, "ip link set eth0 down name renamed");
    }

    @Test
    void interfaceThatAppearsLaterIsFollowed() {
        assertReported(Part.INTERFACES, "ip link add later type veth peer name wire2");
        assertReported(Part.FILTERS, "tc qdisc add dev later clsact");
        assertReported(Part.INTERFACES, "ip link delete later");
    }

    @Test
    void changesOfOtherInterfacesAreIgnored() {
        shell("""
                ip link add pod up type veth peer name wire2
                ip route add 10.1.0.0/16 via 198.51.100.9
                ip neighbour add 198.51.100.9 lladdr 02:00:00:00:00:09 dev other
                tc qdisc add dev other clsact
                nft add table inet firewall
                ip link delete pod""");
        assertEquals(Set.of(), take());
        assertReported(Part.HOST_ADDRESSES, "ip address add 198.51.100.2/24 dev other");
    }

    @Test
    void floodReportsOnlyItsPartAndLosesNoLaterChange() {
        // The first flood exceeds the limit of one call, and the second also the socket's queue.
        for (int routes : List.of(ChangeSubscription.DATAGRAMS_MAX + 1, 3000)) {
            assertReported(
                    Part.ROUTES,
                    IntStream.range(0, routes)
                            .mapToObj(
                                    i -> "route add 10.%d.%d.%d dev other\n".formatted(routes % 256, i / 256, i % 256))
                            .collect(Collectors.joining("", "ip -batch - <<END\n", "END")));
            assertReported(Part.ROUTES, "ip route add 172.16.0.0/12 dev eth0 metric " + routes);
        }
    }

    @Test
    void everythingIsReportedAfterTheSafetyPeriod() {
        nanos.addAndGet(NetworkChanges.SAFETY_PERIOD.toNanos() - 1);
        assertEquals(Set.of(), take());
        nanos.incrementAndGet();
        assertEquals(ALL, take());
        assertEquals(Set.of(), take());
    }

    @Test
    void markedPartIsReportedOnce() {
        changes.mark(Part.FILTERS);
        assertEquals(Set.of(Part.FILTERS), take());
        assertEquals(Set.of(), take());
    }

    @Test
    void everythingIsReportedWithoutSubscriptions() {
        changes.close();
        assertEquals(ALL, take());
        assertEquals(ALL, take());
    }
}
