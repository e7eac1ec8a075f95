package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.NodeHost;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.NodeAddresses;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists of ports, node IDs, the spellings of other balancers, and the limits of the expansion. */
class ServiceFormsTest {
    private static final String WEB = "services:\n- name: web\n  ";
    private static final NodeAddresses NODES = new NodeAddresses(
            List.of(NodeHost.newBuilder()
                    .setNode("n1")
                    .addAllAddresses(List.of("10.0.0.1", "192.0.2.11", "2001:db8::11"))
                    .build()),
            List.of(Segment.newBuilder()
                    .setName("lan")
                    .setPrefix("192.0.2.0/24")
                    .setPrefix6("2001:db8::/64")
                    .setRouter("192.0.2.1")
                    .build()));

    private static Site read(String text, String... resolved) {
        var environment = new ManifestEnvironment(
                Path.of("f"),
                Map.of("BIG", "x".repeat(16_000)),
                _ -> Stream.of(resolved).map(InetAddress::ofLiteral).toList());
        return ManifestReader.readRequest("f", text.replace("~", "\n  "), environment, () -> NODES)
                .getSite();
    }

    private static void assertRejected(String text, String message) {
        String errors =
                assertThrows(ManifestException.class, () -> read(text)).errors().toString();
        assertTrue(errors.contains(message), errors);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            vip: 192.0.2.50:443,80~members: [n1]                  | web 80>80, web.443 443>443
            vip: [2001:db8::50]:80, 443~members: [n1]             | web 80>80, web.443 443>443
            vip: 192.0.2.50~ports: [80, 90-99]~members: []        | web 80>80, web.90-99 90>0
            vip: 192.0.2.50:80,443~members: [n1:8080]             | web 80>0, web.443 443>0
            vip: 192.0.2.50:80:8080, 443~members: [n1]            | web 80>8080, web.443 443>443
            vip: 192.0.2.50~ports: [80:81, 443:444]~members: [n1] | web 80>81, web.443 443>444
            vip: 192.0.2.50:1,2~protocol: tcp,udp~members: [n1]   | web 1>1, web-udp 1>1, web.2 2>2, web.2-udp 2>2
            """)
    void portsExpandToListenersAndFoldAgain(String service, String expected) {
        Site site = read(WEB + service);
        assertEquals(
                expected,
                site.getListenersList().stream()
                        .map(one -> "%s %d>%d".formatted(one.getName(), one.getPort(), one.getMemberPort()))
                        .collect(Collectors.joining(", ")));
        String text = new MinimalManifest(site, NODES.segments()).text();
        assertFalse(text.contains("listeners"), text);
        assertEquals(site, read(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            vip: 192.0.2.50:80-90:8080~members: []              | a range is not translated
            vip: 192.0.2.50:80:0~members: []                    | the target must be one port in 1..65535
            vip: 192.0.2.50:80:81:82~members: []                | the target must be one port in 1..65535
            vip: [192.0.2.50:80, 192.0.2.51:80]~members: []     | a service has one VIP
            vip: 192.0.2.50:80~members: []~balance: roundrobin  | omit it: the default, hash
            vip: 192.0.2.50:80,70-90~members: []                | ports 70-90 and 80 overlap
            vip: 192.0.2.50:80,~members: []                     | is not a port
            vip: 192.0.2.50:80~ports: [443]~members: []         | in one place
            vip: 192.0.2.50:80,443~members: [n1, 192.0.2.9:81]  | unlike other members
            vip: 192.0.2.50:80~segment: dmz~members: [n1]       | no IPv4 address in segment dmz
            """)
    void contradictionsAreRejected(String service, String message) {
        assertRejected(WEB + service, message);
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.50, direct, 127.0.1.1, 192.0.2.11",
        "192.0.2.50, direct, 192.0.2.99, 192.0.2.99",
        "192.0.2.50, direct, 10.0.0.1, 192.0.2.11",
        "192.0.2.50, source-nat, 10.0.0.1, 10.0.0.1",
        "203.0.113.1, direct, 127.0.1.1, 192.0.2.11",
        "[2001:db8::50], direct, 192.0.2.11, [2001:db8::11]"
    })
    void usableResultOfTheResolverPrecedesTheNode(String vip, String mode, String resolved, String expected) {
        Site site = read(WEB + "vip: %s:80~forwarding: %s~members: [n1]".formatted(vip, mode), resolved);
        assertEquals(expected + ":80", site.getMembers(0).getAddress());
    }

    @Test
    void otherSpellingsEqualTheLongOnes() {
        String service = WEB + "vip: 192.0.2.50:80~members: []~labels: {a: b}~";
        assertEquals(
                read(service
                        + "balance: least-connections~monitor: {steps: [send PING, expect PONG]}~allowList: web-allow\n"
                        + "prefixLists: [{name: web-allow, prefixes: [198.51.100.0/24], labels: {a: b}}]"),
                read(
                        service
                                + "balance: leastconn~monitor: {steps: [send: PING, expect: PONG]}~allowList: [198.51.100.0/24]"));
    }

    @Test
    void limitsApplyBeforeTheExpansion() {
        String members = "[" + "a,".repeat(1000) + "]";
        assertRejected(
                "x-m: &m " + members + "\nservices:\n" + "- {members: *m}\n".repeat(1000), "1000000 members and ports");
        String labels = IntStream.range(0, 3000).mapToObj("k%d: v"::formatted).collect(Collectors.joining(","));
        assertRejected(WEB + "labels: {" + labels + "}~members: " + members, "at most 16 labels");
        assertRejected(WEB + "vip: " + "x".repeat(7_000_000), "a value has 7000000 characters");
        assertRejected(
                WEB + "monitor: {headers: {Authorization: {env: BIG, format: '" + "{}".repeat(20_000) + "'}}}",
                "exceed 16 MiB");
    }

    @Test
    void networksOnOneLineDefineAnInlineList() {
        String service = WEB + "vip: 192.0.2.50:80~members: []~";
        assertEquals(read(service + "denyList: [203.0.113.0/24]"), read(service + "denyList: 203.0.113.0/24"));
        assertEquals(read(service + "denyList: [10.0.0.1, 10.0.0.2]"), read(service + "denyList: 10.0.0.1, 10.0.0.2"));
        assertEquals(0, read(service + "denyList: office").getPrefixListsCount());
        assertEquals(read(service + "balance: least-connections"), read(service + "balance: leastconn"));
    }

    @Test
    void aliasedMembersWithLongLabelsAreRejectedBeforeTheyFillTheHeap() {
        String labels = IntStream.range(0, 16)
                .mapToObj(key -> "k%062d: v%062d".formatted(key, key))
                .collect(Collectors.joining(", "));
        String members = IntStream.range(0, 600)
                .mapToObj(host -> "10.0.%d.%d".formatted(host / 200, 1 + host % 200))
                .collect(Collectors.joining(", "));
        String services = IntStream.range(0, 100)
                .mapToObj("- {name: s%1$d, vip: '192.0.2.50:1%1$d', members: *m, labels: *l}\n"::formatted)
                .collect(Collectors.joining());
        assertRejected(
                "x-l: &l {%s}\nx-m: &m [%s]\nservices:\n%s".formatted(labels, members, services), "more than 8 MiB");
    }
}
