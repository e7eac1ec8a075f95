package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class UnlimitedAttemptsTest {
    private static final int LEVEL = Feature.UNLIMITED_WEBHOOK_ATTEMPTS.level();

    private ClusterState state = TestStates.before(Feature.UNLIMITED_WEBHOOK_ATTEMPTS);

    private static Command create(String name, int attempts) {
        return new Command.OnWebhooks(
                new WebhookCommand.Create(TestWebhooks.webhook(name).withAttemptsMax(attempts), 1));
    }

    private List<Integer> limitsAfter(Command... commands) {
        for (Command command : commands) {
            state = StateMachine.apply(state, command).state();
        }
        return state.webhooks().queues().values().stream()
                .map(queue -> queue.webhook().attemptsMax())
                .toList();
    }

    @Test
    void upgradeRemovesOnlyTheEarlierDefaultAndOnlyOnce() {
        assertEquals(
                List.of(60, 5), limitsAfter(create("a", 60), create("b", 5), new Command.SetFeatureLevel(LEVEL - 1)));
        assertEquals(List.of(0, 5), limitsAfter(new Command.SetFeatureLevel(LEVEL)));
        assertEquals(List.of(0, 5, 60), limitsAfter(create("c", 60), new Command.SetFeatureLevel(LEVEL)));
        assertEquals(
                state.webhooks(),
                SnapshotCodec.fromWire(SnapshotCodec.toWire(state)).webhooks());
    }

    @Test
    void olderNodesNeverGetAnEntryWithoutALimit() {
        assertEquals(OptionalInt.of(LEVEL), FeatureLevels.unmetLevel(create("a", Webhook.UNLIMITED), LEVEL - 1));
        assertEquals(OptionalInt.empty(), FeatureLevels.unmetLevel(create("a", 60), LEVEL - 1));
    }
}
