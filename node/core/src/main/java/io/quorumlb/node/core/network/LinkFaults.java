package io.quorumlb.node.core.network;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.LinkCheck;
import io.quorumlb.node.core.network.state.LinkChecks;
import io.quorumlb.node.core.network.state.LinkFault;
import io.quorumlb.node.core.network.state.LinkTarget;
import io.quorumlb.node.core.state.Hubs;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Detects the segments and routers that this node cannot reach, independently of the pools' health checks. One round
 * runs with each heartbeat. A router's first rounds are quicker, and make the peers test it too.
 *
 * <p>The responses to {@link NeighbourResolution} show that a link works, so this class sends ARP or ND requests only
 * when they are missing. Silence alone does not show who is at fault. It counts against this node only while a peer
 * reports that it gets responses, so dead peers and a loss that all nodes share cause no fault.
 */
public final class LinkFaults {
    /** Longer than the usual period of the neighbour resolution. The third round after a response is the first quiet one. */
    private static final Duration QUIET_AFTER = Duration.ofMillis(1250);

    /**
     * If all nodes lose a target at once, a peer's last response comes up to 1.5 s after this node's, and the peer
     * reports it for 2 s. Only a later report shows that the loss is not shared.
     */
    private static final Duration SHARED_LOSS_SKEW = Duration.ofMillis(3500);

    private static final int MISSES_MIN = 4;

    /** The last of them only waits for the response to the sixth retry. */
    private static final int QUICK_ROUNDS = 7;

    /** The retries within which a peer learns of this node's silence, tests the router and reports the result. */
    private static final int PEER_TEST_RETRIES = 4;

    /** About 3 s, which outlasts a bond's failover and the repair of tc filters. */
    private static final int DOWN_ROUNDS_MIN = 6;

    /** A lasting silence gets requests only in one of this many rounds. */
    private static final int RETRY_ROUNDS = 4;

    private LinkFaults() {}

    /** Returns the confirmed faults: those of segments, then those of the uplink. */
    public static List<LinkFault> of(NodeState state) {
        return state.network().links().all().stream()
                .flatMap(check -> check.fault().stream())
                .distinct()
                .toList();
    }

    /** Records the responses. A host's own requests do not show that it receives this node's frames. */
    public static void onUpdates(StepContext step, List<NeighbourUpdate> updates, MonotonicTime receivedAt) {
        step.setLinkChecks(step.network().links().map(check -> {
            for (NeighbourUpdate update : updates) {
                if (update.origin() == NeighbourUpdate.Origin.NETWORK
                        && update.interfaceName().equals(check.target().link().interfaceName())
                        && LinkTargets.includes(step, check.target(), update.address())) {
                    return check.afterResponse(update.address(), receivedAt);
                }
            }
            return check;
        }));
    }

    /** Discards the misses on the requests' interfaces. A local error, such as a lack of sockets, does not stop the switch. */
    public static void onRequestsNotSent(StepContext step, List<NeighbourRequest> requests) {
        List<String> interfaces =
                requests.stream().map(NeighbourRequest::interfaceName).toList();
        step.setLinkChecks(step.network()
                .links()
                .map(check ->
                        interfaces.contains(check.target().link().interfaceName()) ? check.withMisses(0) : check));
    }

    public static void tick(StepContext step) {
        boolean periodic = step.now.reached(step.gossip().nextHeartbeat());
        LinkChecks known = step.network().links();
        List<NeighbourRequest> requests = new ArrayList<>();
        LinkChecks next = (periodic ? currentChecks(step) : known).map(check -> {
            LinkCheck checked = check.target().router().isPresent()
                    ? checkRouter(step, check, periodic, requests)
                    : periodic && isQuiet(step, check, QUIET_AFTER) ? quietRound(step, check, requests) : check;
            return periodic || checked.lost() != check.lost() ? updateFault(step, checked) : checked;
        });
        if (next.equals(known)) {
            return;
        }
        List<LinkFault> before = of(step.state());
        step.setLinkChecks(next);
        step.markDirtyIf(!next.report().equals(known.report()));
        List<LinkFault> after = of(step.state());
        if (!after.equals(before)) {
            newReasons(before, after)
                    .forEach(reason -> step.logEvent(
                            Severity.WARNING, "link-fault", "a network is unreachable reason=\"%s\"", reason));
            newReasons(after, before)
                    .forEach(reason -> step.logEvent(
                            Severity.INFO, "link-fault-ended", "a link fault has ended reason=\"%s\"", reason));
            step.markDirty();
        }
    }

    /** Returns true if every router that has ever responded has done so since the given time, and tests the others. */
    public static boolean checkRoutersSince(StepContext step, MonotonicTime time) {
        Predicate<LinkCheck> open = check -> check.target().router().isPresent()
                && check.responder().isPresent()
                && !check.respondedAt().reached(time);
        if (step.network().links().all().stream().noneMatch(open)) {
            return true;
        }
        List<NeighbourRequest> requests = new ArrayList<>();
        step.setLinkChecks(step.network()
                .links()
                .map(check -> open.test(check) && check.testedAt().isEmpty() ? test(step, check, requests) : check));
        return false;
    }

    private static LinkCheck test(StepContext step, LinkCheck check, List<NeighbourRequest> requests) {
        send(step, LinkTargets.requests(step, check), requests);
        return check.withTestedAt(Optional.of(step.now));
    }

    /** Reports the times of the routers' quick rounds. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        step.network()
                .links()
                .all()
                .forEach(check -> nextQuickRound(step, check).ifPresent(timer));
    }

    private static List<String> newReasons(List<LinkFault> known, List<LinkFault> faults) {
        return faults.stream()
                .filter(fault -> !known.contains(fault))
                .map(LinkFault::reason)
                .distinct()
                .toList();
    }

    private static LinkChecks currentChecks(StepContext step) {
        LinkChecks known = step.network().links();
        Model model = step.log().cluster().model();
        var inputs = DecisionInputs.of(model, step.settings());
        if (inputs.isSameAs(known.inputs())) {
            return known;
        }
        return new LinkChecks(
                inputs,
                LinkTargets.of(step.settings(), model).stream()
                        .map(target -> known.all().stream()
                                .filter(check -> check.target().equals(target))
                                .findFirst()
                                .orElseGet(() -> LinkCheck.start(target, step.now)))
                        .toList());
    }

    /** The router of a segment may also be a next hop, and needs only one request. */
    private static void send(StepContext step, List<NeighbourRequest> due, List<NeighbourRequest> sent) {
        ArpBudget.send(
                step, due.stream().filter(request -> !sent.contains(request)).toList());
        sent.addAll(due);
    }

    private static boolean isQuiet(StepContext step, LinkCheck check, Duration time) {
        return step.now.reached(check.respondedAt().plus(time));
    }

    /** Tests a router that is quiet here or for another peer. Its quiet rounds begin if the test gets no response. */
    private static LinkCheck checkRouter(
            StepContext step, LinkCheck known, boolean periodic, List<NeighbourRequest> requests) {
        long doubts = step.gossip().peers().values().stream()
                .filter(peer -> !LinkTargets.reaches(peer, known.target()).orElse(true))
                .count();
        LinkCheck check = known.withDoubts(doubts);
        if (check.testedAt().isEmpty()) {
            if (doubts <= known.doubts() && !isQuiet(step, check, routerQuiet(step, check))) {
                return check;
            }
            return test(step, check, requests);
        }
        return nextQuickRound(step, check).map(step.now::reached).orElse(periodic)
                ? quietRound(step, check, requests)
                : confirm(step, check);
    }

    /** The routers of an address family share the tests, because they share the ARP budget. */
    private static Duration routerQuiet(StepContext step, LinkCheck check) {
        long routers = step.network().links().all().stream()
                .flatMap(other -> other.target().router().stream())
                .filter(router ->
                        router.family() == check.target().router().orElseThrow().family())
                .distinct()
                .count();
        Duration each = TrafficTimers.of(step).routerQuiet(step.counters().underTraffic());
        return Collections.min(List.of(each.multipliedBy(Math.max(1, routers)), QUIET_AFTER));
    }

    private static Optional<MonotonicTime> nextQuickRound(StepContext step, LinkCheck check) {
        return check.testedAt()
                .filter(_ -> check.target().router().isPresent() && check.quietRounds() < QUICK_ROUNDS)
                .map(test -> (check.quietRounds() == 0 ? test : check.roundAt())
                        .plus(TrafficTimers.of(step)
                                .routerRetry()
                                .dividedBy(check.quietRounds() == QUICK_ROUNDS - 1 ? 2 : 1)));
    }

    private static LinkCheck quietRound(StepContext step, LinkCheck check, List<NeighbourRequest> requests) {
        boolean evidence = evidenceAge(step, check).isPresent();
        boolean due = evidence || check.quietRounds() == 0 || check.quietRounds() % RETRY_ROUNDS == 1;
        List<NeighbourRequest> sent = due ? LinkTargets.requests(step, check) : List.of();
        send(step, sent, requests);
        LinkCheck next = check.with()
                .quietRounds(check.quietRounds() + 1)
                .quietSince(check.quietRounds() == 0 ? step.now : check.quietSince())
                .roundAt(step.now)
                .misses(evidence && !sent.isEmpty() ? check.misses() + 1 : 0)
                .build();
        return confirm(step, next);
    }

    /** A confirmed loss outlasts the peer that confirmed it, so that the peer's failure does not make this node look fit. */
    private static LinkCheck confirm(StepContext step, LinkCheck check) {
        boolean router = check.target().router().isPresent();
        if (check.misses() < (router ? QUICK_ROUNDS : MISSES_MIN)) {
            return check;
        }
        // A peer tests the router as soon as it learns of this node's silence.
        MonotonicTime unshared = router
                        && step.log().cluster().supports(Feature.FAILOVER_TIME)
                        && !Hubs.of(step).isSpoke()
                        && isChecked(step, check)
                ? check.quietSince().plus(TrafficTimers.of(step).routerRetry().multipliedBy(PEER_TEST_RETRIES))
                : check.respondedAt().plus(SHARED_LOSS_SKEW);
        return evidenceAge(step, check)
                        .filter(age -> step.now.reached(unshared.plus(age)))
                        .isPresent()
                ? check.withLost(true)
                : check;
    }

    private static boolean isChecked(StepContext step, LinkCheck check) {
        return step.gossip().peers().values().stream()
                .anyMatch(peer -> LinkTargets.reaches(peer, check.target()).isPresent());
    }

    /** A dedicated link is also silent while the switch is down or empty, which the node reports by itself. */
    private static boolean hasFlows(StepContext step) {
        return step.datapath()
                .snapshot()
                .filter(snapshot -> !snapshot.own().isEmpty())
                .isPresent();
    }

    /** Returns the age of the newest evidence that the target should respond; empty if there is none. */
    private static Optional<Duration> evidenceAge(StepContext step, LinkCheck check) {
        if (check.lost() || !hasFlows(step)) {
            return Optional.empty();
        }
        LinkTarget target = check.target();
        if (!isChecked(step, check)) {
            // A router that has responded before should still do so.
            return target.router().flatMap(_ -> check.responder()).map(_ -> Duration.ZERO);
        }
        return step.gossip().peers().values().stream()
                .filter(peer -> LinkTargets.isRecent(step, peer)
                        && LinkTargets.reaches(peer, target).orElse(false))
                .flatMap(peer -> peer.age(step.now).stream())
                .min(Duration::compareTo);
    }

    private static LinkCheck updateFault(StepContext step, LinkCheck check) {
        LinkTarget target = check.target();
        Optional<String> down = checkCarrier(step.datapath(), target.link())
                .or(() -> SharedLinkCheck.disconnected(step.network().view(), target.link()));
        long rounds = down.isPresent() ? check.downRounds() + 1 : 0;
        Optional<String> reason = down.filter(_ -> rounds >= DOWN_ROUNDS_MIN)
                .or(() -> check.lost() ? Optional.of(target.describeSilence()) : Optional.empty());
        return check.with().downRounds(rounds).fault(reason.map(target::fault)).build();
    }

    /** Returns a message if the link has no carrier now. */
    public static Optional<String> checkCarrier(SwitchState datapath, Attachment link) {
        return datapath.setup().isLinkDown(link.port())
                ? Optional.of("the link of port %s is down".formatted(link.port()))
                : Optional.empty();
    }
}
