package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.linux.neighbour.NeighbourUsage;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.testing.Namespace;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Routes and neighbour entries are real. The overflow counter is not, because the whole host shares the table. */
@Tag("system")
class NeighbourOverflowTest {
    private final AtomicLong overflows = new AtomicLong(7);
    private final NeighbourOverflow filter =
            new NeighbourOverflow(_ -> Optional.of(new NeighbourUsage(1024, 512, 1024, overflows.get())));

    private ProbeAttempt<ProbeResult> probe(Namespace host, String from, String to, ProbeResult result, int dropped) {
        var monitor = LocalProbes.target(new MonitorCheck.Tcp(), 80, Duration.ofSeconds(1))
                .monitor();
        var target = new ProbeTarget(1, 1, new MemberKey(IpAddress.parse(to), 80), monitor, IpAddress.parse(from));
        return host.call(() -> filter.probeMember(target, _ -> {
            overflows.addAndGet(dropped);
            return new ProbeAttempt.Sent<>(result);
        }));
    }

    @ParameterizedTest
    @CsvSource({"ipv4,192.0.2.,24,198.51.100.1", "ipv6,2001:db8::,64,2001:db8:1::1"})
    void silenceIsTheNodesFaultOnlyIfTheNextHopGotNoEntry(String family, String subnet, int length, String routed) {
        try (var host = new Namespace("overflow")) {
            host.run("sh", "-ec", """
                    ip link add lan0 type veth peer name wire; ip link set lan0 up; ip link set wire up
                    ip address add %1$s11/%2$d dev lan0 %3$s
                    ip route add default via %1$s1
                    ip neighbour add %1$s1 dev lan0 lladdr 02:00:00:00:00:01
                    ip neighbour add %1$s22 dev lan0 nud incomplete
                    """.formatted(subnet, length, family.equals("ipv6") ? "nodad" : ""));
            String own = subnet + "11";
            ProbeResult silent = Prober.silent("no connection within 1000 ms");
            ProbeResult refused = Prober.failed("connection refused");
            assertEquals(new ProbeAttempt.Sent<>(silent), probe(host, own, subnet + "21", silent, 0));
            assertEquals(
                    new ProbeAttempt.NotSent<>(
                            "the kernel's neighbour table is full; raise net.%s.neigh.default.gc_thresh3 on the host"
                                    .formatted(family)),
                    probe(host, own, subnet + "21", silent, 1));
            assertEquals(new ProbeAttempt.Sent<>(silent), probe(host, own, subnet + "22", silent, 1), "dead host");
            assertEquals(new ProbeAttempt.Sent<>(silent), probe(host, own, routed, silent, 1), "behind the router");
            assertEquals(new ProbeAttempt.Sent<>(refused), probe(host, own, subnet + "21", refused, 1));
        }
    }

    @Test
    void namespaceSeesTheHostsTable() {
        try (var host = new Namespace("overflow")) {
            host.run("sh", "-ec", """
                    ip link add lan0 type veth peer name wire; ip link set lan0 up
                    ip neighbour add 192.0.2.1 dev lan0 lladdr 02:00:00:00:00:01
                    """);
            NeighbourUsage table =
                    host.call(() -> NeighbourUsage.read(IpFamily.IPV4)).orElseThrow();
            String shown = host.ip("-s", "ntable", "show", "name", "arp_cache");
            assertTrue(shown.contains("thresh2 %d thresh3 %d ".formatted(table.softLimit(), table.hardLimit())), shown);
            assertTrue(shown.matches("(?s).*table_fulls %d\\s.*".formatted(table.overflows())), shown);
            assertTrue(table.entries() > 0);
        }
    }
}
