package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.webhook.DeliveryResult;
import io.quorumlb.consensus.webhook.Webhook;
import io.quorumlb.consensus.webhook.WebhookCommand;
import io.quorumlb.consensus.webhook.WebhookEvent;
import io.quorumlb.consensus.webhook.WebhookEventType;
import io.quorumlb.consensus.webhook.WebhookMessage;
import io.quorumlb.consensus.webhook.WebhookPatch;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.WebhookSecret;
import io.quorumlb.consensus.webhook.WebhookUrl;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.webhook.StatusEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Unreliable webhook receivers, which check the messages that they accept. */
final class WebhookReceivers {
    /** Has enough attempts to lose nothing, so it must receive every change. */
    static final String SECRET = "whsec_" + "A".repeat(32);

    private static final String PATIENT = "patient";

    /** Covers the longest backoff and timeout. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(100);

    private final World world;
    private final SeededRandom dice;

    /** The accepted messages by stream and number. */
    private final SortedMap<Long, SortedMap<Long, WebhookMessage>> accepted = new TreeMap<>();

    /** The members that entered or left a slot table, derived from the generations alone. */
    private final List<String> tableChanges = new ArrayList<>();

    private Optional<SortedSet<String>> serving = Optional.empty();
    private boolean reliable;

    WebhookReceivers(World world, SeededRandom dice) {
        this.world = world;
        this.dice = dice;
    }

    /** Creates a webhook that loses nothing and one that gives up at once. */
    void subscribe() {
        for (int attempts : List.of(1000, 1)) {
            Webhook webhook = WebhookPatch.NONE
                    .withUrl(Optional.of(WebhookUrl.parse("http://127.0.0.1:1/hook")))
                    .withSecrets(List.of(new WebhookSecret(SECRET)))
                    .create(attempts > 1 ? PATIENT : "impatient")
                    .withAttemptsMax(attempts)
                    .withTimeout(Duration.ofSeconds(2));
            world.operators.write(
                    world.nodes().getLast(),
                    new Command.OnWebhooks(new WebhookCommand.Create(webhook, attempts)),
                    _ -> {});
        }
        world.run(Duration.ofSeconds(1));
    }

    /** Performs an attempt. A slow request arrives after its sender has given up, or has lost its leadership. */
    void send(NodeEffect.SendWebhook send, Consumer<NodeEvent> results) {
        Duration delay = dice.millis(1, reliable ? 20 : 400);
        DeliveryResult result;
        if (reliable || dice.percent(60)) {
            world.scheduler.after(delay.dividedBy(2), () -> accept(send.stream(), send.message()));
            result = DeliveryResult.of(200);
        } else if (dice.percent(50)) {
            result = world.mischief.planted == PlantedBug.LOSES_WEBHOOK_EVENTS
                    ? DeliveryResult.of(200)
                    : DeliveryResult.failed("connection refused");
        } else {
            world.scheduler.after(dice.millis(1, 6_000), () -> accept(send.stream(), send.message()));
            delay = send.webhook().timeout();
            result = DeliveryResult.failed("no response");
        }
        world.scheduler.after(delay, () -> results.accept(send.finished(result)));
    }

    private SortedMap<Long, WebhookMessage> messages(long stream) {
        return accepted.computeIfAbsent(stream, _ -> new TreeMap<>());
    }

    private long covered(long stream) {
        return messages(stream).isEmpty()
                ? 0
                : messages(stream).lastEntry().getValue().last();
    }

    /** Behaves as the manual recommends: it ignores a message unless its number is the highest so far. */
    private void accept(long stream, WebhookMessage message) {
        SortedMap<Long, WebhookMessage> messages = messages(stream);
        require(
                messages.getOrDefault(message.number(), message).equals(message),
                "a retry has other content: " + message);
        if (messages.isEmpty() || message.number() > messages.lastKey()) {
            long gap = message.first() - covered(stream) - 1;
            require(gap >= 0 && gap <= message.lost(), "after event %d came %s".formatted(covered(stream), message));
            messages.put(message.number(), message);
            world.coverage.count(Measure.WEBHOOK_EVENTS, message.events().size());
        }
    }

    void committed(ClusterState state) {
        if (state.webhooks().find(PATIENT).isEmpty()) {
            return;
        }
        SortedSet<String> now = state.model().members().values().stream()
                .filter(member -> !member.retired()
                        && state.generation(member.poolId())
                                .filter(table -> table.serves(member.id()))
                                .isPresent())
                .map(member -> state.model()
                                .pools()
                                .find(member.poolId())
                                .orElseThrow()
                                .name() + "/" + member.name())
                .collect(Collectors.toCollection(TreeSet::new));
        serving.ifPresent(before -> {
            before.stream().filter(name -> !now.contains(name)).forEach(name -> tableChanges.add("-" + name));
            now.stream().filter(name -> !before.contains(name)).forEach(name -> tableChanges.add("+" + name));
        });
        serving = Optional.of(now);
    }

    /** Heals the receivers, waits for the queues to drain, and checks that each event arrived or was reported as lost. */
    void finish() {
        reliable = true;
        long end = world.now() + DRAIN_MAX.toNanos();
        while (!isDrained()) {
            require(world.now() < end, "the queues do not drain, or the recorded status is outdated");
            world.run(Duration.ofMillis(250));
        }
        for (WebhookQueue queue : webhooks().queues().values()) {
            List<WebhookEvent> events = messages(queue.stream()).values().stream()
                    .flatMap(message -> message.events().stream())
                    .toList();
            long total = queue.backlog().next() - 1;
            require(
                    covered(queue.stream()) == total
                            && total - events.size() <= queue.counters().lost(),
                    "%d of %d events arrived: %s".formatted(events.size(), total, queue));
            if (queue.webhook().name().equals(PATIENT)) {
                requireEveryChange(events);
            }
        }
    }

    private Webhooks webhooks() {
        return world.latest().webhooks();
    }

    private boolean isDrained() {
        return webhooks().isEmpty()
                || (webhooks().queues().values().stream()
                                .allMatch(queue -> queue.head().isEmpty())
                        && StatusEvents.observe(world.nodes().getFirst().state())
                                .equals(new NodeEvent.StatusObserved(List.of())));
    }

    private void requireEveryChange(List<WebhookEvent> events) {
        List<String> reported = new ArrayList<>();
        Map<String, Optional<WebhookEventType>> states = new TreeMap<>();
        Map<String, String> owners = new TreeMap<>();
        for (WebhookEvent event : events) {
            if (event.type() == WebhookEventType.VIP_OWNER || event.type() == WebhookEventType.POOL_PRIMARY) {
                // A VIP that was deleted and created again has no previous owner. A deleted primary has only an
                // address.
                String before = owners.put(event.name(), event.owner());
                require(
                        before == null
                                || event.previousOwner().isEmpty()
                                || before.equals(event.previousOwner())
                                || event.previousOwner().contains(":"),
                        "an owner is missing before " + event);
                continue;
            }
            require(
                    states.getOrDefault(subject(event), event.previous()).equals(event.previous()),
                    "a change of %s is missing: %s"
                            .formatted(
                                    subject(event),
                                    events.stream()
                                            .filter(other -> subject(other).equals(subject(event)))
                                            .map(other -> "%s after %s at %d ms"
                                                    .formatted(other.type(), other.previous(), other.atMillis()))
                                            .toList()));
            states.put(subject(event), Optional.of(event.type()).filter(type -> type != type.deleted()));
            if (event.type() == WebhookEventType.MEMBER_UP) {
                reported.add("+" + event.pool() + "/" + event.name());
            } else if (event.previous().equals(Optional.of(WebhookEventType.MEMBER_UP))) {
                reported.add("-" + event.pool() + "/" + event.name());
            }
        }
        world.checks
                .canon
                .latest()
                .vipOwners()
                .forEach((vip, owner) -> require(
                        owners.getOrDefault(vip.toString(), owner.node().value())
                                .equals(owner.node().value()),
                        "no event names %s as the owner of %s".formatted(owner.node(), vip)));
        Comparator<String> byMember = Comparator.comparing(change -> change.substring(1));
        reported.sort(byMember);
        tableChanges.sort(byMember);
        require(
                reported.equals(tableChanges),
                "the tables changed by %s, the events say %s".formatted(tableChanges, reported));
    }

    private static String subject(WebhookEvent event) {
        return event.type().kind().equals("member") ? event.pool() + "/" + event.subject() : event.subject();
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new InvariantViolation(Invariant.WEBHOOKS_IN_ORDER_WITHOUT_SILENT_LOSS, otherwise);
        }
    }
}
