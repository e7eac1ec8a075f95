package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.BE1;
import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookMessage;
import io.quorumlb.consensus.webhook.WebhookPatch;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WebhookDeliveryTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimCluster cluster = SimCluster.converged();

    private void write(WebhookCommand command) {
        cluster.log.operator(new Command.OnWebhooks(command));
    }

    private void create(Webhook webhook) {
        write(new WebhookCommand.Create(webhook, webhook.name().hashCode()));
        cluster.run(Duration.ofSeconds(5));
    }

    private List<WebhookMessage> sent(String webhook) {
        return cluster.nodes().stream()
                .flatMap(node -> node.wanted(NodeEffect.SendWebhook.class).stream())
                .filter(send -> send.webhook().name().equals(webhook))
                .map(NodeEffect.SendWebhook::message)
                .toList();
    }

    private List<String> types(String webhook) {
        return sent(webhook).stream()
                .flatMap(message -> message.events().stream())
                .map(event -> event.type().text())
                .toList();
    }

    private void awaitEvents(int count) {
        cluster.until(() -> types("ops").size() >= count, SOON);
    }

    @Test
    void nothingIsObservedWithoutAWebhook() {
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of(), cluster.node(N1).wanted(NodeEffect.ObserveStatus.class));
    }

    @Test
    void aFailureAndItsRecoveryArriveInOrderWhileAnotherReceiverHangs() {
        create(TestWebhooks.webhook("hanging"));
        create(TestWebhooks.webhook("ops"));
        cluster.node(N1).receiver = send -> send.webhook().name().equals("ops")
                ? Optional.of(send.finished(DeliveryResult.of(200)))
                : Optional.empty();
        cluster.answers(BE1, false);
        awaitEvents(2);
        cluster.answers(BE1, true);
        awaitEvents(4);

        assertEquals(List.of("member.down", "service.degraded", "member.up", "service.serving"), types("ops"));
        assertEquals(List.of("member.down"), types("hanging"));
    }

    @Test
    void aDeployRaisesNoAlarm() {
        create(TestWebhooks.webhook("ops"));
        cluster.admin("be1", AdminState.DRAINED);
        awaitEvents(1);
        cluster.admin("be1", AdminState.ENABLED);
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of("member.drained", "member.pending", "member.up"), types("ops"));
    }

    @Test
    void aNewServiceIsReportedDownOnlyIfItDoesNotComeUpInTime() {
        create(TestWebhooks.webhook("ops").withEvents(List.of("service")));
        cluster.log.operator(new Command.DeleteListener("web-http"));
        awaitEvents(1);
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        cluster.log.operator(new Command.CreatePool(TestObjects.pool(0, "new", HashAlgoVersion.V2, 256, monitor)));
        cluster.answers(5, false);
        cluster.log.operator(new Command.CreateMember(
                "new", "p2", new Member(0, 0, 0, "m", MemberKey.parse("10.20.0.2:9090"), 1, AdminState.ENABLED)));
        for (String pool : List.of("web", "new")) {
            cluster.log.operator(new Command.CreateListener(
                    pool,
                    TestObjects.listener(0, pool, ClusterFixture.VIP, Protocol.TCP, pool.equals("web") ? 81 : 82, 0)));
        }

        cluster.run(Duration.ofSeconds(55));
        assertEquals(List.of("service.deleted"), types("ops"));
        awaitEvents(2);

        assertEquals(List.of("service.deleted", "service.down"), types("ops"));
        assertEquals("new", sent("ops").getLast().events().getFirst().name());
    }

    @Test
    void onlySelectedEventsAreSent() {
        create(TestWebhooks.webhook("ops").withEvents(List.of("node", "service.down")));
        cluster.node(N3).frozen = true;
        awaitEvents(1);
        cluster.node(N3).frozen = false;
        awaitEvents(2);
        assertEquals(List.of("node.down", "node.serving"), types("ops"));
    }

    @Test
    void aNewLeaderRepeatsTheSameMessage() {
        create(TestWebhooks.webhook("ops"));
        cluster.node(N1).receiver = _ -> Optional.empty();
        write(new WebhookCommand.SendTest("ops"));
        awaitEvents(1);
        write(new WebhookCommand.SendTest("ops"));
        cluster.log.elect(N2);
        cluster.run(Duration.ofSeconds(5));

        assertEquals(
                List.of(1L, 1L, 2L),
                sent("ops").stream().map(WebhookMessage::number).toList());
        assertEquals(sent("ops").get(0), sent("ops").get(1));
    }

    @Test
    void retriesBackOffAndEndInAReportedLoss() {
        create(TestWebhooks.webhook("ops").withAttemptsMax(4));
        cluster.node(N1).receiver = send -> Optional.of(send.finished(DeliveryResult.of(500)));
        write(new WebhookCommand.SendTest("ops"));
        long millis = cluster.until(() -> sent("ops").size() == 5, SOON).toMillis();

        assertTrue(millis >= 12_000 && millis < 17_000, "1 + 2 + 4 + 8 s less jitter, but was " + millis);
        assertEquals(1, sent("ops").getLast().lost());
        assertTrue(StateFindings.of(cluster.node(N1).state(), cluster.now()).stream()
                .map(Condition::code)
                .toList()
                .containsAll(List.of(FindingCode.WEBHOOK_FAILING, FindingCode.WEBHOOK_LOSS)));
    }

    @Test
    void retryAfterHoldsUntilAnUpdate() {
        create(TestWebhooks.webhook("ops"));
        cluster.node(N1).receiver = send -> Optional.of(new NodeEvent.WebhookSent(
                send.stream(), send.version(), DeliveryResult.of(429), Duration.ofMinutes(5)));
        write(new WebhookCommand.SendTest("ops"));
        cluster.run(Duration.ofSeconds(5));
        assertEquals(1, sent("ops").size());

        write(new WebhookCommand.Update("ops", WebhookPatch.NONE));
        awaitEvents(2);
    }
}
