package io.quorumlb.node.core.network;

import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.network.state.KnownNeighbours.Pace;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.Neighbour.Polling;
import io.quorumlb.node.core.network.state.Neighbour.Priority;
import io.quorumlb.node.core.network.state.Neighbour.Role;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.PhasedSchedule;
import io.quorumlb.node.core.time.TokenBucket;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sends the due requests of the neighbour resolution within the {@link ArpBudget}: those for routers first, then the
 * urgent ones, then those that have waited longest.
 */
final class NeighbourRequests {
    /** The polling period of a router, and of a host that is silent, contested or without prompt probes or pings. */
    static final Duration PERIOD = Duration.ofSeconds(1);

    /** A live host responds within this time. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);

    /** Probed and pinged hosts are polled two per second in all, to find duplicate addresses. */
    private static final Duration PERIOD_PER_PROBED = Duration.ofMillis(500);

    /** Limits routine requests to three per second for routers, and as many for other hosts. */
    private static final Duration SPACING = Duration.ofMillis(333);

    static final int BURST = 3;

    /** The budget needs about 5 s for this many unknown addresses. More are resolved at 500 per second. */
    private static final int PACED_MAX = 40;

    private static final Duration BULK_SPACING = Duration.ofMillis(2);
    private static final int BULK_BURST = 500;

    private static final Comparator<Map.Entry<NeighbourKey, Neighbour>> ORDER =
            Map.Entry.comparingByValue(Comparator.comparing((Neighbour known) -> known.role() != Role.ROUTER)
                    .thenComparing(known -> known.polling().priority())
                    // The lost pings of a whole rack must not delay a failed probe, or the retries for its first hosts.
                    .thenComparing(known -> known.ping() == Neighbour.Ping.Result.LOST
                            && known.polling().unanswered() == 0)
                    .thenComparingLong(known -> known.polling().next().nanos()));

    private final StepContext step;
    private final SortedMap<NeighbourKey, Neighbour> changed = new TreeMap<>();
    private final SortedMap<NeighbourKey, Neighbour> waiting = new TreeMap<>();
    private final List<NeighbourRequest> requests = new ArrayList<>();
    private Pace pace;
    private MonotonicTime due;
    private int probed;

    private NeighbourRequests(StepContext step) {
        this.step = step;
        this.pace = step.neighbours().pace();
        this.due = step.now.plus(PERIOD);
    }

    /** Exempts the first resolution of very many addresses from the budget. */
    static void markBulk(StepContext step) {
        SortedMap<NeighbourKey, Neighbour> fresh = new TreeMap<>();
        step.neighbours().byKey().forEach((key, known) -> {
            if (known.mac().isEmpty() && known.polling().requestedAt().isEmpty()) {
                fresh.put(key, known.with(known.polling().with(Priority.BULK)));
            }
        });
        if (fresh.size() > PACED_MAX) {
            step.setNeighbours(step.neighbours().with(fresh));
        }
    }

    static void send(StepContext step) {
        new NeighbourRequests(step).scan();
    }

    private void scan() {
        List<Map.Entry<NeighbourKey, Neighbour>> ready = new ArrayList<>();
        for (var entry : step.neighbours().byKey().entrySet()) {
            Polling polling = entry.getValue().polling();
            probed += entry.getValue().isWatched() ? 1 : 0;
            if (polling.evaluateAt().isEmpty() && step.now.reached(polling.next())) {
                ready.add(entry);
            } else {
                due = due.min(polling.due());
            }
        }
        ready.sort(ORDER);
        ready.forEach(entry -> requestIfPermitted(entry.getKey(), entry.getValue()));
        step.setNeighbours(step.neighbours().withPace(pace).withDue(due).with(changed));
        if (!requests.isEmpty()) {
            step.emit(new NodeEffect.ResolveNeighbours(requests));
        }
        AddressClaims.followHost(step, waiting);
    }

    private void requestIfPermitted(NeighbourKey key, Neighbour known) {
        MonotonicTime permitted = permittedAt(key.address().family(), known);
        if (!step.now.reached(permitted)) {
            due = due.min(permitted);
            if (known.suspect() || known.claim().isPresent()) {
                waiting.put(key, known);
            }
            return;
        }
        NeighbourResolution.request(step, key).ifPresent(request -> {
            requests.add(request);
            spend(key.address().family(), known);
            changed.put(key, known.with(known.polling().requestSent(step.now, RESPONSE_TIMEOUT, next(known))));
        });
    }

    private MonotonicTime permittedAt(IpFamily family, Neighbour known) {
        Priority priority = known.polling().priority();
        if (priority == Priority.BULK) {
            return pace.bulk().permits(step.now, BULK_SPACING, BULK_BURST) ? step.now : step.now.plus(BULK_SPACING);
        }
        if (priority == Priority.URGENT) {
            return ArpBudget.URGENT.nextRoom(step, family);
        }
        boolean router = known.role() == Role.ROUTER;
        TokenBucket bucket = router ? pace.routers() : pace.hosts();
        boolean starved = step.now.reached(bucket.spentUntil().plus(PERIOD));
        ArpBudget budget = router ? ArpBudget.URGENT : starved ? ArpBudget.ROUTINE : ArpBudget.SPARE;
        return bucket.permits(step.now, SPACING, BURST) && budget.room(step, family) > 0
                ? step.now
                : PhasedSchedule.next(step.now, step.settings().self().value(), GossipState.PERIOD);
    }

    private void spend(IpFamily family, Neighbour known) {
        Priority priority = known.polling().priority();
        if (priority == Priority.BULK) {
            pace = new Pace(pace.routers(), pace.hosts(), pace.bulk().spent(step.now, BULK_SPACING));
            return;
        }
        ArpBudget.spend(step, family);
        if (priority == Priority.ROUTINE) {
            pace = known.role() == Role.ROUTER
                    ? new Pace(pace.routers().spent(step.now, SPACING), pace.hosts(), pace.bulk())
                    : new Pace(pace.routers(), pace.hosts().spent(step.now, SPACING), pace.bulk());
        }
    }

    /** Returns the time of a responding host's next request. It is that of a heartbeat, to save wake-ups. */
    private MonotonicTime next(Neighbour known) {
        Duration round = known.isWatched() ? PERIOD_PER_PROBED.multipliedBy(probed) : PERIOD;
        MonotonicTime from = round.compareTo(PERIOD) > 0 ? step.now.plus(round.minus(PERIOD)) : step.now;
        String self = step.settings().self().value();
        return PhasedSchedule.nextOnGrid(from, self, PERIOD, self, GossipState.PERIOD);
    }
}
