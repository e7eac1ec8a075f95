package io.quorumlb.node.core.gateway;

import static io.quorumlb.node.core.gateway.Advertisement.GRATUITOUS;
import static io.quorumlb.node.core.gateway.Advertisement.REPLY;
import static io.quorumlb.node.core.gateway.Advertisement.ROUTER_REQUEST;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.gateway.state.GatewayArpState;
import io.quorumlb.node.core.network.ArpBudget;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.pipeline.intent.Port;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides when the advertisements of each address leave. The first one of a moved address never waits. The others take
 * turns in the {@link ArpBudget}, stage by stage.
 *
 * <p>A <em>bulk</em> has too many addresses for the budget. Its later stages are spread over a fixed time instead, so
 * that a router with a rate limit receives them all, however many nodes share the addresses.
 */
final class AdvertisementSchedule {
    /** The time from the start of a sequence to the start of its last stage. */
    static final Duration LENGTH = Duration.ofSeconds(10);

    /** @param spreadMillis the time over which a bulk is spread */
    private record Stage(Advertisement form, long offsetMillis, long spreadMillis, ArpBudget budget) {}

    private static final List<Stage> STAGES = List.of(
            new Stage(GRATUITOUS, 0, 0, ArpBudget.URGENT),
            new Stage(ROUTER_REQUEST, 0, 0, ArpBudget.URGENT),
            new Stage(REPLY, 100, 0, ArpBudget.ROUTINE),
            new Stage(GRATUITOUS, 300, 0, ArpBudget.ROUTINE),
            new Stage(ROUTER_REQUEST, 300, 1700, ArpBudget.ROUTINE),
            new Stage(GRATUITOUS, 2000, 1800, ArpBudget.SPARE),
            new Stage(ROUTER_REQUEST, 3800, 3000, ArpBudget.SPARE),
            new Stage(GRATUITOUS, LENGTH.toMillis(), 10_000, ArpBudget.SPARE));

    private static final int SLICES = 50;

    /** The first advertisements of more moved addresses may exceed a port's limit by themselves. */
    private static final int PACED_MOVES_MAX = 10;

    /** The budget needs about 5 s for the first advertisements of this many addresses. */
    private static final int PACED_STARTS_MAX = 30;

    /** A failover's first two stages do not wait for an election that follows it within this time. */
    private static final Duration UNCONFIRMED_FOR = Duration.ofMillis(2500);

    /** A repeat without room is skipped after this time, so that a long queue does not delay the other tasks. */
    private static final Duration REPEAT_DELAY_MAX = Duration.ofSeconds(15);

    private record Owned(IpAddress address, Port port, boolean confirmed) {}

    private final StepContext step;
    private final List<Owned> owned = new ArrayList<>();
    private final SortedMap<IpAddress, GatewayArpState> sequences = new TreeMap<>();
    private final SortedMap<Integer, List<AddressFrame>> framesByPort = new TreeMap<>();
    private Optional<MonotonicTime> nextDue = Optional.empty();

    AdvertisementSchedule(StepContext step) {
        this.step = step;
    }

    /**
     * Adds an address. Within a stage, those that are added first go first.
     *
     * @param confirmed false while the node cannot be sure that it still owns the address
     */
    void add(IpAddress address, Port port, GatewayArpState sequence, boolean confirmed) {
        sequences.put(address, sequence);
        if (sequence.sent() < STAGES.size()) {
            owned.add(new Owned(address, port, confirmed));
        }
    }

    /** Sends the due advertisements, and returns true if there were any. */
    boolean send() {
        for (IpFamily family : IpFamily.values()) {
            markBulk(family);
        }
        for (int stage = 0; stage < STAGES.size(); stage++) {
            for (Owned each : owned) {
                if (sequence(each).sent() == stage) {
                    sendIfDue(each, STAGES.get(stage));
                }
            }
        }
        framesByPort.forEach((port, frames) -> step.emit(new NodeEffect.SendFrames(port, frames)));
        return !framesByPort.isEmpty();
    }

    /** Returns the progress of all addresses. */
    SortedMap<IpAddress, GatewayArpState> sequences() {
        return sequences;
    }

    /** Returns the time of the next advertisement; empty if none is waiting. */
    Optional<MonotonicTime> nextDue() {
        return nextDue;
    }

    private GatewayArpState sequence(Owned each) {
        return Objects.requireNonNull(sequences.get(each.address()));
    }

    private void markBulk(IpFamily family) {
        List<Owned> starting = owned.stream()
                .filter(each ->
                        each.address().family() == family && sequence(each).sent() == 0)
                .toList();
        if (starting.size() > PACED_STARTS_MAX
                || starting.stream().filter(each -> sequence(each).moved()).count() > PACED_MOVES_MAX) {
            for (int i = 0; i < starting.size(); i++) {
                Owned each = starting.get(i);
                sequences.put(each.address(), sequence(each).inSlice(i * SLICES / starting.size()));
            }
        }
    }

    private void sendIfDue(Owned each, Stage stage) {
        GatewayArpState sequence = sequence(each);
        boolean failover = sequence.moved()
                && stage.budget() == ArpBudget.URGENT
                && !step.now.reached(sequence.since().plus(UNCONFIRMED_FOR));
        if (!each.confirmed() && !failover) {
            return;
        }
        MonotonicTime due = sequence.since()
                .plus(Duration.ofMillis(stage.offsetMillis()
                        + stage.spreadMillis() * sequence.slice().orElse(0) / SLICES));
        boolean paced = sequence.slice().isEmpty();
        // A restart leaves room for the claims, which silence the node that caused it.
        ArpBudget restart = sequence.sent() == 0 ? ArpBudget.ROUTINE : ArpBudget.SPARE;
        ArpBudget budget = sequence.moved() ? stage.budget() : restart;
        MonotonicTime room = paced && !(sequence.moved() && sequence.sent() == 0)
                ? budget.nextRoom(step, each.address().family())
                : step.now;
        if (step.now.reached(due) && step.now.reached(room)) {
            // A successor has sent the first one before the commit.
            List<AddressFrame> frames =
                    sequence.sent() == 0 && step.takeover().succeeded().containsKey(each.address())
                            ? List.of()
                            : stage.form().frames(step, each.port(), each.address());
            if (!frames.isEmpty()) {
                framesByPort
                        .computeIfAbsent(each.port().number(), _ -> new ArrayList<>())
                        .addAll(frames);
            }
            if (paced) {
                ArpBudget.spend(step, frames);
            }
        } else if (stage.budget() == ArpBudget.URGENT || !step.now.reached(due.plus(REPEAT_DELAY_MAX))) {
            MonotonicTime at = due.reached(room) ? due : room;
            nextDue = Optional.of(nextDue.map(at::min).orElse(at));
            return;
        }
        sequences.put(each.address(), sequence.advanced());
    }
}
