package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.Pool;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pool's connect attempts, by every route that creates or changes a pool. */
@Tag("slow")
class ConnectAttemptsRpcsTest {
    private final StandaloneCluster cluster = new StandaloneCluster();

    ConnectAttemptsRpcsTest() throws IOException {
        // Only the field initializer throws.
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void call(String method, String request) {
        var _ = ApiCalls.call(cluster.node.channel, method, request);
    }

    private List<Integer> exported() {
        return cluster.exported().getPoolsList().stream()
                .map(Pool::getConnectAttempts)
                .toList();
    }

    @Test
    void explicitDefaultIsNoChange() {
        call("CreatePool", "pool {name: 'web'}");
        long revision = cluster.revision();

        call("Apply", "site {pools {name: 'web' connect_attempts: 3}}");

        assertEquals(revision, cluster.revision());
        assertEquals(List.of(0), exported());
    }

    @Test
    void updateChangesTheFieldOnlyIfItsMaskNamesIt() {
        call("CreatePool", "pool {name: 'web' connect_attempts: 8}");
        call("UpdatePool", "pool {name: 'web' min_eligible: 2} update_mask {paths: 'min_eligible'}");
        assertEquals(List.of(8), exported());

        call("UpdatePool", "pool {name: 'web' connect_attempts: 1} update_mask {paths: 'connect_attempts'}");
        assertEquals(List.of(1), exported());

        call("UpdatePool", "pool {name: 'web'} update_mask {paths: 'connect_attempts'}");
        assertEquals(List.of(0), exported());
    }

    @ParameterizedTest
    @ValueSource(strings = {"9", "4294967295"})
    void everyRouteRejectsTooManyAttempts(String attempts) {
        call(
                "CreateSegment",
                "segment {name: 'p2' prefix: '10.20.0.0/24' gateways {node: 'n1' address: '10.20.0.241'}}");
        call("CreatePool", "pool {name: 'web'}");

        assertRejected(attempts, "CreatePool", "pool {name: 'new' FIELD}");
        assertRejected(attempts, "UpdatePool", "pool {name: 'web' FIELD} update_mask {paths: 'connect_attempts'}");
        assertRejected(attempts, "Apply", "site {pools {name: 'web' FIELD}}");
        assertRejected(
                attempts,
                "CreateService",
                "service {name: 'new' vip: '10.20.0.50:80' members {address: '10.20.0.2'} pool {FIELD}}");
    }

    private void assertRejected(String attempts, String method, String request) {
        Status status = assertThrows(
                        StatusRuntimeException.class,
                        () -> call(method, request.replace("FIELD", "connect_attempts: " + attempts)))
                .getStatus();
        assertEquals(Status.Code.INVALID_ARGUMENT, status.getCode(), status::toString);
        assertTrue(
                String.valueOf(status.getDescription())
                        .contains("connect_attempts " + attempts + " is outside 1..8: give"),
                status::toString);
    }
}
