package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ClientConnection;
import io.quorumlb.proto.v1.ConnectionFilter;
import io.quorumlb.proto.v1.ConnectionState;
import io.quorumlb.proto.v1.ListClientConnectionsRequest;
import io.quorumlb.proto.v1.ListClientConnectionsResponse;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ResetClientConnectionsRequest;
import io.quorumlb.proto.v1.ResetClientConnectionsResponse;
import io.quorumlb.proto.v1.SilentNode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionCommandsTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void listShowsThePageItsContinuationAndTheSilentNodes() {
        node.answers(
                "ListClientConnections",
                ListClientConnectionsResponse.newBuilder()
                        .addConnections(ClientConnection.newBuilder()
                                .setProtocol(Protocol.PROTOCOL_TCP)
                                .setClient("fd00:40::9")
                                .setClientPort(51_000)
                                .setVip("fd00:99::10")
                                .setVipPort(80)
                                .setPool("web")
                                .setMember("be1")
                                .setSource("fd00:20::14")
                                .setSourcePort(44_914)
                                .setState(ConnectionState.CONNECTION_STATE_CLIENT_CLOSED)
                                .setNode("n1"))
                        .setOpenConnections(7)
                        .setNextPageToken("next")
                        .addSilent(SilentNode.newBuilder().setNode("n3").setReason("request timed out"))
                        .build());

        CommandResult.at(
                        node,
                        "connection list --member web/be1 --client fd00:40::/64 --source [fd00:20::14]:44914 --limit 1")
                .endsWith(ExitCode.UNKNOWN)
                .writes("""
                        PROTO  CLIENT              VIP               MEMBER   SOURCE               STATE          NODE
                        tcp    [fd00:40::9]:51000  [fd00:99::10]:80  web/be1  [fd00:20::14]:44914  client-closed  n1
                        1 of 7 open connections; add a filter, raise --limit, or continue with
                          --page-token next
                        the newest connections of node n3 are missing: request timed out
                        """);

        assertEquals(
                ListClientConnectionsRequest.newBuilder()
                        .setFilter(ConnectionFilter.newBuilder()
                                .setPool("web")
                                .setMember("be1")
                                .setClient("fd00:40::/64")
                                .setSource("fd00:20::14")
                                .setSourcePort(44_914))
                        .setPageSize(1)
                        .build(),
                node.onlyRequest());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --node n1                 | 2 | true  | FAILURE | would reset 2 connections
            --node n1                 | 0 | true  | SUCCESS | no open connection matches
            --node n1 --dry-run       | 2 | true  | SUCCESS | would reset 2 connections
            --node n1 --dry-run --yes | 2 | true  | SUCCESS | would reset 2 connections
            --node n1 --yes           | 1 | false | SUCCESS | resetting 1 connection
            """)
    void resetOnlyCountsUnlessItIsConfirmed(String arguments, int count, boolean dryRun, ExitCode code, String line) {
        node.answers(
                "ResetClientConnections",
                ResetClientConnectionsResponse.newBuilder()
                        .setConnections(count)
                        .build());

        CommandResult.at(node, "connection reset " + arguments).endsWith(code).writes(line + "\n");

        assertEquals(dryRun, ((ResetClientConnectionsRequest) node.onlyRequest()).getDryRun());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            reset --yes                         | a filter is required
            reset --service= --node n1 --yes    | --service is empty
            reset --client= --node n1 --yes     | --client
            reset --pool db --member web/be1    | cannot be combined
            list --client 10.40.0.9/24          | has host bits set
            list --source 192.0.2.14:70000      | the port must be 1..65535
            list --member be1                   | is not POOL/MEMBER
            list --limit 10001                  | 1..10000
            """)
    void invalidArgumentsFailBeforeAnyRequest(String arguments, String message) {
        CommandResult.at(node, "connection " + arguments)
                .endsWith(ExitCode.USAGE)
                .prints(message);

        assertEquals(List.of(), node.requests());
    }

    @Test
    void ipv4MappedAddressesFromALogAreAccepted() {
        node.answers("ListClientConnections", ListClientConnectionsResponse.getDefaultInstance());

        CommandResult.at(node, "connection list --source [::ffff:192.0.2.14]:44914 --client ::FFFF:10.40.0.9")
                .endsWith(ExitCode.SUCCESS);

        assertEquals(
                ConnectionFilter.newBuilder()
                        .setSource("192.0.2.14")
                        .setSourcePort(44_914)
                        .setClient("10.40.0.9")
                        .build(),
                ((ListClientConnectionsRequest) node.onlyRequest()).getFilter());
    }
}
