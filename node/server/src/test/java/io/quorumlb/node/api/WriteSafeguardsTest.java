package io.quorumlb.node.api;

import static io.quorumlb.node.api.ApiCalls.call;
import static io.quorumlb.node.api.ApiCalls.field;
import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Writes that would affect another team's objects are rejected, and writes that take a service down return a warning.
 */
@Tag("slow")
class WriteSafeguardsTest {
    private static final String POOL =
            "site { pools { name: 'shop' slots: 256 min_eligible: %d labels { key: 'team' value: '%s' } monitor { type: MONITOR_TYPE_TCP interval_millis: 100 timeout_millis: 50 rise: 1 fall: 1 } } } label_selector: 'team=%2$s' ";

    private final StandaloneCluster site = StandaloneCluster.serving();

    WriteSafeguardsTest() throws IOException, InterruptedException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        site.close();
    }

    private Object warnings(String method, String request) {
        return field(call(site.node.channel, method, request), "warnings");
    }

    @Test
    void aSelectorProtectsObjectsOfOtherTeams() {
        call(site.node.channel, "Apply", POOL.formatted(1, "a"));
        var before = site.exported();
        for (String option : List.of("", "dry_run: true", "prune: true")) {
            refused(
                    Code.ALREADY_EXISTS,
                    "pools[shop] exists with the labels {team=a}, which the selector 'team=b' does not match",
                    () -> call(site.node.channel, "Apply", POOL.formatted(2, "b") + option));
        }
        assertEquals(before, site.exported());
        call(site.node.channel, "Apply", POOL.formatted(2, "a"));
        assertEquals(2, site.exported().getPools(0).getMinEligible());
    }

    @Test
    void removingAServingListenerWarns() {
        var warning = List.of(
                "this change takes the serving listener www on 10.99.0.10 out of service and withdraws the VIP, which ends its connections; 'lbctl undo' reverts it");
        assertEquals(warning, warnings("Apply", "prune: true dry_run: true"));
        assertEquals(warning, warnings("DeleteListener", "name: 'www'"));
    }

    @Test
    void removingAListenerWithoutMembersDoesNotWarn() {
        call(site.node.channel, "Apply", POOL.formatted(1, "a"));
        call(
                site.node.channel,
                "CreateListener",
                "listener { name: 'idle' vip: '10.99.0.11' protocol: PROTOCOL_TCP port: 80 pool: 'shop' }");
        assertEquals(List.of(), warnings("DeleteListener", "name: 'idle'"));
    }

    @Test
    void anOmittedWeightOrCeilingWarns() {
        assertEquals(List.of(), warnings("SetMemberWeight", "pool: 'web' member: 'be1' weight: 50"));
        assertTrue(warnings("SetMemberWeight", "pool: 'web' member: 'be1'")
                .toString()
                .contains("weight of web/be1 falls from 50 to 0"));
        assertTrue(warnings("SetMemberCeiling", "pool: 'web' member: 'be2'")
                .toString()
                .contains("ceiling of web/be2 falls from 100 to 0"));
    }
}
