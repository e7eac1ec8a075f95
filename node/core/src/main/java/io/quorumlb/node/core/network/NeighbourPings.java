package io.quorumlb.node.core.network;

import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.Neighbour.Ping;
import io.quorumlb.node.core.network.state.Neighbour.Priority;
import io.quorumlb.node.core.network.state.Neighbour.Role;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.PhasedSchedule;
import io.quorumlb.ovs.packet.EchoBurst;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Pings the hosts without prompt probes, if there are more than the {@link ArpBudget} can poll every second. A ping goes
 * to the learned MAC address, so it is lost if the host dies or gets another one. A loss decides nothing: it only makes
 * the host's ARP or ND request urgent.
 */
public final class NeighbourPings {
    private static final int PER_ROUND_MAX = 500;

    /** A host that drops or limits pings gets none for this long, or for a second per host if that is longer. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(60);

    private NeighbourPings() {}

    static void tick(StepContext step) {
        if (!step.now.reached(step.neighbours().nextPings())) {
            return;
        }
        String self = step.settings().self().value();
        step.setNeighbours(step.neighbours()
                .withNextPings(
                        PhasedSchedule.nextOnGrid(step.now, self, NeighbourRequests.PERIOD, self, GossipState.PERIOD)));
        List<NeighbourKey> hosts = hosts(step);
        if (hosts.size() > NeighbourRequests.BURST) {
            int stride = Math.ceilDiv(hosts.size(), PER_ROUND_MAX);
            long round = step.now.nanos() / NeighbourRequests.PERIOD.toNanos();
            List<NeighbourKey> due = new ArrayList<>();
            for (int index = Math.floorMod(round, stride); index < hosts.size(); index += stride) {
                due.add(hosts.get(index));
            }
            step.settings().attachments().forEach(link -> send(step, link, due));
        } else {
            resumePolling(step, hosts);
        }
    }

    /** A host that has replied is rarely polled, which must end with the pings. */
    private static void resumePolling(StepContext step, List<NeighbourKey> hosts) {
        SortedMap<NeighbourKey, Neighbour> changed = new TreeMap<>();
        for (NeighbourKey key : hosts) {
            Neighbour known = step.neighbours().byKey().get(key);
            if (known != null && known.isWatched()) {
                changed.put(
                        key,
                        known.withPing(Ping.Result.NONE).with(known.polling().dueBy(step.now)));
            }
        }
        step.setNeighbours(step.neighbours().with(changed));
    }

    private static List<NeighbourKey> hosts(StepContext step) {
        List<NeighbourKey> hosts = new ArrayList<>();
        step.neighbours().byKey().forEach((key, known) -> {
            if (known.role() == Role.POLLED
                    && known.learned().isPresent()
                    && known.configured().isEmpty()) {
                hosts.add(key);
            }
        });
        return hosts;
    }

    private static void send(StepContext step, Attachment link, List<NeighbourKey> hosts) {
        List<EchoBurst> pings = new ArrayList<>();
        Optional<NeighbourRequest> request = Optional.empty();
        for (NeighbourKey key : hosts) {
            Neighbour known = step.neighbours().byKey().get(key);
            if (known == null
                    || !key.interfaceName().equals(link.interfaceName())
                    || (known.ping() instanceof Ping.Paused(var until) && !step.now.reached(until))) {
                continue;
            }
            Optional<NeighbourRequest> own = NeighbourResolution.request(step, key);
            own.ifPresent(from -> pings.add(
                    new EchoBurst(from.source(), key.address(), known.learned().orElseThrow(), 1, List.of())));
            request = request.or(() -> own);
        }
        request.ifPresent(
                from -> step.emit(new NodeEffect.SendEchoes(EchoBurst.Purpose.LIVENESS, link, from.mac(), pings)));
    }

    /** Returns true if every ping has got its reply. */
    public static boolean allReplied(NodeEvent.EchoesFinished round) {
        return round.results().stream().allMatch(result -> result.small() > 0);
    }

    public static void onFinished(StepContext step, NodeEvent.EchoesFinished round) {
        Duration pause = Duration.ofSeconds(
                Math.max(PAUSE_MIN.toSeconds(), step.neighbours().byKey().size()));
        var paused = new Ping.Paused(step.now.plus(pause));
        SortedMap<NeighbourKey, Neighbour> changed = new TreeMap<>();
        for (EchoBurst.Result result : round.results()) {
            var key = new NeighbourKey(
                    round.link().interfaceName(), result.burst().target());
            Neighbour known = step.neighbours().byKey().get(key);
            if (known != null
                    && known.learned().equals(Optional.of(result.burst().mac()))) {
                Neighbour after = result.small() > 0 ? afterReply(step, known, paused) : afterLoss(step, known, paused);
                if (!after.equals(known)) {
                    changed.put(key, after);
                }
            }
        }
        step.setNeighbours(step.neighbours().with(changed));
    }

    private static Neighbour afterReply(StepContext step, Neighbour known, Ping.Paused paused) {
        if (known.ping() != Ping.Result.LOST) {
            return known.withPing(Ping.Result.REPLIED);
        }
        if (!known.suspect()) {
            // The host has responded to ARP or ND, so the loss was a false alarm.
            return known.withPing(paused);
        }
        return known.confirmed(step.now)
                .with(known.polling().evaluated(0, 0).with(Priority.ROUTINE))
                .withPing(Ping.Result.REPLIED);
    }

    private static Neighbour afterLoss(StepContext step, Neighbour known, Ping.Paused paused) {
        if (known.ping() == Ping.Result.REPLIED) {
            return known.suspected(step.now).withPing(Ping.Result.LOST);
        }
        // A silent host that has replied before is pinged until it returns.
        return known.ping() == Ping.Result.LOST && known.suspect() ? known : known.withPing(paused);
    }
}
