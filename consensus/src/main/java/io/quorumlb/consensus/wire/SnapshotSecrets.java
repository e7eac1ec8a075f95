package io.quorumlb.consensus.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookPatch;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.WebhookSecret;
import io.quorumlb.consensus.webhook.WebhookUrl;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolOrBuilder;
import io.quorumlb.proto.v1.SnapshotWebhooks;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Removes the secrets from the snapshot of a backup, and puts them or their masks back at a restore. */
public final class SnapshotSecrets {
    // Where a backup of a client before 1.0.0 has its secrets. No real pool can have this name.
    private static final String PACK_POOL = "(all)";
    private static final String PACK_HEADER = "packed-secrets";

    // The lines of a backup's header. They are part of the file format.
    private static final String WEBHOOK = "webhook ";
    private static final String MONITOR = "pool %s: %s of its monitor";
    private static final String STEPS = MONITOR.formatted("%s", "the steps");
    private static final String HEADER = MONITOR.formatted("%s", "header %s");

    private SnapshotSecrets() {}

    /** Lists what {@link #masked} has masked in the webhooks, the pools and their earlier versions, for a backup's header. */
    public static List<String> names(ClusterSnapshot masked) {
        SortedSet<String> names = new TreeSet<>();
        allPools(masked.toBuilder())
                .flatMap(pool -> names(pool.getName(), CheckCodec.fromWire(pool.getMonitor())))
                .forEach(names::add);
        masked.getWebhooks().getWebhooksList().forEach(webhook -> names.add(WEBHOOK + webhook.getName()));
        return List.copyOf(names);
    }

    private static Stream<String> names(String pool, MonitorCheck check) {
        return check.omittedSecrets().stream().map(secret -> MONITOR.formatted(pool, secret));
    }

    /** Lists the secrets that must be set again before the state's health checks and webhooks work. */
    public static List<String> omitted(ClusterState state) {
        return Stream.concat(
                        state.model().pools().values().stream()
                                .flatMap(pool ->
                                        names(pool.name(), pool.monitor().check())),
                        state.webhooks().queues().values().stream()
                                .filter(queue -> queue.webhook().omittedSecret().isPresent())
                                .map(queue -> WEBHOOK + queue.webhook().name()))
                .toList();
    }

    /**
     * Returns the snapshot with a mask in place of every secret.
     *
     * @param mask masks the secrets of one monitor
     */
    public static ClusterSnapshot masked(ClusterSnapshot snapshot, UnaryOperator<HealthMonitor> mask) {
        ClusterSnapshot.Builder masked = snapshot.toBuilder();
        allPools(masked).forEach(pool -> pool.setMonitor(mask.apply(pool.getMonitor())));
        if (masked.hasWebhooks()) {
            for (var stored : masked.getWebhooksBuilder().getWebhooksBuilderList()) {
                Webhook webhook = WebhookCodec.fromWire(stored.getSettings()).create(stored.getName());
                stored.setSettings(WebhookCodec.toWire(WebhookPatch.of(webhook.withoutSecrets())));
            }
        }
        return masked.build();
    }

    /**
     * Puts back the secrets that nodes up to 1.3.0 masked and packed into one header of a revision 0, for a client that
     * did not state whether it wanted them. The masks stay if the client has removed that header.
     */
    public static ClusterSnapshot unpacked(ClusterSnapshot snapshot) throws InvalidProtocolBufferException {
        int last = snapshot.getRevisionsCount() - 1;
        Optional<Pool> pack = last < 0
                ? Optional.empty()
                : snapshot.getRevisions(last).getPoolsList().stream()
                        .filter(pool -> pool.getName().equals(PACK_POOL))
                        .findFirst();
        if (pack.isEmpty()) {
            return snapshot;
        }
        ClusterSnapshot.Builder unpacked = snapshot.toBuilder().removeRevisions(last);
        String header = pack.get().getMonitor().getHeadersOrDefault(PACK_HEADER, "");
        if (header.isEmpty()) {
            return unpacked.build();
        }
        ClusterSnapshot secrets = ClusterSnapshot.parseFrom(Base64.getDecoder().decode(header));
        List<Pool.Builder> pools =
                allPools(unpacked).filter(SnapshotSecrets::hasPackedSecrets).toList();
        SnapshotWebhooks webhooks = secrets.getWebhooks();
        if (pools.size() != secrets.getPoolsCount()
                || webhooks.getWebhooksCount() != snapshot.getWebhooks().getWebhooksCount()) {
            throw new InvalidProtocolBufferException("the packed secrets do not match the pools and webhooks");
        }
        for (int i = 0; i < pools.size(); i++) {
            pools.get(i).setMonitor(secrets.getPools(i).getMonitor());
        }
        for (int i = 0; i < webhooks.getWebhooksCount(); i++) {
            unpacked.getWebhooksBuilder()
                    .getWebhooksBuilder(i)
                    .setSettings(webhooks.getWebhooks(i).getSettings());
        }
        return unpacked.build();
    }

    /**
     * Puts masks where a client has removed secrets. The backup's header names only the pool, so every version of that
     * pool that could have had the secret gets the mask.
     *
     * @param leftOut the omitted secrets in the backup's header; those that are already masked are skipped
     */
    public static ClusterSnapshot withRemovedMasked(ClusterSnapshot snapshot, List<String> leftOut) {
        SortedSet<String> removed = new TreeSet<>(leftOut);
        names(snapshot).forEach(removed::remove);
        if (removed.isEmpty()) {
            return snapshot;
        }
        ClusterSnapshot.Builder masked = snapshot.toBuilder();
        allPools(masked).forEach(pool -> maskRemoved(pool, removed));
        Webhooks webhooks = WebhookSnapshotCodec.fromWire(snapshot.getWebhooks());
        for (String line : startingWith(removed, WEBHOOK)) {
            Webhook webhook = WebhookPatch.NONE
                    .withUrl(Optional.of(WebhookUrl.OMITTED))
                    .withSecrets(List.of(WebhookSecret.OMITTED))
                    .create(line.substring(WEBHOOK.length()));
            webhooks = webhooks.put(WebhookQueue.empty(webhook, 0));
        }
        WebhookSnapshotCodec.toWire(webhooks, masked);
        return masked.build();
    }

    private static void maskRemoved(Pool.Builder pool, SortedSet<String> removed) {
        if (removed.contains(STEPS.formatted(pool.getName()))
                && pool.getMonitor().getStepsCount() == 0) {
            setIfValid(
                    pool,
                    pool.getMonitor().toBuilder()
                            .addSteps("send " + SecretHeaders.OMITTED)
                            .addSteps("expect " + SecretHeaders.OMITTED));
        }
        String[] around = HEADER.formatted(pool.getName(), "\n").split("\n", -1);
        for (String line : startingWith(removed, around[0])) {
            if (line.substring(around[0].length()).endsWith(around[1])) {
                String name = line.substring(around[0].length(), line.length() - around[1].length());
                setIfValid(pool, pool.getMonitor().toBuilder().putHeaders(name, SecretHeaders.OMITTED));
            }
        }
    }

    /** A version of the pool whose check has another type, or no room for the secret, did not have it. */
    private static void setIfValid(Pool.Builder pool, HealthMonitor.Builder monitor) {
        try {
            var _ = CheckCodec.fromWire(monitor.build());
            pool.setMonitor(monitor);
        } catch (IllegalArgumentException _) {
            // The version stays as it is.
        }
    }

    private static SortedSet<String> startingWith(SortedSet<String> lines, String prefix) {
        return lines.subSet(prefix, prefix + Character.MAX_VALUE);
    }

    /** Only headers and steps were ever packed. */
    private static boolean hasPackedSecrets(PoolOrBuilder pool) {
        return pool.getMonitor().getHeadersMap().keySet().stream().anyMatch(SecretHeaders::isSecret)
                || pool.getMonitor().getStepsList().stream().anyMatch(SecretSteps::isSecret);
    }

    private static Stream<Pool.Builder> allPools(ClusterSnapshot.Builder snapshot) {
        return Stream.concat(
                snapshot.getPoolsBuilderList().stream(),
                snapshot.getRevisionsBuilderList().stream()
                        .flatMap(revision -> revision.getPoolsBuilderList().stream()));
    }
}
