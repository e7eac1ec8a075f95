package io.quorumlb.consensus.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookPatch;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.WebhookSecret;
import io.quorumlb.consensus.webhook.WebhookUrl;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolOrBuilder;
import io.quorumlb.proto.v1.SnapshotWebhooks;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Removes the secrets from the snapshot of a backup, and puts them or their masks back at a restore. */
public final class SnapshotSecrets {
    // Older clients print these two in their list of omitted secrets. No real pool can have this name.
    private static final String PACK_POOL = "(all)";
    private static final String PACK_HEADER = "packed-secrets";

    // The lines of a backup's header. They are part of the file format.
    private static final String WEBHOOK = "webhook ";
    private static final String STEPS = "pool %s: the steps of its monitor";
    private static final String HEADER = "pool %s: header %s of its monitor";

    private SnapshotSecrets() {}

    /** Lists the secrets of the webhooks, the pools and the pools' earlier versions, as a backup's header does. */
    public static List<String> names(ClusterSnapshot snapshot) {
        SortedSet<String> names = new TreeSet<>();
        allPools(snapshot.toBuilder()).forEach(pool -> names.addAll(names(pool, _ -> true)));
        snapshot.getWebhooks().getWebhooksList().forEach(webhook -> names.add(WEBHOOK + webhook.getName()));
        return List.copyOf(names);
    }

    private static List<String> names(PoolOrBuilder pool, Predicate<String> values) {
        List<String> names = new ArrayList<>();
        new TreeMap<>(pool.getMonitor().getHeadersMap()).forEach((name, value) -> {
            if (SecretHeaders.isSecret(name) && values.test(value)) {
                names.add(HEADER.formatted(pool.getName(), name));
            }
        });
        if (pool.getMonitor().getStepsList().stream()
                .filter(SecretSteps::isSecret)
                .anyMatch(values)) {
            names.add(STEPS.formatted(pool.getName()));
        }
        return names;
    }

    /** Lists the secrets that must be set again before the state's health checks and webhooks work. */
    public static List<String> omitted(ClusterState state) {
        Predicate<String> isMask = value -> SecretHeaders.isMask(value) || SecretSteps.isMask(value);
        return Stream.concat(
                        state.model().pools().values().stream()
                                .flatMap(pool -> names(ModelCodec.toWire(pool), isMask).stream()),
                        state.webhooks().queues().values().stream()
                                .filter(queue -> queue.webhook().omittedSecret().isPresent())
                                .map(queue -> WEBHOOK + queue.webhook().name()))
                .toList();
    }

    /** Returns the snapshot with a mask in place of every secret. */
    public static ClusterSnapshot masked(ClusterSnapshot snapshot) {
        ClusterSnapshot.Builder masked = snapshot.toBuilder();
        allPools(masked).forEach(pool -> pool.setMonitor(masked(pool.getMonitor(), SecretHeaders.OMITTED)));
        if (masked.hasWebhooks()) {
            for (var stored : masked.getWebhooksBuilder().getWebhooksBuilderList()) {
                Webhook webhook = WebhookCodec.fromWire(stored.getSettings()).create(stored.getName());
                stored.setSettings(WebhookCodec.toWire(WebhookPatch.of(webhook.withoutSecrets())));
            }
        }
        return masked.build();
    }

    /** Returns the monitor with its secret steps masked, and the given text as the value of its secret headers. */
    public static HealthMonitor masked(HealthMonitor monitor, String headerMask) {
        HealthMonitor.Builder masked = monitor.toBuilder().clearSteps();
        monitor.getStepsList().forEach(step -> masked.addSteps(SecretSteps.masked(step)));
        monitor.getHeadersMap().keySet().stream()
                .filter(SecretHeaders::isSecret)
                .forEach(name -> masked.putHeaders(name, headerMask));
        return masked.build();
    }

    /**
     * Returns the snapshot for a client that does not state whether it wants secrets. Released clients send the same
     * request for encrypted and unencrypted backups, and secret headers are the only thing that all of them remove
     * from an unencrypted one. So the masked snapshot gets a revision 0 with one header that holds every secret.
     */
    public static ClusterSnapshot packed(ClusterSnapshot snapshot) {
        if (!Feature.PACKED_SECRETS.isEnabledAt(snapshot.getFeatureLevel())
                || names(snapshot).isEmpty()) {
            return snapshot;
        }
        ClusterSnapshot.Builder secrets = ClusterSnapshot.newBuilder();
        allPools(snapshot.toBuilder())
                .filter(SnapshotSecrets::hasSecrets)
                .forEach(pool -> secrets.addPoolsBuilder().setMonitor(pool.getMonitor()));
        snapshot.getWebhooks()
                .getWebhooksList()
                .forEach(webhook ->
                        secrets.getWebhooksBuilder().addWebhooksBuilder().setSettings(webhook.getSettings()));
        ClusterSnapshot.Builder packed = masked(snapshot).toBuilder();
        packed.addRevisionsBuilder()
                .addPoolsBuilder()
                .setName(PACK_POOL)
                .getMonitorBuilder()
                .putHeaders(
                        PACK_HEADER,
                        Base64.getEncoder().encodeToString(secrets.build().toByteArray()));
        return packed.build();
    }

    /** Reverses {@link #packed}. The masks stay if the client has removed the header. */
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
                allPools(unpacked).filter(SnapshotSecrets::hasSecrets).toList();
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

    private static boolean hasSecrets(PoolOrBuilder pool) {
        return !names(pool, _ -> true).isEmpty();
    }

    private static Stream<Pool.Builder> allPools(ClusterSnapshot.Builder snapshot) {
        return Stream.concat(
                snapshot.getPoolsBuilderList().stream(),
                snapshot.getRevisionsBuilderList().stream()
                        .flatMap(revision -> revision.getPoolsBuilderList().stream()));
    }
}
