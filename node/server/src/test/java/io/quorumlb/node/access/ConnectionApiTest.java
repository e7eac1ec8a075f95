package io.quorumlb.node.access;

import static io.quorumlb.node.access.NodeWithRoles.failed;
import static io.quorumlb.node.api.ApiCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.ConnectionReset;
import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.query.ListedConnection;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.ClientConnection;
import io.quorumlb.proto.v1.ListAuditRecordsRequest;
import io.quorumlb.proto.v1.ListClientConnectionsResponse;
import io.quorumlb.proto.v1.ResetClientConnectionsResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists and resets connections through the API, as an operator and as a tenant. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConnectionApiTest {
    private static final String OBJECTS = """
            site {
              segments {name: 'lan' prefix: '10.20.0.0/24' gateways {node: 'n1' address: '10.20.0.251'}}
              pools {name: 'ours' forwarding: FORWARDING_SOURCE_NAT OWN}
              pools {name: 'theirs' forwarding: FORWARDING_SOURCE_NAT}
              pools {name: 'unused' forwarding: FORWARDING_SOURCE_NAT}
              pools {name: 'plain' forwarding: FORWARDING_NAT}
              members {pool: 'ours' name: 'm' segment: 'lan' address: '10.20.0.2:80' OWN}
              members {pool: 'theirs' name: 'm' segment: 'lan' address: '10.20.0.3:80'}
              listeners {name: 'ours' vip: '198.51.100.1' protocol: PROTOCOL_TCP port: 80 pool: 'ours' OWN}
              listeners {name: 'ours.443' vip: '198.51.100.1' protocol: PROTOCOL_TCP port: 443 pool: 'ours' OWN}
                listeners {name: 'theirs' vip: '198.51.100.2' protocol: PROTOCOL_TCP port: 80 pool: 'theirs'}
              listeners {name: 'empty' vip: '198.51.100.3' protocol: PROTOCOL_TCP port: 80 pool: 'unused'}
              listeners {name: 'plain' vip: '198.51.100.4' protocol: PROTOCOL_TCP port: 80 pool: 'plain'}
            }
            """.replace("OWN", "labels {key: 'team' value: 'a'}");

    private NodeWithRoles site;
    private Channel operator;
    private Channel tenant;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, GeneralSecurityException {
        site = new NodeWithRoles(directory);
        operator = site.as("operator").getChannel();
        tenant = site.node.api(site.anonymous(), NodeWithRoles.TENANT_TOKEN).getChannel();
        call(site.as("admin").getChannel(), "Apply", OBJECTS);
        // A read waits until the node has published the write.
        call(operator, "ListPools", "");
        site.node.connections.listed.addAll(List.of(
                connection("theirs", "10.40.1.9", 3),
                connection("ours.443", "10.40.0.9", 2),
                connection("ours", "10.40.0.9", 1)));
    }

    @AfterAll
    void stop() {
        site.close();
    }

    private ListedConnection connection(String service, String client, int port) {
        Model model = site.node.configured();
        var listener = model.listener(service).orElseThrow();
        var member = model.member(listener.poolId(), "m").orElseThrow();
        return new ListedConnection(
                new ListedConnection.Key(
                        new Tuple(IpAddress.parse(client), listener.vip(), Tuple.TCP, port, 80),
                        new Tuple(member.key().address(), IpAddress.parse("10.20.0.251"), Tuple.TCP, 80, 2000 + port)),
                listener.id(),
                member.id(),
                ListedConnection.State.ESTABLISHED,
                true);
    }

    private static ListClientConnectionsResponse list(Channel caller, String request) {
        return (ListClientConnectionsResponse) call(caller, "ListClientConnections", request);
    }

    private static long reset(Channel caller, String request) {
        return ((ResetClientConnectionsResponse) call(caller, "ResetClientConnections", request)).getConnections();
    }

    private static String ports(ListClientConnectionsResponse response) {
        return response.getConnectionsList().stream()
                .map(ClientConnection::getClientPort)
                .toList()
                .toString();
    }

    private List<ConnectionReset> resets() {
        return site.node.cluster().resets();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ""                                          | [1, 2, 3] | [1, 2]
            client: '10.40.1.0/24'                      | [3]       | []
            client: '10.40.0.9' client_port: 2          | [2]       | [2]
            source: '10.20.0.251' source_port: 2003     | [3]       | []
            node: 'N1'                                  | [1, 2, 3] | [1, 2]
            service: 'ours'                             | [1, 2]    | [1, 2]
            service: 'ours.443'                         | [2]       | [2]
            service: 'listener/ours'                    | [1]       | [1]
            pool: 'ours' member: 'm' client: '::/0'     | []        | []
            """)
    void filterSelectsConnectionsAndATenantSeesOnlyItsOwn(String filter, String all, String own) {
        assertEquals(all, ports(list(operator, "filter {%s}".formatted(filter))));
        assertEquals(own, ports(list(tenant, "filter {%s}".formatted(filter))));
    }

    @Test
    void pagesContinueAndNameTheObjects() {
        ListClientConnectionsResponse first = list(operator, "page_size: 2");
        ListClientConnectionsResponse last =
                list(operator, "page_size: 2 page_token: '%s'".formatted(first.getNextPageToken()));

        assertEquals(List.of("[1, 2]", "[3]", ""), List.of(ports(first), ports(last), last.getNextPageToken()));
        assertEquals(3, last.getOpenConnections());
        ClientConnection shown = last.getConnections(0);
        assertEquals(
                List.of("theirs", "theirs", "m", "n1"),
                List.of(shown.getService(), shown.getPool(), shown.getMember(), shown.getNode()));
        assertTrue(first.getWarnings(0).endsWith("service plain (nat)"), first.getWarnings(0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            filter {service: 'plain'}                     | FAILED_PRECONDITION | only source NAT tracks connections
            filter {pool: 'plain'}                        | FAILED_PRECONDITION | service plain (nat)
            filter {service: 'our'}                       | NOT_FOUND           | our
            filter {pool: 'ours' member: 'x'}             | NOT_FOUND           | ours
            filter {node: 'n7'}                           | NOT_FOUND           | there are n1
            filter {source: '10.20.0.9'}                  | NOT_FOUND           | not a source address
            filter {member: 'm'}                          | INVALID_ARGUMENT    | requires filter.pool
            filter {source_port: 9}                       | INVALID_ARGUMENT    | requires filter.source
            filter {client: '10.40.0.9/24'}               | INVALID_ARGUMENT    | host bits
            filter {client: '::1' client_port: 65536}     | INVALID_ARGUMENT    | 1..65535
            page_size: 10001                              | INVALID_ARGUMENT    | 0..10000
            page_token: 'AAAA'                            | INVALID_ARGUMENT    | page_token is invalid
            """)
    void mistakeIsNamed(String request, Code code, String expected) {
        String message =
                String.valueOf(failed(code, () -> list(operator, request)).getMessage());

        assertTrue(message.contains(expected), message);
    }

    @Test
    void viewerAndForeignTenantAreDenied() throws IOException {
        Channel viewer = site.as("viewer").getChannel();

        failed(Code.PERMISSION_DENIED, () -> list(viewer, ""));
        failed(Code.PERMISSION_DENIED, () -> reset(viewer, "filter {service: 'ours'} dry_run: true"));
        failed(Code.PERMISSION_DENIED, () -> list(tenant, "filter {service: 'theirs'}"));
        failed(Code.PERMISSION_DENIED, () -> reset(tenant, "filter {pool: 'theirs'}"));
    }

    @Test
    void onlyARequestThatCanMatchCommitsAReset() {
        List<ConnectionReset> before = resets();

        failed(Code.INVALID_ARGUMENT, () -> reset(operator, ""));
        assertEquals(2, reset(operator, "filter {service: 'ours'} dry_run: true"));
        // A pool without members must not become a filter without members.
        assertEquals(0, reset(operator, "filter {pool: 'unused'}"));
        var _ = list(operator, "");

        assertEquals(before, resets());
    }

    @Test
    void resetOfATenantIsConfinedAuditedAndCommittedOnce() throws IOException {
        int before = resets().size();
        String request = "filter {client: '10.40.0.0/16'} options {request_id: 'once'}";

        assertEquals(2, reset(tenant, request));
        assertEquals(2, reset(tenant, request));

        List<AuditRecord> records =
                new ArrayList<>(site.audit(ListAuditRecordsRequest.newBuilder().setCaller("tina"))
                        .getRecordsList());
        records.removeIf(record -> !record.getRequestId().equals("once"));
        assertEquals(
                List.of("2 connections of client 10.40.0.0/16"),
                records.stream().map(AuditRecord::getObject).toList());
        assertEquals(before + 1, resets().size());
        assertEquals(
                Set.of(
                        site.node.configured().listener("ours").orElseThrow().id(),
                        site.node
                                .configured()
                                .listener("ours.443")
                                .orElseThrow()
                                .id()),
                resets().getLast().filter().listeners());
    }
}
