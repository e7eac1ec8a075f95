package io.quorumlb.client.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Site;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The short form of services, and host names in both forms. */
class ServiceReaderTest {
    private static final Map<String, List<String>> HOSTS = Map.of(
            "db1", List.of("192.0.2.21"),
            "dual.test", List.of("2001:db8::22", "192.0.2.22"),
            "many.test", List.of("192.0.2.2", "192.0.2.1"),
            "myself", List.of("127.0.1.1"));

    private static Site read(String text) {
        return ManifestReader.read(
                "f",
                text.replace('~', '\n'),
                new ManifestEnvironment(
                        Path.of("f"),
                        Map.of(),
                        name -> HOSTS.getOrDefault(name, List.of()).stream()
                                .map(InetAddress::ofLiteral)
                                .toList()));
    }

    @Test
    void serviceEqualsItsLongForm() {
        assertEquals(read("""
                pools:
                - name: dns
                  forwarding: source-nat
                  onFailure: drain
                  balance: least-connections
                  monitor: {type: dns, dnsName: a.test, interval: 200ms, timeout: 200ms, rise: 2, fall: 3}
                  labels: {team: a}
                members:
                - {name: 192.0.2.21_53, pool: dns, segment: lan, address: 192.0.2.21:53, labels: {team: a}}
                - {name: 192.0.2.21_54, pool: dns, segment: lan, address: 192.0.2.21:54, labels: {team: a}}
                - {name: b, pool: dns, segment: x, address: 192.0.2.22:53, weight: 0, priority: 5, labels: {team: a, r: 7}}
                listeners:
                - {name: dns, pool: dns, vip: 192.0.2.50:53, protocol: tcp, connectionRate: 9, labels: {team: a}}
                - {name: dns-udp, pool: dns, vip: 192.0.2.50:53, protocol: udp, connectionRate: 9, labels: {team: a}}
                """), read("""
                x-team: &team {labels: {team: a}, protocol: any, segment: lan}
                services:
                - <<: *team
                  name: dns
                  vip: 192.0.2.50:53
                  protocol: UDP, tcp
                  connection-rate: 9
                  balance: least_connections
                  monitor: {dnsName: a.test, interval: 200ms}
                  members:
                  - 192.0.2.21
                  - 192.0.2.21:54
                  - {name: b, address: 192.0.2.22, segment: x, weight: 0, priority: 5, labels: {r: 7}}
                """));
    }

    @Test
    void noKeyBelongsToBothTheListenerAndThePool() {
        List<String> spellings = Stream.concat(
                        Stream.concat(ServiceKeys.LISTENER.stream(), ServiceKeys.POOL.stream())
                                .flatMap(key -> key.spellings().stream()),
                        ServiceKeys.OWN.stream())
                .toList();
        assertEquals(spellings.stream().distinct().toList(), spellings);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "vip: [2001:db8::50]:80~  members: [[2001:db8::21]:81, b=[2001:db8::22]]| 2001-db8--21=[2001:db8::21]:81 b=[2001:db8::22]:80",
                "vip: [2001:DB8::50]~  port: 80~  members:~  - [2001:db8::21]~  - 2001:db8::22| 2001-db8--21=[2001:db8::21]:80 2001-db8--22=[2001:db8::22]:80",
                "vip: 192.0.2.50:22~  members: [on=192.0.2.21:22, {name: no, address: 192.0.2.22}]| on=192.0.2.21:22 no=192.0.2.22:22",
                "vip: 192.0.2.50:80~  members: [DB1, dual.test:81]| db1=192.0.2.21:80 dual.test=192.0.2.22:81",
                "vip: '[2001:db8::50]:80'~  members: [a=dual.test]| a=[2001:db8::22]:80",
                "vip: '[2001:db8::50]:80'~  forwarding: tunnel~  members: [a=dual.test]| a=192.0.2.22:80",
                "vip: 192.0.2.50:80~  members: []~members: [{name: long, pool: s, address: db1:5432}]| long=192.0.2.21:5432"
            })
    void membersAreReadAsPeopleWriteThem(String service, String expected) {
        assertEquals(
                List.of(expected.split(" ")),
                read("services:~- name: s~  " + service).getMembersList().stream()
                        .map(member -> member.getName() + "=" + member.getAddress())
                        .toList());
    }

    @Test
    void bracketsInOtherTextStayAsTheyAre() {
        Site site = read("pools: [{name: a, monitor: {expectBody: 'see [::1]:80 a=[::2]'}}] # [::3]:80");
        assertEquals("see [::1]:80 a=[::2]", site.getPools(0).getMonitor().getExpectBody());
    }

    @Test
    void dnsFollowsTheFamilyOfTheVip() {
        String service = "services: [{name: s, vip: %s:80, dns: a.test:80}]";
        assertTrue(
                read(service.formatted("[2001:db8::50]")).getPools(0).getDns().getIpv6());
        assertFalse(read(service.formatted("192.0.2.50")).getPools(0).getDns().getIpv6());
    }

    @Test
    void textWithoutAnEnvironmentKeepsItsHostNames() {
        Member member = ManifestReader.read("f", "services: [{name: s, vip: 192.0.2.50:80, members: [db1]}]")
                .getMembers(0);
        assertEquals("db1:80", member.getAddress());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "members: []| f:2: services[0].vip: missing; give the address and port",
                "vip: 192.0.2.50~  members: []| f:3: services[0].vip: the port must be 1..65535; write for example 192.0.2.50:80",
                "vip: 192.0.2.50:http~  members: []| f:3: services[0].vip: 'http' is not a port or an ascending range",
                "vip: www:80~  members: []| f:3: services[0].vip: 'www' is a name; give an IP address",
                "vip: 192.0.2.50:80| f:2: services[0]: members is missing",
                "vip: 192.0.2.50:80~  member: []| f:4: services[0]: unknown field 'member', did you mean 'members'?",
                "vip: 192.0.2.50:80~  path: /a| f:4: services[0]: 'path' belongs to the health check",
                "vip: 192.0.2.50:80~  follow: a| f:4: services[0]: a service has its own pool",
                "vip: 192.0.2.50:80~  members: a b| f:4: services[0].members: expected a list",
                "vip: 192.0.2.50:80~  members: []~  members: []| f:5: services[0].members: is set twice",
                "vip: 192.0.2.50:80~  members: []~  protocol: tcp,upd| f:5: services[0].protocol: unknown value 'upd'",
                "vip: 192.0.2.50:80~  members: []~  protocol: [tcp, any]| f:5: services[0].protocol: any includes TCP",
                "vip: 192.0.2.50:80~  members: []~  protocol: udp| f:5: services[0].monitor: a UDP service has no default",
                "vip: 192.0.2.50:80~  members:~  - db1~  - db1:80| f:6: services[0].members[1]: db1:80 is given twice",
                "vip: 192.0.2.50:80~  members:~  - a: 192.0.2.1| f:5: services[0].members[0]: unknown field 'a'",
                "vip: 192.0.2.50:80~  members:~  - {weight: 1}| f:5: services[0].members[0]: the address is missing",
                "vip: 192.0.2.50:80~  members:~  - 192.0.2.256| f:5: services[0].members[0]: ",
                "vip: 192.0.2.50:80~  members:~  - fd00::1| f:5: services[0].members[0]: fd00::1 and the VIP",
                "vip: 192.0.2.50 80~  members: []| f:3: services[0].vip: '192.0.2.50 80' contains a space",
                "vip: ' 192.0.2.50:80'~  members: []| f:3: services[0].vip: ' 192.0.2.50:80' begins or ends with a space",
                "vip: '*:80'~  members: []| f:3: services[0].vip: '*:80' names no address",
                "vip: 192.0.2.50:80~  members: [192.0.2.1 192.0.2.2]| f:4: services[0].members[0]: '192.0.2.1 192.0.2.2' contains a space",
                "vip: 192.0.2.50:80~  members:~  - gone| f:5: members[s/gone].address: this host cannot resolve 'gone'",
                "vip: 192.0.2.50:80~  members:~  - myself| f:5: members[s/myself].address: on this host 'myself' resolves to 127.0.1.1",
                "vip: 192.0.2.50:80~  members:~  - many.test| f:5: members[s/many.test].address: 'many.test' has 2 addresses",
                "vip: '[fd00::1]:80'~  members:~  - db1| f:5: members[s/db1].address: 'db1' resolves to 192.0.2.21, but the pool needs an IPv6",
                "vip: 192.0.2.50:80~  members: []~pools: [{name: s}]| f:5: pools[s]: is already defined in line 2"
            })
    void mistakeIsReportedOnceWithItsLine(String service, String expected) {
        List<String> errors = assertThrows(ManifestException.class, () -> read("services:~- name: s~  " + service))
                .errors();
        assertTrue(errors.size() == 1 && errors.getFirst().startsWith(expected), errors::toString);
    }

    @Test
    void errorsOfTheClusterAreLocatedInTheService() {
        Map<String, Integer> expected = Map.of(
                "pools[s].slots", 2,
                "listeners[s-udp].port", 3,
                "members[s/db1].address", 6,
                "members[s/b].weight", 9,
                "pools[s].monitor.rise", 12);
        assertEquals(expected, ManifestReader.locate("""
                services:
                - name: s
                  vip: 192.0.2.50:80
                  protocol: tcp,udp
                  members:
                  - db1
                  - name: b
                    address: 192.0.2.22
                    weight: 5000
                  monitor:
                    headers: {Authorization: {env: TOKEN}}
                    rise: 500
                """, expected.keySet()));
    }

    @Test
    void onlyMembersWithHostNamesAreReplaceable() {
        var environment =
                new ManifestEnvironment(Path.of("f"), Map.of(), _ -> List.of(InetAddress.ofLiteral("192.0.2.21")));
        String text = "services: [{name: s, vip: '192.0.2.50:80', members: [a=db1, b=192.0.2.22]}]";

        assertEquals(
                List.of("s/a"),
                ManifestReader.readRequest("f", text, environment).getReplaceableMembersList());
    }

    @Test
    void spacesAroundNamesAndAddressesAreIgnored() {
        assertEquals(
                read("services: [{name: s, vip: '192.0.2.50:80', members: [a=192.0.2.1, db1]}]"),
                read("services: [{name: s, vip: '192.0.2.50:80', members: [a = 192.0.2.1, \"db1\\t\"]}]"));
    }
}
