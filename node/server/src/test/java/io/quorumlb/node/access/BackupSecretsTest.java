package io.quorumlb.node.access;

import static io.quorumlb.node.api.ApiCalls.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.consensus.wire.SnapshotSecrets;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.BackupSecrets;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.service.MonitorSecrets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Takes backups through the API, as current and released clients do, and checks the state that a restore loads. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BackupSecretsTest {
    private static final String KEY = "s3cret00".repeat(4);
    private static final String OBJECTS = """
            site {
              pools {name: 'plain' monitor {type: MONITOR_TYPE_TCP}}
              pools {name: 'redis' monitor {type: MONITOR_TYPE_TCP steps: 'send AUTH s3cret-%1$s' steps: 'expect master'}}
              pools {name: 'snmp' monitor {type: MONITOR_TYPE_UDP payload: 'get s3cret-%1$s' expect: 's3cret'}}
              pools {name: 'token' monitor {type: MONITOR_TYPE_HTTP path: '/health?token=s3cret-%1$s'}}
              pools {name: 'web' monitor {type: MONITOR_TYPE_HTTP path: '/' headers {key: 'Host' value: 'shop.test'}
                     headers {key: 'Authorization' value: 's3cret-%1$s'} headers {key: 'X-Forwarded-Token' value: 's3cret'}}}
            }
            """;

    /** The headers that the lbctl of release 0.2 keeps in an unencrypted backup. It removes nothing else. */
    private static final Pattern HARMLESS = Pattern.compile(
            "(?i)host|user-agent|accept(-.*)?|connection|cache-control|content-type|range|x-forwarded-.*");

    private NodeWithRoles roles;
    private ClusterSnapshot complete;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, GeneralSecurityException {
        roles = new NodeWithRoles(directory);
        Channel admin = roles.as("admin").getChannel();
        call(admin, "Apply", OBJECTS.formatted("old"));
        call(admin, "Apply", OBJECTS.formatted("new"));
        call(
                admin,
                "CreateWebhook",
                "name: 'ops' settings {url: 'http://me:s3cret@127.0.0.1:9/s3cret' paused: true secrets: 'whsec_%s'}"
                        .formatted(KEY));
        complete = snapshot(fetch(BackupSecrets.BACKUP_SECRETS_INCLUDE));
    }

    @AfterAll
    void stop() {
        roles.close();
    }

    private BackupResponse fetch(BackupSecrets secrets) throws IOException {
        return roles.as("admin")
                .backup(BackupRequest.newBuilder().setSecrets(secrets).build());
    }

    private static ClusterSnapshot snapshot(BackupResponse response) throws IOException {
        byte[] state = new GZIPInputStream(response.getPart().newInput()).readAllBytes();
        assertEquals(response.getDigest(), BackupFile.digest(state));
        return ClusterSnapshot.parseFrom(state);
    }

    private static ClusterState restored(ClusterSnapshot snapshot, List<String> leftOut) throws IOException {
        var header = new BackupHeader("test", "n1", Instant.EPOCH, 1, 1, snapshot.getFeatureLevel(), leftOut);
        return ClusterBootstrap.state(ClusterBootstrap.restorable(BackupFile.of(header, snapshot.toByteArray())));
    }

    /** Returns the parts that hold secrets. The running node changes other parts between two backups. */
    private static List<?> withSecrets(ClusterSnapshot snapshot) {
        return List.of(
                snapshot.getPoolsList(),
                snapshot.getRevisionsList(),
                snapshot.getWebhooks().getWebhooksList().stream()
                        .map(webhook -> webhook.getSettings())
                        .toList());
    }

    private static Stream<Pool.Builder> pools(ClusterSnapshot.Builder snapshot) {
        return Stream.concat(
                snapshot.getPoolsBuilderList().stream(),
                snapshot.getRevisionsBuilderList().stream()
                        .flatMap(revision -> revision.getPoolsBuilderList().stream()));
    }

    private static List<String> removeHeaders(ClusterSnapshot.Builder snapshot) {
        List<String> leftOut = new ArrayList<>();
        pools(snapshot)
                .forEach(pool -> List.copyOf(pool.getMonitor().getHeadersMap().keySet()).stream()
                        .filter(HARMLESS.asMatchPredicate().negate())
                        .forEach(header -> {
                            leftOut.add("pool %s: header %s of its monitor".formatted(pool.getName(), header));
                            pool.getMonitorBuilder().removeHeaders(header);
                        }));
        return leftOut;
    }

    /** Returns what a node of release 1.3.0 sent to a client that did not choose. */
    private ClusterSnapshot.Builder packed() {
        ClusterSnapshot.Builder secrets = ClusterSnapshot.newBuilder().setWebhooks(complete.getWebhooks());
        pools(complete.toBuilder())
                .filter(pool -> List.of("redis", "web").contains(pool.getName()))
                .forEach(pool -> secrets.addPoolsBuilder().setMonitor(pool.getMonitor()));
        ClusterSnapshot.Builder packed = SnapshotSecrets.masked(
                complete,
                monitor -> monitor.getHeadersCount() + monitor.getStepsCount() > 0
                        ? MonitorSecrets.omitted(monitor)
                        : monitor)
                .toBuilder();
        packed.addRevisionsBuilder()
                .addPoolsBuilder()
                .setName("(all)")
                .getMonitorBuilder()
                .putHeaders(
                        "packed-secrets",
                        Base64.getEncoder().encodeToString(secrets.build().toByteArray()));
        return packed;
    }

    private static void assertSecretsAreOmitted(ClusterState state, String... pools) {
        for (var configuration :
                state.revisions().configurations(state.configuration(), 1).values()) {
            assertEquals(
                    List.of(pools),
                    configuration.model().pools().values().stream()
                            .filter(pool ->
                                    pool.monitor().check().omittedSecret().isPresent())
                            .map(pool -> pool.name())
                            .toList());
        }
        assertTrue(state.webhooks()
                .find("ops")
                .orElseThrow()
                .webhook()
                .omittedSecret()
                .isPresent());
    }

    @Test
    void nodeOmitsSecretsAndNamesThem() throws IOException {
        BackupResponse response = fetch(BackupSecrets.BACKUP_SECRETS_OMIT);
        assertFalse(snapshot(response).toString().contains("s3cret"));
        ClusterState state = restored(snapshot(response), response.getOmittedSecretsList());
        assertSecretsAreOmitted(state, "redis", "snmp", "token", "web");
        assertEquals(snapshot(response), SnapshotCodec.toWire(state));
        assertEquals(
                List.of(
                        "pool redis: the steps of its monitor",
                        "pool snmp: the expected response of its monitor",
                        "pool snmp: the payload of its monitor",
                        "pool token: the query of its monitor",
                        "pool web: header Authorization of its monitor",
                        "pool web: header X-Forwarded-Token of its monitor",
                        "webhook ops"),
                response.getOmittedSecretsList());
        assertEquals(response.getOmittedSecretsList(), SnapshotSecrets.omitted(state));
    }

    @Test
    void backupIsCompleteByDefault() throws IOException {
        assertTrue(complete.toString().contains("s3cret-old")
                && complete.toString().contains(KEY));
        ClusterSnapshot sent = snapshot(fetch(BackupSecrets.BACKUP_SECRETS_UNSPECIFIED));
        assertEquals(withSecrets(complete), withSecrets(SnapshotCodec.toWire(restored(sent, List.of()))));
    }

    @Test
    void packedSecretsAreRestored() throws IOException {
        assertEquals(withSecrets(complete), withSecrets(SnapshotCodec.toWire(restored(packed().build(), List.of()))));
    }

    @Test
    void masksStayIfAClientRemovedThePack() throws IOException {
        ClusterSnapshot.Builder written = packed();
        List<String> leftOut = removeHeaders(written);
        assertSecretsAreOmitted(restored(written.build(), leftOut), "redis", "web");
    }

    @Test
    void secretsThatAReleasedClientRemovedAreRestoredAsOmitted() throws IOException {
        ClusterSnapshot.Builder written = complete.toBuilder().clearWebhooks();
        pools(written).forEach(pool -> pool.getMonitorBuilder().clearSteps().removeHeaders("X-Forwarded-Token"));
        List<String> leftOut = new ArrayList<>(removeHeaders(written));
        leftOut.addAll(List.of("pool redis: the steps of its monitor", "webhook ops"));
        assertSecretsAreOmitted(restored(written.build(), leftOut), "redis", "web");
    }

    @Test
    void newWebhookReplacesOnlyOneWithOmittedSecrets() throws IOException {
        var create = new Command.OnWebhooks(new WebhookCommand.Create(TestWebhooks.webhook("ops"), 7));
        ClusterState omitted = restored(snapshot(fetch(BackupSecrets.BACKUP_SECRETS_OMIT)), List.of());
        assertEquals(
                TestWebhooks.webhook("ops"),
                StateMachine.apply(omitted, create)
                        .state()
                        .webhooks()
                        .find("ops")
                        .orElseThrow()
                        .webhook());
        assertInstanceOf(
                Outcome.Rejected.class,
                StateMachine.apply(restored(complete, List.of()), create).outcome());
    }
}
