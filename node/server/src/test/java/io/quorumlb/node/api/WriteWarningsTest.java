package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write that ends connections or drops a protection says so, through every RPC and in its dry run. */
@Tag("slow")
class WriteWarningsTest {
    private final StandaloneCluster cluster = StandaloneCluster.serving();

    WriteWarningsTest() throws IOException, InterruptedException {}

    @AfterEach
    void close() {
        cluster.close();
    }

    private List<?> warnings(String method, String request) {
        return (List<?>) ApiCalls.field(ApiCalls.call(cluster.node.channel, method, request), "warnings");
    }

    private static void assertHas(String expected, List<?> warnings) {
        assertEquals(
                1,
                warnings.stream()
                        .filter(warning -> warning.toString().contains(expected))
                        .count(),
                () -> expected + " in " + warnings);
    }

    /** Checks a write of one object and its dry run. */
    private void assertWarns(String expected, String method, String request) {
        String field = method.replaceAll("(?<=.)([A-Z])", "_$1").toLowerCase(Locale.ROOT);
        assertHas(expected, warnings("DryRun", "%s {%s}".formatted(field, request)));
        assertHas(expected, warnings(method, request));
    }

    private void awaitOneServingMember() throws InterruptedException {
        assertTrue(cluster.node.watch.await(
                state -> state.cluster().generation(1).orElseThrow().eligible().size() == 1, Await.HANG));
    }

    private List<String> diff(Site site) {
        return cluster.api()
                .apply(ApplyRequest.newBuilder()
                        .setSite(site)
                        .setPrune(true)
                        .setDryRun(true)
                        .build())
                .getWarningsList();
    }

    private Site.Builder with(String pool, String listener) throws IOException {
        Site.Builder site = cluster.exported().toBuilder();
        TextFormat.Parser parser = TextFormat.getParser();
        parser.merge(pool, site.getPoolsBuilder(0));
        parser.merge(listener, site.getListenersBuilder(0));
        return site;
    }

    @Test
    void manifestThatOmitsProtectionsNamesEach() throws IOException {
        warnings(
                "Apply",
                "site {prefix_lists {name: 'a' prefixes: '192.0.2.0/24'} prefix_lists {name: 'b' prefixes: '192.0.2.7/32'}}");
        Site.Builder resetting = cluster.exported().toBuilder();
        resetting.getPoolsBuilder(0).setOnFailure(OnFailure.ON_FAILURE_RESET);
        Site plain = resetting.build();
        var _ = cluster.apply(with(
                        "min_eligible: 2 on_failure: ON_FAILURE_DRAIN guards {moved_max_percent: 55 mass_failure_percent: 20 panic_percent: 10}",
                        "allow_list: 'a' deny_list: 'b' max_new_connections_per_second: 9 hash: HASH_FIELDS_SOURCE_ADDRESS")
                .build());

        List<String> warnings = diff(plain);

        List.of(
                        "prefix list a",
                        "deny list",
                        "rate limit",
                        "hashes ports",
                        "several eligible",
                        "now resets",
                        "disruption guard",
                        "mass-failure guard",
                        "panic")
                .forEach(expected -> assertHas(expected, warnings));
        assertEquals(9, warnings.size(), warnings::toString);
        assertEquals(List.of(), diff(cluster.exported()));
        assertHas("no longer matches any client", warnings("Apply", "site {prefix_lists {name: 'b'}}"));
        assertHas("matches every client", warnings("Apply", "site {prefix_lists {name: 'a' prefixes: '0.0.0.0/0'}}"));
    }

    @Test
    void renamedListenerIsComparedWithItsPredecessor() throws IOException {
        var _ = cluster.apply(with("", "max_new_connections_per_second: 9").build());

        assertEquals(List.of(), diff(with("", "name: 'other'").build()));
        assertHas(
                "listener other loses its connection rate limit",
                diff(with("", "name: 'other' max_new_connections_per_second: 0").build()));
    }

    @Test
    void serviceThatOmitsItsSinglePrimaryOrAffinityWarns() {
        warnings(
                "Apply",
                "site {segments {name: 'p3' prefix: '10.30.0.0/24' gateways {node: 'n1' address: '10.30.0.241'}}}");
        warnings(
                "CreateService",
                "service {name: 'db' vip: '10.30.0.50:5432' members {address: '10.30.0.2'} pool {single_primary: true}}");
        assertHas(
                "pool db is no longer single-primary",
                warnings(
                        "UpdateService", "service {name: 'db' vip: '10.30.0.50:5432' members {address: '10.30.0.2'}}"));

        warnings(
                "UpdatePool",
                "pool {name: 'db' affinity_timeout_millis: 600000} update_mask {paths: 'affinity_timeout_millis'}");
        assertHas("loses its client affinity", warnings("Undo", "revision: " + cluster.revision()));
    }

    @Test
    void weakerCheckOrGuardWarnsInItsOwnRpc() {
        assertWarns("weaker health check", "SetHealthMonitor", "pool: 'web' monitor {type: MONITOR_TYPE_TCP}");
        assertWarns("loses its health check", "SetHealthMonitor", "pool: 'web' monitor {type: MONITOR_TYPE_NONE}");
        assertEquals(List.of(), warnings("SetHealthMonitor", "pool: 'web' monitor {type: MONITOR_TYPE_TCP}"));
        assertWarns("weaker disruption guard", "SetPoolGuards", "pool: 'web' guards {moved_max_percent: 100}");
    }

    @Test
    void changedAddressOrMemberPortEndsConnections() throws IOException {
        assertHas("its member port changes", diff(with("", "member_port: 9090").build()));
        assertEquals(List.of(), diff(with("", "member_port: 8080").build()));
        assertHas("ends its connections", diff(with("", "port: 81").build()));
        assertHas("ends its connections", diff(with("", "vip: '10.99.0.11'").build()));
    }

    @Test
    void deletingADrainedMemberOrHoldingOneDownEndsConnections() throws InterruptedException {
        assertEquals(List.of(), warnings("DryRun", "delete_member {pool: 'web' member: 'be1'}"));
        assertEquals(List.of(), warnings("DrainMember", "pool: 'web' member: 'be1'"));
        awaitOneServingMember();

        assertWarns("remaining connections of the drained member web/be1", "DeleteMember", "pool: 'web' member: 'be1'");
        assertWarns(
                "connections of web/be2; a drain",
                "HoldMember",
                "pool: 'web' member: 'be2' held_as: HELD_AS_DOWN duration_millis: 60000");
    }

    @Test
    void objectThatTakesTheRepliesOfADeletedMemberWarns() throws InterruptedException {
        warnings("DeleteMember", "pool: 'web' member: 'be1'");
        awaitOneServingMember();
        warnings("CreatePool", "pool {name: 'all' forwarding: FORWARDING_NAT}");
        warnings("CreateListener", "listener {name: 'all' pool: 'all' vip: '10.99.0.12' port: 8000 port_last: 9000}");

        assertWarns(
                "connections of the deleted member web/10.20.0.2:8080",
                "CreateMember",
                "member {name: 'a' pool: 'all' address: '10.20.0.2:1'}");
    }

    @Test
    void hostWithTwoPortsBehindTwoListenerPortsGetsAPortMapOnce() {
        assertEquals(List.of(), warnings("CreateMember", "member {name: 'tls' pool: 'web' address: '10.20.0.2:8443'}"));
        assertWarns(
                "port map such as 10.99.0.10:80:8080,443:8443",
                "CreateListener",
                "listener {name: 'tls' pool: 'web' vip: '10.99.0.10' port: 443}");
        assertTrue(warnings("SetMemberWeight", "pool: 'web' member: 'tls' weight: 5")
                .isEmpty());
    }
}
