package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.DryRunRequest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The write that puts a server which judges clients by address behind source NAT says so, whichever RPC it is. */
@Tag("slow")
class SharedAddressWarningsTest {
    private static final String SSH = "PerSourcePenaltyExemptList";
    private static final String SMTP = "mynetworks";

    private final StandaloneCluster cluster = new StandaloneCluster();

    SharedAddressWarningsTest() throws IOException {
        assertSilent(
                "Apply",
                "site {segments {name: 'lan' prefix: '10.30.0.0/24' gateways {node: 'n1' address: '10.30.0.241'}}}");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private List<String> warnings(String method, String request) {
        return ((List<?>) ApiCalls.field(ApiCalls.call(cluster.node.channel, method, request), "warnings"))
                .stream()
                        .map(Object::toString)
                        .filter(warning -> warning.startsWith("with source NAT"))
                        .toList();
    }

    private static void assertOne(String expected, List<String> warnings) {
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().contains(expected), warnings::toString);
    }

    /** Checks a write and its dry run. */
    private void assertWarns(String expected, String method, String request) {
        String field = method.replaceAll("(?<=.)([A-Z])", "_$1").toLowerCase(Locale.ROOT);
        boolean hasFlag = DryRunRequest.getDescriptor().findFieldByName(field) == null;
        assertOne(
                expected,
                hasFlag
                        ? warnings(method, request + " dry_run: true")
                        : warnings("DryRun", "%s {%s}".formatted(field, request)));
        assertOne(expected, warnings(method, request));
    }

    private void assertSilent(String method, String request) {
        assertEquals(List.of(), warnings(method, request));
    }

    @Test
    void serviceWarnsOnceForEachKindOfServer() {
        String service = "service {name: 'a' vip: '10.30.0.50:%s' members {address: '10.30.0.2'}}";
        assertWarns(SMTP, "CreateService", service.formatted("25"));
        assertSilent("UpdateService", service.formatted("25,587"));
        assertWarns(SSH, "UpdateService", service.formatted("25,587,2222:22"));
        assertSilent("CreateMember", "member {name: 'b' pool: 'a' address: '10.30.0.3:25'}");
    }

    @Test
    void listenerMemberOrModeMayComeLast() {
        assertSilent("CreatePool", "pool {name: 'p' forwarding: FORWARDING_SOURCE_NAT}");
        assertSilent("CreateListener", "listener {name: 'l' pool: 'p' vip: '10.99.0.50' port: 2222}");
        assertWarns(SSH, "CreateMember", "member {name: 'a' pool: 'p' address: '10.30.0.2:22'}");
        assertWarns(
                SMTP, "CreateListener", "listener {name: 'm' pool: 'p' vip: '10.99.0.51' port: 25 member_port: 2525}");

        String mode = "pool {name: 'p' forwarding: FORWARDING_%s} update_mask {paths: 'forwarding'}";
        assertSilent("UpdatePool", mode.formatted("NAT"));
        assertWarns(SSH, "UpdatePool", mode.formatted("SOURCE_NAT"));
    }

    @Test
    void manifestWarnsByProtocolAndPortRange() {
        String site = """
                site {pools {name: '%1$s' forwarding: FORWARDING_SOURCE_NAT}
                  listeners {name: '%1$s' pool: '%1$s' vip: '10.99.0.50' %2$s}}
                """;
        assertSilent("Apply", site.formatted("web", "port: 443"));
        assertSilent("Apply", site.formatted("udp", "protocol: PROTOCOL_UDP port: 22"));
        assertOne("recursion", warnings("Apply", site.formatted("dns", "protocol: PROTOCOL_UDP port: 53")));
        assertOne(SSH, warnings("Apply", site.formatted("range", "port: 20 port_last: 23")));
    }
}
