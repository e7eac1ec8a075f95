package io.quorumlb.node.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.consensus.discovery.DnsTarget;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.discovery.state.DnsResult;
import io.quorumlb.testing.DnsZone;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resolves names against dnsmasq. Every source names its server, so the host's resolver is never queried. */
@Tag("system")
class SourceResolverTest {
    private static final Duration GENEROUS = Duration.ofMinutes(3);

    private final DnsZone zone = new DnsZone();

    @AfterEach
    void stop() {
        zone.close();
    }

    private DnsSource source(String name, int port) {
        return DnsSource.withDefaults(name, port).withServers(List.of(MemberKey.parse(zone.server())));
    }

    private static DnsResult.Resolved resolved(DnsSource source) {
        DnsResult result = SourceResolver.resolve(source, GENEROUS);
        return assertInstanceOf(DnsResult.Resolved.class, result, result::toString);
    }

    private static String failure(DnsSource source) {
        return assertInstanceOf(DnsResult.Failed.class, SourceResolver.resolve(source, GENEROUS))
                .reason();
    }

    private static String[] addresses(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "host-record=web.test,10.20.%d.%d".formatted(i / 200, 1 + i % 200))
                .toArray(String[]::new);
    }

    @Test
    void aliasesLeadToTheAddressesOfOneFamilyWithTheShortestTtl() throws IOException {
        zone.serve(
                "host-record=web.test,10.20.0.2,fd00:20::2,300",
                "host-record=web.test,10.20.0.3,300",
                "cname=blue.test,web.test,20",
                "cname=www.test,blue.test,100");

        DnsResult.Resolved found = resolved(source("WWW.test.", 80));

        assertEquals("[10.20.0.2:80, 10.20.0.3:80]", found.targets().keySet().toString());
        assertEquals(Duration.ofSeconds(20), found.ttl());
        assertEquals(
                "[[fd00:20::2]:80]",
                resolved(source("www.test", 80).withFamily(IpFamily.IPV6))
                        .targets()
                        .keySet()
                        .toString());
    }

    @Test
    void aHostNeedsAnAddressOfOneFamilyOnly() throws IOException {
        zone.serve("host-record=both.test,10.20.0.2,fd00:20::2", "host-record=six.test,fd00:20::3");
        var client = new DnsClient(List.of(MemberKey.parse(zone.server())), GENEROUS, DnsClient.Need.ANY_RECORD);

        assertEquals(
                List.of(InetAddress.ofLiteral("10.20.0.2"), InetAddress.ofLiteral("fd00:20::2")),
                HostResolver.query(client, "both.test"));
        assertEquals(List.of(InetAddress.ofLiteral("fd00:20::3")), HostResolver.query(client, "six.test"));
        assertEquals(
                "cannot resolve none.test: the name does not exist (NXDOMAIN)",
                assertThrows(IOException.class, () -> HostResolver.query(client, "none.test"))
                        .getMessage());
    }

    @Test
    void srvRecordsGivePortsPrioritiesAndWeights() throws IOException {
        zone.serve(
                "host-record=a.test,10.20.0.2",
                "host-record=b.test,10.20.0.3",
                "srv-host=_web._tcp.test,a.test,8080,10,60",
                "srv-host=_web._tcp.test,a.test,8080,30,99",
                "srv-host=_web._tcp.test,b.test,9090,20,5",
                "srv-host=_web._tcp.test,missing.test,80,10,5");

        DnsResult.Resolved found = resolved(source("_web._tcp.test", 0));

        assertEquals(
                Map.of(
                        MemberKey.parse("10.20.0.2:8080"),
                        new DnsTarget(10, 60),
                        MemberKey.parse("10.20.0.3:9090"),
                        new DnsTarget(20, 5)),
                found.targets());
        assertEquals("no port or no A records for SRV target missing.test", found.warning());
    }

    @Test
    void failedQueryForOneTargetFailsTheName() throws IOException {
        zone.serve(
                "host-record=a.test,10.20.0.2",
                "srv-host=_web._tcp.test,a.test,80",
                "srv-host=_web._tcp.test,b.example,80");

        assertEquals(
                "SRV target b.example: server %s: REFUSED".formatted(zone.server()),
                failure(source("_web._tcp.test", 0)));
    }

    @Test
    void truncatedResponseIsRepeatedOverTcpUpToTheLimit() throws IOException {
        zone.serve(addresses(DnsSource.ADDRESSES_MAX));
        assertEquals(
                DnsSource.ADDRESSES_MAX,
                resolved(source("web.test", 80)).targets().size());

        zone.serve(addresses(DnsSource.ADDRESSES_MAX + 1));
        assertEquals("the name has more than 512 addresses, which is the limit", failure(source("web.test", 80)));
    }

    @Test
    void missingRecordsAreFailures() throws IOException {
        zone.serve("host-record=web.test,10.20.0.2", "srv-host=_off._tcp.test");

        assertEquals("the name does not exist (NXDOMAIN)", failure(source("typo.test", 80)));
        assertEquals(
                "the name has no AAAA records", failure(source("web.test", 80).withFamily(IpFamily.IPV6)));
        assertEquals("the name has no SRV records (for A records, give a port)", failure(source("web.test", 0)));
        assertEquals("the name has no usable records", failure(source("_off._tcp.test", 0)));
    }

    @Test
    void nextServerIsTriedAfterAFailure() throws IOException {
        zone.serve("host-record=web.example,10.20.0.2");
        try (var refusing = new DnsZone()) {
            refusing.serve();
            DnsSource both = source("web.example", 80)
                    .withServers(List.of(MemberKey.parse(refusing.server()), MemberKey.parse(zone.server())));

            assertEquals(1, resolved(both).targets().size());
        }
    }

    @Test
    void silentServerTimesOut() throws IOException {
        try (var silent = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"))) {
            MemberKey server = MemberKey.parse("127.0.0.1:" + silent.getLocalPort());

            assertEquals(
                    new DnsResult.Failed("server %s: no response".formatted(server)),
                    SourceResolver.resolve(
                            source("web.test", 80).withServers(List.of(server)), Duration.ofMillis(300)));
        }
    }

    @Test
    void resolvConfGivesItsUsableServersInOrder(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("resolv.conf"), """
                # nameserver 192.0.2.1
                search example.com
                nameserver fe80::1%eth0
                nameserver 192.0.2.53 # primary
                nameserver  2001:db8::53
                """);
        assertEquals(
                "[192.0.2.53:53, [2001:db8::53]:53]",
                DnsClient.systemServers(file).toString());

        Files.writeString(file, "nameserver\n");
        assertThrows(IOException.class, () -> DnsClient.systemServers(file));
    }
}
