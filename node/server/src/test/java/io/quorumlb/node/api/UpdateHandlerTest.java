package io.quorumlb.node.api;

import static io.quorumlb.node.api.ApiCalls.call;
import static io.quorumlb.node.api.CallAssertions.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.wire.EntryCodec;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.proto.v1.LogEntry;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.UpdateMemberResponse;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Masked updates of pools and members through the API. */
@Tag("slow")
class UpdateHandlerTest {
    private StandaloneCluster cluster = StandaloneCluster.serving();

    UpdateHandlerTest() throws IOException, InterruptedException {
        // Only the field initializers throw.
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static String mask(String paths) {
        return paths.isEmpty() ? "" : " update_mask { paths: ['%s'] } ".formatted(paths.replace(",", "', '"));
    }

    private UpdatePoolResponse updatePool(String values, String paths, String options) {
        return (UpdatePoolResponse) call(
                cluster.node.channel,
                "UpdatePool",
                "pool { name: 'web' %s }".formatted(values) + mask(paths) + options);
    }

    private UpdateMemberResponse updateMember(String values, String paths, String options) {
        return (UpdateMemberResponse) call(
                cluster.node.channel,
                "UpdateMember",
                "member { pool: 'web' name: 'be1' %s }".formatted(values) + mask(paths) + options);
    }

    private Pool pool() {
        return cluster.exported().getPools(0);
    }

    private Member member() {
        return cluster.exported().getMembers(0);
    }

    private List<LogEntry> writes() {
        return cluster.node.log.proposed().stream()
                .filter(Command.Requested.class::isInstance)
                .map(EntryCodec::toWire)
                .toList();
    }

    private static List<String> details(List<ObjectChange> changes) {
        return changes.stream()
                .flatMap(change -> change.getDetailsList().stream())
                .toList();
    }

    @Test
    void setsOnlyTheMaskedFieldsAsOneRevisionThatCanBeUndone() {
        Pool before = pool();
        long revision = cluster.revision();
        var response = updatePool(
                "slots: 512 min_eligible: 2 monitor { rise: 4 fall: 9 } guards { panic_percent: 30 flap_limit: 1 }",
                "min_eligible,monitor.rise,guards.panic_percent",
                "");
        assertEquals(revision + 1, response.getRevision());
        assertEquals(
                List.of(
                        "monitor.rise 1 -> 4",
                        "guards.panic_percent 0 -> 30",
                        "min_eligible (none) -> 2",
                        "monitor_untried (none) -> true"),
                details(response.getChangesList()));
        assertEquals(
                List.of("monitor", "guards", "min_eligible"),
                writes().getLast().getUpdatePool().getUpdateMask().getPathsList());
        var _ = call(cluster.node.channel, "Undo", "revision: " + response.getRevision());
        assertEquals(before, pool());
    }

    @Test
    void timeoutsNeedLevelTwoAndAreUnsetAtTheirDefaults() {
        String values =
                "tcp_idle_timeout_millis: 86400000 udp_idle_timeout_millis: 60000 affinity_timeout_millis: 1000";
        String paths = "tcp_idle_timeout_millis,udp_idle_timeout_millis,affinity_timeout_millis";
        Pool before = pool();
        var response = updatePool(values, paths, "");
        assertEquals(2, FeatureLevels.required(writes().getLast()));
        assertEquals(
                List.of("tcp_idle_timeout_millis 3600000 -> 86400000", "affinity_timeout_millis (none) -> 1000"),
                details(response.getChangesList()));
        assertEquals(
                before.toBuilder()
                        .setTcpIdleTimeoutMillis(86_400_000)
                        .setAffinityTimeoutMillis(1000)
                        .build(),
                pool());
        var _ = call(cluster.node.channel, "Undo", "revision: " + response.getRevision());
        assertEquals(before, pool());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tcp_idle_timeout | 9000 | 9s is invalid: use whole seconds in 10s..24h, or 0 for the default",
                "udp_idle_timeout | 86401000 | 86401s is invalid: use whole seconds in 10s..24h",
                "udp_idle_timeout | 4294967295 | 4294967295ms is invalid",
                "affinity_timeout | 1500 | 1500ms is invalid: use whole seconds in 1s..18h, or 0 to turn it off",
                "affinity_timeout | 64801000 | 64801s is invalid"
            })
    void invalidTimeoutIsRejectedWithItsLimits(String field, long millis, String message) {
        refused(
                Code.INVALID_ARGUMENT,
                field + " " + message,
                () -> updatePool("%s_millis: %d".formatted(field, millis), field + "_millis", ""));
    }

    @Test
    void anUnsetMaskedFieldIsReset() {
        var _ = updatePool(
                "guards { panic_percent: 30 moved_max_percent: 90 } monitor { path: '/x' }", "guards,monitor.path", "");
        var _ = updatePool("", "guards.panic_percent,monitor.path", "");
        assertEquals(0, pool().getGuards().getPanicPercent());
        assertEquals(90, pool().getGuards().getMovedMaxPercent());
        assertEquals("/", pool().getMonitor().getPath());

        var _ = updateMember("weight: 80 ceiling: 10", "ceiling,weight", "");
        assertEquals(
                List.of("ceiling 10 -> (none)"),
                details(updateMember("", "ceiling", "").getChangesList()));
    }

    @Test
    void aLabelPathSetsOrRemovesOneKey() {
        var _ = updateMember("labels { key: 'a' value: '1' } labels { key: 'example.com/b' value: '2' }", "labels", "");
        var _ = updateMember(
                "labels { key: 'c' value: '3' } labels { key: 'd' value: '4' }", "labels.c,labels.example.com/b", "");
        assertEquals(Map.of("a", "1", "c", "3"), member().getLabelsMap());
    }

    @Test
    void aMaskedSecretKeepsItsValue() {
        String headers = "monitor { headers { key: 'Authorization' value: '%s' } }";
        var _ = updatePool(headers.formatted("secret"), "monitor.headers", "");
        assertEquals(
                List.of(),
                updatePool(headers.formatted(SecretHeaders.MASK), "monitor.headers", "")
                        .getChangesList());
        assertEquals(Map.of("Authorization", "secret"), pool().getMonitor().getHeadersMap());
    }

    @Test
    void aDryRunReportsTheEffectAndChangesNothing() {
        long revision = cluster.revision();
        int writes = writes().size();
        var response = updateMember("weight: 0", "weight", "dry_run: true");
        assertEquals(revision, response.getRevision());
        assertEquals(List.of("weight 100 -> 0"), details(response.getChangesList()));
        assertEquals("web", response.getPools(0).getPool());
        assertTrue(response.getPools(0).getUnguarded().getMoved() > 0);
        assertTrue(response.getWarnings(0).contains("web/be1 falls from 100 to 0"), response.getWarnings(0));
        assertEquals(writes, writes().size());
    }

    @Test
    void warnsWhenTheLastMemberLeavesAServingListener() {
        var _ = call(cluster.node.channel, "DrainMember", "pool: 'web' member: 'be2'");
        var response = updateMember("admin: ADMIN_STATE_DRAINED", "admin", "");
        assertTrue(response.getWarnings(0).contains("without eligible members"), response::toString);
    }

    /** Commits another write just before the next client write. */
    private void interleave(Command other) {
        var done = new AtomicBoolean();
        cluster.node.log.answer(command -> {
            if (command instanceof Command.Requested && !done.getAndSet(true)) {
                var _ = cluster.node.commit(other);
            }
            return cluster.node.commit(command);
        });
    }

    @Test
    void aConcurrentWriteToTheSameObjectIsNotOverwritten() {
        var monitor = cluster.node
                .watch
                .current()
                .cluster()
                .model()
                .pool("web")
                .orElseThrow()
                .monitor();
        interleave(Command.setPoolMonitor(
                "web",
                new io.quorumlb.consensus.monitor.HealthMonitor(
                        monitor.check(),
                        monitor.port(),
                        monitor.interval(),
                        monitor.timeout(),
                        monitor.rise(),
                        7,
                        monitor.fastInterval())));
        var _ = updatePool("monitor { rise: 4 }", "monitor.rise", "");
        assertEquals(
                List.of(4, 7),
                List.of(pool().getMonitor().getRise(), pool().getMonitor().getFall()));
    }

    @Test
    void aConcurrentWriteToAnotherObjectCostsNoRetry() {
        int writes = writes().size();
        interleave(Command.setMemberWeight("web", "be2", 90));
        var _ = updateMember("weight: 80", "weight", "");
        assertEquals(writes + 1, writes().size());
        assertFalse(writes().getLast().getOrigin().hasExpectedRevision());
    }

    @Test
    void rejectsInvalidRequests() {
        long revision = cluster.revision();
        refused(Code.INVALID_ARGUMENT, "update_mask is empty", () -> updatePool("min_eligible: 2", "", ""));
        refused(Code.INVALID_ARGUMENT, "'slots' cannot be updated", () -> updatePool("slots: 512", "slots", ""));
        refused(Code.INVALID_ARGUMENT, "'monitor.rice' is not a field", () -> updatePool("", "monitor.rice", ""));
        refused(Code.INVALID_ARGUMENT, "is not a field", () -> updatePool("", "monitor.headers.Host", ""));
        refused(Code.INVALID_ARGUMENT, "'labels.' is not a field", () -> updatePool("", "labels.", ""));
        refused(
                Code.INVALID_ARGUMENT,
                "rise 101 is outside",
                () -> updatePool("monitor { rise: 101 }", "monitor.rise", ""));
        refused(Code.INVALID_ARGUMENT, "without follow", () -> updatePool("port: 443", "port", ""));
        refused(Code.INVALID_ARGUMENT, "member.weight is in update_mask", () -> updateMember("", "weight", ""));
        refused(
                Code.INVALID_ARGUMENT,
                "ADMIN_STATE_RETIRED",
                () -> updateMember("admin: ADMIN_STATE_RETIRED", "admin", ""));
        refused(Code.INVALID_ARGUMENT, "ceiling 6", () -> updateMember("weight: 5 ceiling: 6", "weight,ceiling", ""));
        refused(
                Code.ABORTED,
                "was expected",
                () -> updateMember("weight: 5", "weight", "options { expected_object_revision: 0 }"));
        refused(
                Code.NOT_FOUND,
                "did you mean",
                () -> call(
                        cluster.node.channel, "UpdateMember", "member { pool: 'web' name: 'be11' }" + mask("labels")));
        assertEquals(revision, cluster.revision());
    }
}
