package io.quorumlb.consensus.machine.webhook;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookEventType;
import io.quorumlb.feature.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Queues a webhook event for each VIP that a command has given a new owner, in the log entry of that change. */
public final class VipEvents {
    private VipEvents() {}

    /** Returns the state after a command, with the events queued. */
    public static ClusterState publish(ClusterState before, ClusterState after, Command command) {
        Command inner = command instanceof Command.Requested write ? write.command() : command;
        if (after.webhooks().isEmpty()
                || !after.supports(Feature.VIP_EVENTS)
                || !(inner instanceof Command.AssignVips assign)) {
            return after;
        }
        long millis = Math.max(assign.atMillis(), after.requests().clockMillis());
        List<WebhookEvent> events = new ArrayList<>();
        after.vipOwners().forEach((vip, owner) -> {
            String previous =
                    before.ownership().owner(vip).map(old -> old.node().value()).orElse("");
            if (!previous.equals(owner.node().value())) {
                events.add(new WebhookEvent(
                        WebhookEventType.VIP_OWNER,
                        Optional.empty(),
                        vip.toString(),
                        "",
                        vip.toString(),
                        assign.reason(),
                        millis,
                        owner.node().value(),
                        previous));
            }
        });
        return events.isEmpty() ? after : after.withWebhooks(after.webhooks().publish(events, millis));
    }
}
