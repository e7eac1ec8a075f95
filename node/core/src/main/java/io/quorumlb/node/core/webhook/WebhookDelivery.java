package io.quorumlb.node.core.webhook;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.webhook.DeliveryCounters;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.node.core.leader.state.WebhookTasks;
import io.quorumlb.node.core.leader.state.WebhookTasks.Attempt;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.TreeMap;

/**
 * Sends the head of each webhook's queue, on the leader. Each webhook has at most one request in flight, and its result
 * is committed before the next is sent.
 */
public final class WebhookDelivery {
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(1);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(1);
    private static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(10);
    private static final int JITTER_PERCENT = 20;

    private WebhookDelivery() {}

    public static void tick(StepContext step) {
        if (isResponsible(step)) {
            step.log().cluster().webhooks().queues().values().forEach(queue -> advance(step, queue));
        }
    }

    /** Returns true if there are webhooks and this node serves them. */
    static boolean isResponsible(StepContext step) {
        return !step.log().cluster().webhooks().isEmpty() && Proposals.leads(step);
    }

    private static void advance(StepContext step, WebhookQueue queue) {
        Attempt last = step.leaderTasks().webhooks().attempts().get(queue.stream());
        if (queue.head().isEmpty() || queue.webhook().paused() || last instanceof Attempt.Sending) {
            return;
        }
        if (last instanceof Attempt.Finished finished) {
            if (finished.version() == queue.version()) {
                propose(step, queue, finished);
                return;
            }
            if (!step.now.reached(finished.at().plus(backoff(queue, finished.retryAfter())))) {
                return;
            }
        }
        put(step, queue.stream(), new Attempt.Sending());
        step.emit(new NodeEffect.SendWebhook(
                step.settings().clusterId(),
                queue.webhook(),
                queue.stream(),
                queue.version(),
                queue.head().get()));
    }

    private static void propose(StepContext step, WebhookQueue queue, Attempt.Finished finished) {
        Proposals.propose(
                step,
                ProposalTopic.WEBHOOK_ATTEMPT.key(queue.stream()),
                new Command.OnWebhooks(new WebhookCommand.RecordAttempt(
                        queue.webhook().name(), queue.stream(), finished.version(), finished.result(), 0)));
    }

    /** Returns the delay after the last attempt. It doubles with each failure, and jitter shortens it. */
    private static Duration backoff(WebhookQueue queue, Duration requested) {
        long failures = queue.counters().consecutiveFailures();
        if (failures == 0) {
            return Duration.ZERO;
        }
        long millis = Math.min(BACKOFF_MAX.toMillis(), BACKOFF_MIN.toMillis() << Math.min(failures - 1, Integer.SIZE));
        int jitter = Math.floorMod(Long.rotateLeft(queue.stream(), (int) queue.version()), JITTER_PERCENT + 1);
        return Duration.ofMillis(
                Math.clamp(requested.toMillis(), millis * (100 - jitter) / 100, RETRY_AFTER_MAX.toMillis()));
    }

    public static void onSent(StepContext step, NodeEvent.WebhookSent sent) {
        put(step, sent.stream(), new Attempt.Finished(sent.version(), sent.result(), sent.retryAfter(), step.now));
        // The previous request's result must not delay this one.
        Proposals.release(step, ProposalTopic.WEBHOOK_ATTEMPT.key(sent.stream()));
    }

    /** Stores an attempt, and forgets those of deleted webhooks. */
    private static void put(StepContext step, long stream, Attempt attempt) {
        WebhookTasks tasks = step.leaderTasks().webhooks();
        var attempts = new TreeMap<>(tasks.attempts());
        attempts.put(stream, attempt);
        attempts.keySet()
                .retainAll(step.log().cluster().webhooks().queues().values().stream()
                        .map(WebhookQueue::stream)
                        .toList());
        step.setWebhookAttempts(attempts);
    }

    /** Logs the first failure, the first loss and the recovery of each outage. */
    public static void logChanges(StepContext step, Webhooks before, Webhooks after) {
        after.queues()
                .forEach((name, queue) -> before.find(name)
                        .filter(old -> old.stream() == queue.stream())
                        .ifPresent(old -> logChange(step, name, old.counters(), queue.counters())));
    }

    private static void logChange(StepContext step, String name, DeliveryCounters before, DeliveryCounters after) {
        if (before.error().isEmpty() && !after.error().isEmpty()) {
            step.logEvent(
                    Severity.WARNING,
                    "webhook-failing",
                    "webhook delivery failed webhook=%s error=\"%s\"",
                    name,
                    after.error());
        } else if (!before.error().isEmpty() && after.error().isEmpty()) {
            step.logEvent(Severity.INFO, "webhook-recovered", "webhook delivery succeeded again webhook=%s", name);
        }
        if (after.lost() > before.lost() && before.lostMillis() <= before.deliveredMillis()) {
            step.logEvent(
                    Severity.WARNING,
                    "webhook-loss",
                    "webhook is dropping events webhook=%s lost_total=%d",
                    name,
                    after.lost());
        }
    }
}
