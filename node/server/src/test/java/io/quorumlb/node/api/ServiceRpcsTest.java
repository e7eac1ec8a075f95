package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.Affinity;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.ChangeMembersResponse;
import io.quorumlb.proto.v1.CreateServiceResponse;
import io.quorumlb.proto.v1.ExplainMemberResponse;
import io.quorumlb.proto.v1.ExportResponse;
import io.quorumlb.proto.v1.GetServiceResponse;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.UpdateServiceResponse;
import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CreateService, GetService, UpdateService and DeleteService. */
@Tag("slow")
class ServiceRpcsTest {
    private static final String MEMBER = "members {name: 'a' address: '10.20.0.2'}";

    private final StandaloneCluster cluster = new StandaloneCluster();

    ServiceRpcsTest() throws IOException {
        // Only the field initializer throws.
    }

    @BeforeEach
    void createSegment() {
        call(
                "CreateSegment",
                "segment {name: 'p2' prefix: '10.20.0.0/24' gateways {node: 'n1' address: '10.20.0.241'}}");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Message call(String method, String request) {
        return ApiCalls.call(cluster.node.channel, method, request);
    }

    private static String web(String ports, String fields) {
        return "service {name: 'web' vip: '10.20.0.50:%s' %s}".formatted(ports, fields);
    }

    private List<String> listeners() {
        return cluster.exported().getListenersList().stream()
                .map(one -> one.getName() + ":" + one.getPort())
                .sorted()
                .toList();
    }

    private List<String> update(String ports) {
        return ((UpdateServiceResponse) call("UpdateService", web(ports, MEMBER)))
                .getChangesList().stream().map(ObjectChange::getName).toList();
    }

    private void assertFails(Code code, String message, String method, String request) {
        var error = assertThrows(StatusRuntimeException.class, () -> call(method, request));
        assertEquals(code, error.getStatus().getCode(), error::toString);
        assertTrue(error.toString().contains(message), error::toString);
    }

    @Test
    void remainingPortsKeepTheirListenersAndMembers() {
        call("CreateService", web("443,8443", MEMBER));
        assertEquals(List.of("web", "web.80"), update("80,443,8443"));
        assertEquals(List.of(), update("8443,443,80"));
        assertEquals(List.of("web.8443"), update("80,443"));
        assertTrue(update("80").contains("web"));
        assertEquals(List.of("web.80:80"), listeners());
        assertEquals("10.20.0.2:80", cluster.exported().getMembers(0).getAddress());
        assertEquals("10.20.0.2:80", get().getService().getMembers(0).getAddress());
        call("DeleteService", "name: 'web'");
        assertEquals(0, cluster.exported().getPoolsCount());
        call("Undo", "revision: " + cluster.revision());
        assertEquals(List.of("web.80:80"), listeners());
    }

    private GetServiceResponse get() {
        return (GetServiceResponse) call("GetService", "name: 'web'");
    }

    private List<Pool> pools() {
        return ((ListPoolsResponse) call("ListPools", "include_port_pools: true")).getPoolsList();
    }

    private List<String> masked(String fields, String... paths) {
        String mask = Stream.of(paths).map("paths: '%s'"::formatted).collect(Collectors.joining(" "));
        return ((UpdateServiceResponse)
                        call("UpdateService", "service {name: 'web' %s} update_mask {%s}".formatted(fields, mask)))
                .getChangesList().stream()
                        .map(change ->
                                change.getKind().name().substring("OBJECT_KIND_".length()) + " " + change.getName())
                        .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"80", "80,443", "80:8080,443:8443", "80:8080,443", "80,8000-8100", "8000-8100"})
    void serviceReadsBackAsWrittenAndItsDefinitionChangesNothing(String ports) {
        call(
                "CreateService",
                web(ports, MEMBER + " labels {key: 'team' value: 'shop'} pool {on_failure: ON_FAILURE_RESET}"));
        GetServiceResponse read = get();
        assertEquals("10.20.0.50:" + ports, read.getService().getVip());
        assertEquals(cluster.revision(), read.getServiceRevision());
        var same = (UpdateServiceResponse) call(
                "UpdateService", "service {%s}".formatted(TextFormat.printer().printToString(read.getService())));
        assertEquals(List.of(), same.getChangesList());
    }

    @Test
    void portPoolFollowsTheServiceAndStaysOutOfManifests() {
        call("CreateService", web("80:8080,443:8443", MEMBER + " pool {monitor {path: '/health'}}"));
        Pool port = pools().getLast();
        assertEquals(
                List.of("web.443", 8443, 8080, List.of(8443)),
                List.of(port.getName(), port.getPort(), port.getMonitor().getPort(), port.getFurtherPortsList()));
        assertEquals(1, cluster.exported().getPoolsCount());
        assertEquals(
                List.of("web", "web"),
                cluster.exported().getListenersList().stream()
                        .map(Listener::getPool)
                        .toList());
        assertFails(Code.FAILED_PRECONDITION, "use pool 'web' instead", "DeletePool", "name: 'web.443'");

        call(
                "UpdatePool",
                "pool {name: 'web' tcp_idle_timeout_millis: 20000} update_mask {paths: 'tcp_idle_timeout_millis'}");
        assertEquals(20_000, pools().getLast().getTcpIdleTimeoutMillis());
        call("DeleteListener", "name: 'web.443'");
        assertEquals(1, pools().size());
        call("Undo", "revision: " + cluster.revision());
        assertEquals(
                List.of("web", "web.443"), pools().stream().map(Pool::getName).toList());
    }

    @Test
    void portPoolIsListedAndSelectedOnlyByItsName() {
        call("CreateService", web("80,443", MEMBER + " labels {key: 'team' value: 'a'}"));

        assertEquals(1, ((ListPoolsResponse) call("ListPools", "")).getPoolsCount());
        assertEquals(1, ((ListHealthMonitorsResponse) call("ListHealthMonitors", "")).getMonitorsCount());
        assertEquals(1, ((ListMembersResponse) call("ListMembers", "label_selector: 'team=a'")).getMembersCount());
        assertEquals(
                List.of("web/a"),
                ((ChangeMembersResponse) call("ChangeMembers", "selector {label_selector: 'team=a'} drain {}"))
                        .getMembersList());
        assertEquals(1, ((ListPoolsResponse) call("ListPools", "name: 'web.443'")).getPoolsCount());
        assertEquals(
                "web.443",
                ((ListMembersResponse) call("ListMembers", "pool: 'web.443'"))
                        .getMembers(0)
                        .getMember()
                        .getPool());
    }

    @Test
    void portPoolsTakeOnlySpareSlots() {
        String large = "service {name: 's%d' vip: '10.20.0.%d:80,443,8080,8443' pool {slots: 65536} " + MEMBER + "}";
        for (int number = 1; number <= 8; number++) {
            var planned = (CreateServiceResponse) call("CreateService", large.formatted(number, 100 + number));
            assertEquals(
                    number > 2,
                    planned.getWarningsList().toString().contains("no room for a table per port"),
                    planned::toString);
        }

        assertEquals(6, pools().stream().filter(Pool::getPortPool).count());
        assertEquals(List.of(443, 8080, 8443), pools().getLast().getFurtherPortsList());
        assertFails(Code.FAILED_PRECONDITION, "at most 524288", "CreateService", web("80", ""));
    }

    @Test
    void listenerOnAnotherPoolCanBeReadAsAService() {
        call("CreateService", web("80", MEMBER));
        call("CreateListener", "listener {name: 'smtp' pool: 'web' vip: '10.20.0.51' port: 25 member_port: 2525}");

        var read = (GetServiceResponse) call("GetService", "name: 'smtp'");
        assertEquals(
                List.of("web", "10.20.0.51:25:2525", "10.20.0.2:80"),
                List.of(
                        read.getPool(),
                        read.getService().getVip(),
                        read.getService().getMembers(0).getAddress()));
        assertFails(
                Code.NOT_FOUND,
                "only a listener of pool 'web'",
                "UpdateService",
                "service {name: 'smtp' vip: '10.20.0.51:25'}");
    }

    @Test
    void maskedMembersAsListedKeepEachTarget() {
        call("CreateService", web("80", MEMBER));
        String listed = "members {name: 'a' address: '10.20.0.2:80'}";
        masked("vip: '10.20.0.50:80,443' implied_member_port: 80 " + listed, "vip", "members");

        assertEquals(
                List.of("MEMBER web/b"), masked(listed + " members {name: 'b' address: '10.20.0.3:80'}", "members"));
        assertEquals(
                List.of(80, 443),
                cluster.exported().getListenersList().stream()
                        .map(Listener::getMemberPort)
                        .toList());
        assertTrue(call("UpdateService", web("80,443", listed) + " dry_run: true")
                .toString()
                .contains("port 443 of service web now leads to port 80"));
    }

    @Test
    void httpCheckFollowsARenumberedPortWithAWarning() {
        String check = MEMBER + " pool {monitor {path: '/health'}}";
        call("CreateService", web("80,443", check));

        assertTrue(call("UpdateService", web("81,443", check)).toString().contains("moves from port 80 to port 81"));
        assertEquals(81, pools().getFirst().getMonitor().getPort());
    }

    @Test
    void selectorExportsAMemberByItsPoolAndSaysThatItCannotPruneIt() {
        call("CreateService", web("80", MEMBER + " labels {key: 'team' value: 'k'}"));
        call("CreateMember", "member {pool: 'web' name: 'extra' address: '10.20.0.3:80'}");

        Site site = ((ExportResponse) call("Export", "label_selector: 'team=k'")).getSite();
        assertEquals(2, site.getMembersCount());
        var applied = (ApplyResponse) call(
                "Apply",
                "label_selector: 'team=k' prune: true site {%s}"
                        .formatted(TextFormat.printer()
                                .printToString(site.toBuilder().removeMembers(1))));
        assertEquals(List.of(), applied.getChangesList());
        assertTrue(applied.getWarnings(0).contains("web/extra stays"), applied::toString);
    }

    @Test
    void maskedMembersKeepTheTargetThatThePortNames() {
        call("CreateService", web("80:8080", MEMBER));

        assertEquals(List.of("MEMBER web/b"), masked(MEMBER + " members {name: 'b' address: '10.20.0.3'}", "members"));
        masked("vip: '10.20.0.50:80:8080,443'", "vip");
        assertEquals(
                List.of(8080, 443),
                cluster.exported().getListenersList().stream()
                        .map(Listener::getMemberPort)
                        .toList());
    }

    @Test
    void exactUpdateSparesAListenerThatTheServiceWithoutARecordLacks() {
        call(
                "CreatePool",
                "pool {name: 'web' forwarding: FORWARDING_SOURCE_NAT on_failure: ON_FAILURE_DRAIN monitor {type: MONITOR_TYPE_TCP}}");
        call("CreateMember", "member {pool: 'web' name: 'a' address: '10.20.0.2:80'}");
        call("CreateListener", "listener {name: 'web' pool: 'web' vip: '10.20.0.50' port: 80}");
        call("CreateListener", "listener {name: 'web.443' pool: 'web' vip: '10.20.0.51' port: 443}");

        assertEquals(List.of(), update("80"));
    }

    @Test
    void portsShareOnePoolIfClientsMustStayOnOneServer() {
        call("CreateService", web("80,443", MEMBER + " pool {affinity_timeout_millis: 60000}"));
        assertEquals(
                List.of(List.of(443)),
                pools().stream().map(Pool::getFurtherPortsList).toList());
        masked("check_ports: false", "check_ports");
        assertEquals(
                List.of(List.of()),
                pools().stream().map(Pool::getFurtherPortsList).toList());
    }

    @Test
    void singlePrimaryEndsThePortPools() {
        call("CreateService", web("80,443", MEMBER));
        masked("pool {single_primary: true}", "pool.single_primary", "pool.on_failure");
        assertEquals(
                List.of(List.of(443)),
                pools().stream().map(Pool::getFurtherPortsList).toList());
    }

    @Test
    void holdCoversAllPortsAlsoLaterOnes() {
        call("CreateService", web("80,443", MEMBER));
        call("HoldMember", "pool: 'web' member: 'a' held_as: HELD_AS_DOWN duration_millis: 600000");
        long held = cluster.revision();
        assertEquals(List.of(true, true), holds());
        call("Undo", "revision: " + held);
        assertEquals(List.of(false, false), holds());
        call("HoldMember", "pool: 'web' member: 'a' held_as: HELD_AS_DOWN duration_millis: 600000");
        update("25,80,443");
        assertEquals(List.of(true, true, true), holds());
        call("ReleaseMember", "pool: 'web' member: 'a'");
        assertEquals(List.of(false, false, false), holds());
    }

    @Test
    void listAndExplanationOfAMemberCoverItsOtherPorts() {
        call("CreateService", web("80:8080,443:8443", MEMBER));
        var listed = (ListMembersResponse) call("ListMembers", "pool: 'web'");
        var explained = (ExplainMemberResponse) call("ExplainMember", "pool: 'web' member: 'a'");
        assertEquals(1, listed.getMembersCount());
        assertEquals(
                List.of("web.443"),
                listed.getMembers(0).getOtherPortsList().stream()
                        .map(port -> port.getMember().getPool())
                        .toList());
        assertEquals(
                List.of(explained.getProbedAddress().replace(":8080", ":8443")),
                explained.getOtherPortsList().stream()
                        .map(ExplainMemberResponse::getProbedAddress)
                        .toList());
    }

    private List<Boolean> holds() {
        return ((ListMembersResponse) call("ListMembers", ""))
                .getMembersList().stream()
                        .flatMap(member -> Stream.concat(Stream.of(member), member.getOtherPortsList().stream()))
                        .map(member -> member.getTimers().hasHold())
                        .toList();
    }

    @Test
    void maskChangesOnlyTheNamedFields() {
        call(
                "CreateService",
                web("5432,6432", MEMBER + " pool {single_primary: true} labels {key: 'team' value: 'db'}"));
        call(
                "Apply",
                "site {listeners {name: 'web.6432' pool: 'web' vip: '10.20.0.50' port: 6432 member_port: 6432 max_new_connections_per_second: 7 labels {key: 'team' value: 'db'}}}");
        assertEquals(List.of("MEMBER web/b"), masked(MEMBER + " members {name: 'b' address: '10.20.0.3'}", "members"));
        assertEquals(List.of("POOL web"), masked("pool {monitor {rise: 5}}", "pool.monitor.rise"));
        assertEquals(
                List.of("LISTENER web", "LISTENER web.6432"),
                masked("listener {fragments: true}", "listener.fragments"));
        assertEquals(List.of("POOL web", "LISTENER web.25"), masked("vip: '10.20.0.50:25,5432,6432'", "vip"));
        assertEquals(
                6, masked("labels {key: 'env' value: 'prod'}", "labels.env").size());
        assertTrue(pools().getFirst().getSinglePrimary());
        assertEquals(Map.of("team", "db", "env", "prod"), pools().getFirst().getLabelsMap());
        assertEquals(
                List.of(0, 0, 7),
                cluster.exported().getListenersList().stream()
                        .map(Listener::getMaxNewConnectionsPerSecond)
                        .toList());
        for (String path : List.of("name", "pool", "pool.follow", "pool.colour", "listener.vip")) {
            assertFails(
                    Code.INVALID_ARGUMENT,
                    "update_mask",
                    "UpdateService",
                    "service {name: 'web'} update_mask {paths: '%s'}".formatted(path));
        }
    }

    @Test
    void serviceRevisionFollowsOnlyItsOwnObjects() {
        call("CreateService", web("80,443", MEMBER + " members {name: 'b' address: '10.20.0.3'}"));
        long created = get().getServiceRevision();
        call("CreateService", "service {name: 'mail' vip: '10.20.0.51:25'}");
        assertEquals(created, get().getServiceRevision());
        call("DeleteMember", "pool: 'web' member: 'b'");
        assertEquals(cluster.revision(), get().getServiceRevision());
        assertFails(
                Code.ABORTED,
                "GetService",
                "UpdateService",
                web("80", MEMBER) + " expected_service_revision: " + created);
        call("UpdateService", web("80", MEMBER) + " expected_service_revision: " + cluster.revision());
    }

    private String setPorts(String ports) {
        call("UpdateService", web(ports, "") + " update_mask {paths: 'vip'}");
        return get().getService().getVip();
    }

    @Test
    void portWithoutATargetKeepsThatOfTheMembersBesideANewOneWithATarget() {
        call("CreateService", web("80", "members {address: '10.20.0.2:8080'}"));
        assertEquals("10.20.0.50:80:8080,443:8443", setPorts("80,443:8443"));
    }

    @Test
    void portOfADeletedListenerIsNoTargetOfLaterOnes() {
        call("CreateService", web("80,443", MEMBER + " pool {monitor {path: '/health'}}"));
        call("DeleteListener", "name: 'web'");

        assertEquals("10.20.0.50:443,8443", setPorts("443,8443"));
        assertEquals("10.20.0.2", get().getService().getMembers(0).getAddress());
        assertEquals(80, get().getService().getPool().getMonitor().getPort());
    }

    @Test
    void tcpCheckThatNamesAFurtherPortIsAppliedOnce() {
        String service = web("80,443", MEMBER + " pool {monitor {port: 443}}");
        call("CreateService", service);
        assertEquals(0, ((UpdateServiceResponse) call("UpdateService", service)).getChangesCount());
    }

    @Test
    void targetOfASeparateListenerIsNeverGuessed() {
        call("CreateService", web("80", MEMBER));
        assertFails(
                Code.INVALID_ARGUMENT,
                "name one with --member-port",
                "CreateListener",
                "listener {name: 'tls' pool: 'web' vip: '10.20.0.51' port: 443}");
    }

    @Test
    void listenerThatOnlyHasTheNameOfAPortIsNoPart() {
        call("CreateService", web("80", MEMBER));
        call(
                "CreateListener",
                "listener {name: 'web.8443' pool: 'web' vip: '10.20.0.50' port: 8443 member_port: 8443}");
        assertEquals(List.of(), update("80"));
        call("DeleteService", "name: 'web'");
        assertEquals(List.of("web.8443:8443"), listeners());
    }

    @Test
    void serviceWithoutARecordStaysAsItIsUntilItGetsAPort() {
        call(
                "CreatePool",
                "pool {name: 'web' forwarding: FORWARDING_SOURCE_NAT on_failure: ON_FAILURE_DRAIN monitor {type: MONITOR_TYPE_TCP}}");
        call("CreateMember", "member {pool: 'web' name: 'a' address: '10.20.0.2:80'}");
        call("CreateListener", "listener {name: 'web' pool: 'web' vip: '10.20.0.50' port: 80 member_port: 80}");
        call("CreateListener", "listener {name: 'web.443' pool: 'web' vip: '10.20.0.50' port: 443 member_port: 443}");
        assertEquals(List.of(), update("80,443"));
        assertEquals(List.of("web", "web"), update("443"));
        assertEquals("10.20.0.2:80", cluster.exported().getMembers(0).getAddress());
        assertEquals(443, pools().getFirst().getMonitor().getPort());
        update("25,443");
        assertEquals(List.of("web", "web.443"), pools().getFirst().getService().getListenersList());
        assertEquals(1, pools().size());
    }

    private String withInlineList(String name, String vip) {
        return """
                site {
                  pools {name: '%1$s' forwarding: FORWARDING_SOURCE_NAT monitor {type: MONITOR_TYPE_TCP}}
                  listeners {name: '%1$s' pool: '%1$s' vip: '%2$s' port: 80 allow_list: '%1$s-allow'}
                  prefix_lists {name: '%1$s-allow' prefixes: '198.51.100.0/24'}
                }
                service_defaults {services: '%1$s' prefix_lists: '%1$s-allow'}
                """.formatted(name, vip);
    }

    @Test
    void inlineListEndsWithItsServiceAndOverwritesNoOther() {
        call("Apply", withInlineList("web", "10.20.0.50"));
        update("80");
        assertEquals(0, cluster.exported().getPrefixListsCount());
        call("Apply", withInlineList("web", "10.20.0.50"));
        call("DeleteService", "name: 'web'");
        assertEquals(0, cluster.exported().getPrefixListsCount());

        call("CreatePrefixList", "prefix_list {name: 'web-allow' prefixes: '203.0.113.0/24'}");
        call("CreateService", "service {name: 'mail' vip: '10.20.0.51:25' listener {allow_list: 'web-allow'}}");
        assertFails(Code.ALREADY_EXISTS, "listener 'mail' uses", "Apply", withInlineList("web", "10.20.0.50"));
    }

    private Map<String, List<String>> prefixLists() {
        return cluster.exported().getPrefixListsList().stream()
                .collect(Collectors.toMap(list -> list.getName(), list -> List.copyOf(list.getPrefixesList())));
    }

    @Test
    void networksInPlaceOfAListDefineAnInlineList() {
        call("CreateService", web("80,443", MEMBER + " listener {deny_list: '203.0.113.0/24, 2001:db8::/32'}"));
        assertEquals(Map.of("web-deny", List.of("203.0.113.0/24", "2001:db8::/32")), prefixLists());
        assertEquals("web-deny", get().getService().getListener().getDenyList());

        masked(
                "listener {allow_list: '192.0.2.0/24' deny_list: '192.0.2.7/32'}",
                "listener.allow_list",
                "listener.deny_list");
        assertEquals(List.of("192.0.2.0/24"), prefixLists().get("web-allow"));
        assertEquals(1, prefixLists().getOrDefault("web-deny", List.of()).size());
        assertEquals(List.of("web-allow", "web-deny"), get().getPrefixListsList());

        assertFails(
                Code.INVALID_ARGUMENT,
                "prefix length 33 of 192.0.2.0",
                "UpdateService",
                web("80", MEMBER + " listener {allow_list: '192.0.2.0/33'}"));
        call("UpdateService", web("80", MEMBER + " listener {allow_list: '198.51.100.0/24'}"));
        assertEquals(Map.of("web-allow", List.of("198.51.100.0/24")), prefixLists());
        assertFails(
                Code.NOT_FOUND,
                "only a service takes networks",
                "CreateListener",
                "listener {name: 'other' pool: 'web' vip: '10.20.0.51' port: 80 deny_list: '203.0.113.0/24'}");
        call("DeleteService", "name: 'web'");
        assertEquals(Map.of(), prefixLists());
    }

    private List<String> remembering() {
        return cluster.exported().getListenersList().stream()
                .filter(listener -> listener.getAffinity() == Affinity.AFFINITY_REMEMBERED)
                .map(listener -> listener.getName())
                .sorted()
                .toList();
    }

    @Test
    void flowAffinityAppliesToTheUdpListeners() {
        String remembered = " listener {affinity: AFFINITY_REMEMBERED}";
        assertFails(Code.INVALID_ARGUMENT, "for UDP only", "CreateService", web("443", MEMBER + remembered));
        call("CreateService", web("443", MEMBER + remembered + " protocols: [PROTOCOL_TCP, PROTOCOL_UDP]"));
        assertEquals(List.of("web-udp"), remembering());
        assertEquals(
                Affinity.AFFINITY_REMEMBERED, get().getService().getListener().getAffinity());

        masked("vip: '10.20.0.50:443,8443'", "vip");
        assertEquals(List.of("web-udp", "web.8443-udp"), remembering());
        masked("", "listener.affinity");
        assertEquals(List.of(), remembering());
        masked(remembered, "listener.affinity");
        assertEquals(List.of("web-udp", "web.8443-udp"), remembering());
    }

    @Test
    void hugeServiceIsRejectedBeforeItIsExpanded() {
        String labels = IntStream.range(0, 16)
                .mapToObj(key -> "labels {key: '%063d' value: '%063d'}".formatted(key, key))
                .collect(Collectors.joining());
        String member = "members {address: '10.20.0.2'}";
        assertFails(Code.INVALID_ARGUMENT, "at most 4 MiB", "CreateService", web("80", labels + member.repeat(5_000)));
        assertFails(Code.INVALID_ARGUMENT, "at most 20000", "CreateService", web("80", member.repeat(20_001)));
    }

    @Test
    void dryRunWarnsAndCommitsNothing() {
        String check = " pool {monitor {headers {key: 'Authorization' value: 'Bearer ${TOKEN}'}}}";
        String warnings = ApiCalls.field(
                        call("CreateService", web("443", MEMBER + check) + " dry_run: true"), "warnings")
                .toString();
        assertTrue(warnings.contains("unexpanded") && warnings.contains("plain HTTP to port 443"), warnings);
        assertEquals(List.of(), listeners());
    }

    @Test
    void memberMayNameANodeAndASharedPoolStays() {
        call("CreateService", web("80,443", "members {address: 'n1'}"));
        assertTrue(cluster.exported().getMembers(0).getAddress().startsWith("10.20.0."));
        call("CreateListener", "listener {name: 'other' pool: 'web' vip: '10.20.0.51' port: 80}");
        call("DeleteService", "name: 'web'");
        assertEquals(List.of("other:80"), listeners());
    }

    @Test
    void errorsNameTheirCause() {
        assertFails(Code.NOT_FOUND, "CreateService", "UpdateService", web("80", ""));
        assertFails(Code.NOT_FOUND, "web", "DeleteService", "name: 'web'");
        assertFails(Code.INVALID_ARGUMENT, "service.vip", "CreateService", web("80,80", ""));
        assertFails(Code.INVALID_ARGUMENT, "not a node", "CreateService", web("80", "members {address: 'db'}"));
        assertFails(Code.INVALID_ARGUMENT, "service.pool.name", "CreateService", web("80", "pool {name: 'x'}"));
        assertFails(Code.INVALID_ARGUMENT, "unknown", "CreateService", web("80", "pool {on_failure: 99}"));
        call("CreateService", web("80", ""));
        assertFails(Code.ALREADY_EXISTS, "web", "CreateService", web("80", ""));
        call("CreateService", "service {name: 'web.443' vip: '10.20.0.51:443'}");
        assertFails(Code.ALREADY_EXISTS, "web.443", "UpdateService", web("80,443", ""));
    }

    @Test
    void grpcurlExamplesRespondAsDocumented() throws IOException, InterruptedException {
        Prerequisites.program("grpcurl");
        List<MatchResult> examples = Pattern.compile("(?s)```sh\n(grpcurl.*?)```\n```json\n(.*?)```")
                .matcher(Files.readString(Repository.path("docs/reference/api.md")))
                .results()
                .toList();
        assertEquals(3, examples.size());
        for (MatchResult example : examples) {
            var command = new ProcessBuilder("bash", "-c", example.group(1));
            command.environment().put("API", "127.0.0.3:" + cluster.node.server.apiPort());
            ClientDocExamplesTest.assertContains(
                    example.group(2), ClientDocExamplesTest.succeeded(command), example.group(1));
        }
    }
}
