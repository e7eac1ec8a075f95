package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.ProbeRound;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import io.quorumlb.node.core.takeover.state.WatchedAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Answers for the VIPs and source addresses of dead nodes while there is no quorum. Every node forwards every VIP and has
 * the copies of the connections, so a takeover changes no flow and commits nothing: the controller responds to ARP and ND
 * until another host does.
 *
 * <p>Each {@linkplain ProbeRounds round} probes the watched addresses, and {@link TakeoverRules} judges the responses.
 */
public final class ProvisionalTakeover {
    /** Limits the probes to 500 per second of each kind. Further addresses take turns. */
    private static final int ADDRESSES_PER_ROUND = 250;

    /** More than a node needs behind a router that passes every ping. */
    private static final int ROUNDS_BEFORE_COMPLAINT = 10;

    private final StepContext step;
    private final TakeoverRules rules;
    private final SortedMap<IpAddress, WatchedAddress> watched = new TreeMap<>();
    private final List<SegmentAddress> toAnnounce = new ArrayList<>();
    private Optional<String> veto;

    /** A segment whose router has invalidated the last round. */
    private Optional<String> silentRouter = Optional.empty();

    private ProvisionalTakeover(StepContext step) {
        this.step = step;
        this.rules = new TakeoverRules(step);
        this.veto = rules.veto();
    }

    public static void tick(StepContext step) {
        HeldAddresses.notePeerReleases(step);
        Optional<ProbeRound> round = step.takeover().round();
        if (round.isPresent() && !step.now.reached(round.get().endsAt())) {
            releaseContested(step, round.get());
            return;
        }
        round.ifPresent(ended -> {
            step.setTakeover(step.takeover().withRound(Optional.empty()));
            Baselines.record(step, ended);
        });
        if (TakeoverRules.lacksQuorum(step) || !step.takeover().watched().isEmpty()) {
            new ProvisionalTakeover(step).advance(round);
            return;
        }
        if (round.isPresent() || !step.takeover().obstacle().isEmpty()) {
            setObstacle(step, Baselines.obstacle(step).filter(_ -> Baselines.areNeeded(step)));
        }
        List<SegmentAddress> due = Baselines.due(step);
        if (!due.isEmpty()) {
            ProbeRounds.startBaselines(step, due);
        }
    }

    /** Releases the addresses for which another host has just responded. */
    private static void releaseContested(StepContext step, ProbeRound round) {
        if (round.direct().stream().anyMatch(step.takeover()::holds)) {
            SortedMap<IpAddress, WatchedAddress> next =
                    new TreeMap<>(step.takeover().watched());
            round.direct().forEach(address -> next.computeIfPresent(address, (_, known) -> known.released()));
            HeldAddresses.update(step, step.takeover().withWatched(next), List.of());
        }
    }

    /** Discards all evidence and stops answering: the cluster may have moved on during the pause. */
    public static void onResume(StepContext step) {
        HeldAddresses.update(
                step, step.takeover().withWatched(new TreeMap<>()).withSucceeded(new TreeMap<>()), List.of());
        step.setTakeover(step.takeover().withBaselines(new TreeMap<>()).withRound(Optional.empty()));
        StandaloneMode.onResume(step);
    }

    /** Evaluates the round that has ended, and starts the next. */
    private void advance(Optional<ProbeRound> ended) {
        noteLeader();
        selectAddresses();
        ended.ifPresent(this::evaluate);
        setObstacle(step, TakeoverRules.lacksQuorum(step) ? obstacle() : Optional.empty());
        var effort = new ProbeRounds.Effort(
                watched.values().stream().anyMatch(this::awaitsControls) ? EchoTrials.COPIES : 1,
                ended.filter(ProbeRound::hasLostControls).isPresent());
        List<SegmentAddress> probed = nextProbes();
        HeldAddresses.update(step, step.takeover().withWatched(watched), toAnnounce);
        if (!probed.isEmpty()) {
            ProbeRounds.start(step, Baselines.areNeeded(step) ? Baselines.targets(step) : List.of(), probed, effort);
        }
    }

    /** An address that has just been answered needs no more than one request per round. */
    private boolean awaitsControls(WatchedAddress known) {
        return (known.silentRounds() > 0 || known.probedInRound() == 0)
                && rules.lacksControls(known)
                && rules.isCovered(known.target());
    }

    private void noteLeader() {
        Optional<MonotonicTime> since = TakeoverRules.knowsOfLeader(step)
                ? step.takeover().leaderSince().or(() -> Optional.of(step.now))
                : Optional.empty();
        step.setTakeover(step.takeover().withLeaderSince(since));
    }

    /** Watches the addresses that the node holds and may keep, and without a veto those that it may take. */
    private void selectAddresses() {
        boolean seeks = TakeoverRules.lacksQuorum(step) && veto.isEmpty();
        if (!seeks && step.takeover().watched().isEmpty()) {
            return;
        }
        for (SegmentAddress target : SegmentAddresses.all(step)) {
            WatchedAddress known =
                    step.takeover().watched().getOrDefault(target.address(), WatchedAddress.first(target));
            if (known.held() && rules.mayKeep(target)) {
                watched.put(target.address(), known.of(target));
            } else if (seeks && rules.watches(target)) {
                watched.put(target.address(), known.held() ? WatchedAddress.first(target) : known.of(target));
            }
        }
    }

    private void evaluate(ProbeRound round) {
        Optional<SegmentAddress> alive = watched.values().stream()
                .map(WatchedAddress::target)
                .filter(target -> rules.showsCut(round, target))
                .findFirst();
        if (alive.isPresent()) {
            veto = Optional.of("reaches %s only through the router, so the network is cut"
                    .formatted(alive.get().owner()));
            // Each reply starts another attempt, so a lasting cut needs a far smaller chance of error.
            watched.replaceAll((_, known) -> known.released().withControls(-EchoTrials.CONTROLS_MIN));
            StandaloneMode.forgetContact(step);
            return;
        }

        watched.replaceAll((_, known) -> {
            if (rules.isAnswered(round, known.target())) {
                return known.released();
            }
            if (!rules.isValid(round, known.target())) {
                silentRouter = Optional.of(known.target().segment()).filter(round.echoed()::contains);
                return known.withoutEvidence();
            }
            return (known.probedInRound() == round.number() ? known.afterSilence() : known)
                    .withControls(known.controls() + TakeoverRules.passedControls(round, known.target()));
        });
        if (TakeoverRules.lacksQuorum(step) && veto.isEmpty()) {
            take(round, SegmentAddress.Kind.VIP);
            if (servesVip()) {
                take(round, SegmentAddress.Kind.SOURCE);
            }
        }
        watched.values().stream()
                .filter(known -> known.probedInRound() == round.number() && HeldAddresses.isAnnouncementDue(known))
                .forEach(known -> toAnnounce.add(known.target()));
    }

    private void take(ProbeRound round, SegmentAddress.Kind kind) {
        watched.replaceAll((_, known) -> !known.held()
                        && known.target().kind() == kind
                        && known.probedInRound() == round.number()
                        && rules.mayTake(known, round)
                ? known.taken()
                : known);
    }

    /** A node without a VIP gets no requests, so it needs no replies. */
    private boolean servesVip() {
        return step.takeover().standalone().forced()
                || rules.ownsVip()
                || watched.values().stream()
                        .anyMatch(known -> known.held() && known.target().isVip());
    }

    /** Returns the first reason why this node leaves a VIP or a source address unserved. */
    private Optional<String> obstacle() {
        NodeId self = step.settings().self();
        return veto.or(this::missingBaseline)
                .or(() -> silentRouter.map(segment ->
                        TakeoverRules.needsCommand(self, "gets no response from a router in segment " + segment)))
                .or(this::missingMembers)
                .or(this::missingControls)
                .or(() -> StandaloneMode.withheldRoutes(step));
    }

    private Optional<String> missingMembers() {
        return watched.values().stream()
                .filter(known -> !known.held() && known.silentRounds() > 0)
                .map(WatchedAddress::target)
                .filter(target -> target.isVip() && !rules.reachesMember(target.address()))
                .findFirst()
                .map(target -> "reaches no member of VIP " + target.address());
    }

    private Optional<String> missingControls() {
        return watched.values().stream()
                .filter(known -> known.target().isVip() && rules.lacksControls(known))
                .filter(known -> known.silentRounds() >= ROUNDS_BEFORE_COMPLAINT)
                .findFirst()
                .map(known -> TakeoverRules.needsCommand(
                        step.settings().self(),
                        "cannot tell dead peers from a cut, because the router of segment %s drops its pings"
                                .formatted(known.target().segment())));
    }

    private Optional<String> missingBaseline() {
        return watched.values().stream()
                .filter(known -> !known.held())
                .map(WatchedAddress::target)
                .filter(target -> target.isVip() && !rules.isCovered(target))
                .findFirst()
                .map(target -> TakeoverRules.needsCommand(
                        step.settings().self(),
                        Baselines.obstacle(step)
                                .orElse("has not seen %s respond since its start or last pause"
                                        .formatted(target.owner()))));
    }

    /** Returns the addresses of the next round: all source addresses, which show a cut, and the VIPs that have waited longest. */
    private List<SegmentAddress> nextProbes() {
        long round = step.takeover().rounds() + 1;
        List<SegmentAddress> next = watched.values().stream()
                .sorted(Comparator.comparing(
                                (WatchedAddress known) -> known.target().isVip())
                        .thenComparingLong(WatchedAddress::probedInRound))
                .limit(ADDRESSES_PER_ROUND
                        + watched.values().stream()
                                .filter(known -> !known.target().isVip())
                                .count())
                .map(WatchedAddress::target)
                .toList();
        next.forEach(target -> watched.computeIfPresent(target.address(), (_, known) -> known.probedIn(round)));
        return next;
    }

    private static void setObstacle(StepContext step, Optional<String> obstacle) {
        String text = obstacle.filter(
                        _ -> !step.log().cluster().model().listeners().isEmpty())
                .orElse("");
        if (!text.equals(step.takeover().obstacle())) {
            step.setTakeover(step.takeover().withObstacle(text));
            step.markDirty();
        }
    }
}
