package io.quorumlb.node.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The defaults that decide about a failed member's connections, by every route that creates or changes a pool. */
@Tag("slow")
class FailureDefaultsTest {
    private final StandaloneCluster cluster = new StandaloneCluster();

    FailureDefaultsTest() throws IOException {
        // Only the field initializer throws.
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void call(String method, String request) {
        var _ = ApiCalls.call(cluster.node.channel, method, request);
    }

    private void assertPool(String name, OnFailure onFailure, int hostTimeoutSeconds) {
        Pool pool = cluster.exported().getPoolsList().stream()
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseThrow();
        assertEquals(onFailure, pool.getOnFailure(), name);
        assertEquals(
                hostTimeoutSeconds,
                ModelCodec.fromWire(pool).effectiveHostTimeout().toSeconds(),
                name);
    }

    @ParameterizedTest
    @CsvSource({
        "'', ON_FAILURE_DRAIN, 30",
        "single_primary: true, ON_FAILURE_RESET, 2",
        "on_failure: ON_FAILURE_RESET host_timeout_millis: 2000, ON_FAILURE_RESET, 2",
        "single_primary: true host_timeout_millis: 30000, ON_FAILURE_RESET, 30"
    })
    void everyRouteCreatesTheSamePool(String fields, OnFailure onFailure, int seconds) {
        call(
                "CreateSegment",
                "segment {name: 'p2' prefix: '10.20.0.0/24' gateways {node: 'n1' address: '10.20.0.241'}}");
        call("CreatePool", "pool {name: 'created' %s}".formatted(fields));
        call("Apply", "site {pools {name: 'applied' %s}}".formatted(fields));
        call(
                "CreateService",
                "service {name: 'service' vip: '10.20.0.50:80' members {address: '10.20.0.2'} pool {%s}}"
                        .formatted(fields));

        assertPool("created", onFailure, seconds);
        assertPool("applied", onFailure, seconds);
        assertPool("service", onFailure, seconds);
    }

    @Test
    void storedResetOutlastsRequestsThatOmitIt() {
        call("CreatePool", "pool {name: 'db' on_failure: ON_FAILURE_RESET}");
        long revision = cluster.revision();

        call("Apply", "site {pools {name: 'db'}}");
        assertEquals(revision, cluster.revision());

        call("Apply", "site {pools {name: 'db' on_failure: ON_FAILURE_DRAIN}}");
        assertPool("db", OnFailure.ON_FAILURE_DRAIN, 30);
    }

    @Test
    void updateThatNamesTheFieldWithoutAValueSelectsReset() {
        call("CreatePool", "pool {name: 'db'}");
        call("UpdatePool", "pool {name: 'db'} update_mask {paths: 'on_failure'}");
        assertPool("db", OnFailure.ON_FAILURE_RESET, 30);
    }

    @Test
    void defaultHostTimeoutFollowsThePoolsKind() {
        call("CreatePool", "pool {name: 'db' forwarding: FORWARDING_SOURCE_NAT}");
        call("UpdatePool", "pool {name: 'db' single_primary: true} update_mask {paths: 'single_primary'}");
        assertPool("db", OnFailure.ON_FAILURE_DRAIN, 2);
    }

    @Test
    void onlyTheHostTimeoutThatOlderNodesWouldDropWaitsForTheirUpgrade() {
        assertEquals(Feature.EXPLICIT_HOST_TIMEOUT.level(), levelOf(2000));
        assertEquals(FeatureLevel.PREVIOUS_RELEASE, levelOf(3000));
    }

    private static int levelOf(int hostTimeoutMillis) {
        return FeatureLevels.required(Site.newBuilder()
                .addPools(Pool.newBuilder().setHostTimeoutMillis(hostTimeoutMillis))
                .build());
    }
}
