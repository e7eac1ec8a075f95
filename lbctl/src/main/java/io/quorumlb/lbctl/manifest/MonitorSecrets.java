package io.quorumlb.lbctl.manifest;

import io.quorumlb.net.SecretHeaders;
import io.quorumlb.net.SecretSteps;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.SnapshotRevision;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The settings that may contain secrets: webhooks, probe dialogues that send text, and all probe headers not known to
 * be harmless. They are removed from the backup of a node that does not omit them itself; a restore masks them by name.
 *
 * @param names the settings, with their pools
 * @param redacted the state with these settings removed
 */
record MonitorSecrets(List<String> names, ClusterSnapshot redacted) {
    MonitorSecrets {
        names = List.copyOf(names);
    }

    /** Finds the secrets in the current pools and in the retained revisions. */
    static MonitorSecrets of(ClusterSnapshot state) {
        SortedSet<String> found = new TreeSet<>();
        ClusterSnapshot.Builder redacted = state.toBuilder();
        redacted.getPoolsBuilderList().forEach(pool -> strip(pool, found));
        redacted.getRevisionsBuilderList()
                .forEach((SnapshotRevision.Builder revision) ->
                        revision.getPoolsBuilderList().forEach(pool -> strip(pool, found)));
        state.getWebhooks().getWebhooksList().forEach(webhook -> found.add("webhook " + webhook.getName()));
        redacted.clearWebhooks();
        return new MonitorSecrets(List.copyOf(found), redacted.build());
    }

    private static void strip(Pool.Builder pool, SortedSet<String> found) {
        if (pool.getMonitor().getStepsList().stream().anyMatch(SecretSteps::isSecret)) {
            found.add("pool %s: the steps of its monitor".formatted(pool.getName()));
            pool.getMonitorBuilder().clearSteps();
        }
        for (String header : new TreeSet<>(pool.getMonitor().getHeadersMap().keySet())) {
            if (SecretHeaders.isSecret(header)) {
                found.add("pool %s: header %s of its monitor".formatted(pool.getName(), header));
                pool.getMonitorBuilder().removeHeaders(header);
            }
        }
    }
}
