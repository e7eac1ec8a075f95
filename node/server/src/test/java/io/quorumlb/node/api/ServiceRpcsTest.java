package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.UpdateServiceResponse;
import io.quorumlb.testing.Prerequisites;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** CreateService, UpdateService and DeleteService. */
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
        assertEquals(List.of("web.80"), update("80,443,8443"));
        assertEquals(List.of(), update("8443,443,80"));
        assertEquals(List.of("web.8443"), update("80,443"));
        assertTrue(update("80").contains("web"));
        assertEquals(List.of("web.80:80"), listeners());
        assertEquals("10.20.0.2:80", cluster.exported().getMembers(0).getAddress());
        call("DeleteService", "name: 'web'");
        assertEquals(0, cluster.exported().getPoolsCount());
        call("Undo", "revision: " + cluster.revision());
        assertEquals(List.of("web.80:80"), listeners());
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
