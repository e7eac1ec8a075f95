package io.quorumlb.node.access;

import static io.quorumlb.node.api.ApiCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.GetTrafficHistoryResponse;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListServicesResponse;
import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;
import io.quorumlb.proto.v1.TrafficEntry;
import io.quorumlb.proto.v1.TrafficStats;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests traffic through the API. Listener N and member N each receive 100 N bits per second. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TrafficApiTest {
    private static final String OBJECTS = """
            site {
              segments {name: 'lan' prefix: '10.20.0.0/24' gateways {node: 'n1' address: '10.20.0.251'}}
              pools {name: 'a' forwarding: FORWARDING_SOURCE_NAT}
              pools {name: 'b' forwarding: FORWARDING_NAT}
              pools {name: 'c' forwarding: FORWARDING_DIRECT}
              members {pool: 'a' name: 'm' segment: 'lan' address: '10.20.0.2:80'}
              members {pool: 'b' name: 'm' segment: 'lan' address: '10.20.0.3:80'}
              members {pool: 'c' name: 'm' segment: 'lan' address: '10.20.0.4:80'}
              listeners {name: 'a' vip: '198.51.100.1' protocol: PROTOCOL_TCP port: 80 pool: 'a' labels {key: 'team' value: 'a'}}
              listeners {name: 'b' vip: '198.51.100.2' protocol: PROTOCOL_TCP port: 80 pool: 'b' labels {key: 'team' value: 'b'}}
              listeners {name: 'c' vip: '198.51.100.3' protocol: PROTOCOL_TCP port: 80 pool: 'c'}
            }
            """;

    private NodeWithRoles site;
    private Channel viewer;
    private Channel tenant;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, GeneralSecurityException {
        site = new NodeWithRoles(directory);
        viewer = site.node.api(site.anonymous(), NodeWithRoles.TOKEN).getChannel();
        tenant = site.node.api(site.anonymous(), NodeWithRoles.TENANT_TOKEN).getChannel();
        site.node.reportTraffic(TrafficApiTest::report);
        var _ = call(site.as("admin").getChannel(), "Apply", OBJECTS);
        // Waits until the node has applied the write.
        var _ = call(viewer, "ListPools", "");
    }

    @AfterAll
    void stop() {
        site.close();
    }

    private static NodeTrafficReport report(NodeTrafficQuery query) {
        var report = NodeTrafficReport.newBuilder().setCountsOpenConnections(true);
        int summed = 0;
        for (int id = 1; id <= 3; id++) {
            var stats = TrafficStats.newBuilder()
                    .setOpenConnections(id == 1 ? 1 : 0)
                    .setReceivedBitsPerSecond(100 * id);
            report.addListeners(TrafficEntry.newBuilder().setListenerId(id).setTraffic(stats));
            report.addMembers(
                    TrafficEntry.newBuilder().setListenerId(id).setMemberId(id).setTraffic(stats));
            summed += query.getListenerIdsCount() == 0
                            || query.getListenerIdsList().contains(id)
                    ? 100 * id
                    : 0;
        }
        return report.addHistory(TrafficStats.newBuilder().setReceivedBitsPerSecond(summed))
                .build();
    }

    private static GetTrafficResponse traffic(Channel caller, String request) {
        return (GetTrafficResponse) call(caller, "GetTraffic", request);
    }

    private static double newestBits(Channel caller, String request) {
        var history = (GetTrafficHistoryResponse) call(caller, "GetTrafficHistory", request);
        return history.getPointsList().getLast().getTraffic().getReceivedBitsPerSecond();
    }

    @Test
    void eachModeHasOnlyTheFiguresThatItMeasures() {
        assertEquals(
                List.of("open new received returned", "received returned", "received"),
                traffic(viewer, "").getServicesList().stream()
                        .map(service -> String.join(
                                " ",
                                service.getTraffic().getAllFields().keySet().stream()
                                        .map(field -> field.getName().split("_", -1)[0])
                                        .distinct()
                                        .toList()))
                        .toList());
    }

    @Test
    void selectionAppliesToAllSumsAndMembersComeBusiestFirst() {
        GetTrafficResponse selected = traffic(viewer, "label_selector: 'team' include_members: true node: 'n1'");
        assertEquals(300, selected.getTotal().getReceivedBitsPerSecond());
        assertEquals(selected.getTotal(), selected.getNodes(0).getTraffic());
        assertEquals(
                List.of("b", "a"),
                selected.getMembersList().stream()
                        .map(member -> member.getPool())
                        .toList());

        GetTrafficResponse named = traffic(viewer, "services: ['c', 'c']");
        assertEquals(300, named.getTotal().getReceivedBitsPerSecond());
        assertEquals(0, named.getMembersCount());
        assertEquals(600, newestBits(viewer, ""));
        assertEquals(200, newestBits(viewer, "service: 'b'"));
    }

    @Test
    void tenantSeesOnlyItsOwnTrafficEverywhere() {
        GetTrafficResponse own = traffic(tenant, "include_members: true");
        assertEquals(100, own.getTotal().getReceivedBitsPerSecond());
        assertEquals(List.of(1, 1), List.of(own.getServicesCount(), own.getMembersCount()));
        assertEquals(100, newestBits(tenant, ""));
        assertEquals(0, traffic(tenant, "label_selector: 'team=b'").getServicesCount());

        var services = (ListServicesResponse) call(tenant, "ListServices", "");
        assertEquals(
                List.of(true, false, false),
                services.getServicesList().stream()
                        .map(service -> service.hasTraffic())
                        .toList());
        var members = (ListMembersResponse) call(tenant, "ListMembers", "include_traffic: true");
        assertEquals(
                List.of(true, false, false),
                members.getMembersList().stream()
                        .map(member -> member.hasTraffic())
                        .toList());
        var status = (GetClusterStatusResponse) call(tenant, "GetClusterStatus", "include_traffic: true");
        assertEquals(own.getTotal(), status.getNodes(0).getTraffic());
    }

    @Test
    void listsQueryTheNodesOnlyOnRequest() {
        assertFalse(((ListMembersResponse) call(viewer, "ListMembers", "")).hasTrafficSource());
        assertFalse(((GetClusterStatusResponse) call(viewer, "GetClusterStatus", "")).hasTrafficSource());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GetTraffic        | services: 'x'         | NOT_FOUND         | 'x' does not exist
            GetTraffic        | services: 'b'         | PERMISSION_DENIED | service 'b' does not match the tenant's selector team=a
            GetTraffic        | node: 'n9'            | NOT_FOUND         | node 'n9' does not exist: there are n1
            GetTraffic        | label_selector: '=,=' | INVALID_ARGUMENT  | label_selector
            GetTrafficHistory | service: 'b'          | PERMISSION_DENIED | service 'b'
            GetTrafficHistory | node: 'n9'            | NOT_FOUND         | node 'n9'
            """)
    void errorNamesTheValue(String method, String request, Code code, String message) {
        var error = assertThrows(StatusRuntimeException.class, () -> call(tenant, method, request));
        assertEquals(code, error.getStatus().getCode());
        assertTrue(String.valueOf(error.getMessage()).contains(message), error::getMessage);
    }
}
