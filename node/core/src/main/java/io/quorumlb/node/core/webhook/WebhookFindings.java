package io.quorumlb.node.core.webhook;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.webhook.DeliveryCounters;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Derives doctor findings from the committed state of the webhooks. Only the leader reports them. */
public final class WebhookFindings {
    private static final Duration RECENT_LOSS = Duration.ofDays(1);

    private WebhookFindings() {}

    /** Returns the findings at the given time. */
    public static List<Condition> of(NodeState state, MonotonicTime now) {
        if (!(state.leadership() instanceof Leadership.Leading)) {
            return List.of();
        }
        List<Condition> found = new ArrayList<>();
        state.cluster().webhooks().queues().forEach((name, queue) -> {
            DeliveryCounters counters = queue.counters();
            if (!counters.error().isEmpty()) {
                found.add(Condition.ofCluster(
                                FindingCode.WEBHOOK_FAILING,
                                "webhook %s to %s is %s: %s; queued events: %d"
                                        .formatted(
                                                name,
                                                queue.webhook().url(),
                                                queue.webhook().paused() ? "paused" : "failing",
                                                counters.error(),
                                                queue.size()))
                        .about(Condition.Kind.WEBHOOK, name));
            }
            long millis = Math.max(state.replicatedTime(now), counters.deliveredMillis());
            if (counters.lost() > 0 && millis - counters.lostMillis() < RECENT_LOSS.toMillis()) {
                found.add(Condition.ofCluster(
                                FindingCode.WEBHOOK_LOSS,
                                "webhook %s last dropped events at %s; lost in total: %d"
                                        .formatted(name, Instant.ofEpochMilli(counters.lostMillis()), counters.lost()))
                        .about(Condition.Kind.WEBHOOK, name));
            }
        });
        return Collections.unmodifiableList(found);
    }
}
