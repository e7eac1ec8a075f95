package io.quorumlb.node.core.takeover;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.state.TrafficTimers;
import io.quorumlb.node.core.takeover.state.EchoTrial;
import io.quorumlb.node.core.takeover.state.ProbeRound;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import io.quorumlb.node.core.takeover.state.WatchedAddress;
import io.quorumlb.node.core.time.EvenChoice;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import io.quorumlb.ovs.packet.RoutedEcho;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Probes addresses in two ways: by ARP or ND, and by an echo request that the router must route back into the segment.
 * The second reaches a live owner across a cut between the nodes.
 */
public final class ProbeRounds {
    /** Longer than the timeout of an echo request. */
    static final Duration LENGTH = Duration.ofMillis(500);

    /** For this time after a node's last heartbeat, the rounds follow the failover time. */
    private static final Duration URGENT_FOR = Duration.ofSeconds(2);

    private ProbeRounds() {}

    /** The redundancy with which a round sends its control requests through the router. */
    record Effort(int copies, boolean afterLoss) {}

    /** Starts a round that only tries the probes on live nodes. */
    static void startBaselines(StepContext step, List<SegmentAddress> baselines) {
        start(step, baselines, List.of(), new Effort(1, false));
    }

    /** Starts a round. It also resolves the routers, whose responses show that this node's link works. */
    static void start(StepContext step, List<SegmentAddress> baselines, List<SegmentAddress> probed, Effort effort) {
        long number = step.takeover().rounds() + 1;
        SortedMap<String, List<IpAddress>> bySegment = new TreeMap<>();
        Stream.concat(baselines.stream(), probed.stream())
                .forEach(target -> bySegment
                        .computeIfAbsent(target.segment(), _ -> new ArrayList<>())
                        .add(target.address()));
        SortedMap<String, EchoTrial> trials = new TreeMap<>();
        bySegment.forEach((segment, addresses) -> {
            List<SegmentAddress> watched = step.takeover().watched().values().stream()
                    .map(WatchedAddress::target)
                    .filter(target -> target.segment().equals(segment))
                    .toList();
            Optional<EchoTrial> trial = EchoTrials.plan(step, segment, watched, effort.copies());
            trial.ifPresent(it -> trials.put(segment, it));
            List<IpAddress> introduced = trial.stream()
                    .flatMap(it -> it.controls().stream())
                    .filter(control -> effort.afterLoss() && EchoTrials.needsIntroduction(step, control))
                    .toList();
            send(step, number, segment, addresses, introduced, EchoTrials.order(step, number, trial, addresses));
        });
        // With a fixed period, another sender with the same period could take every token of a rate limit.
        int jitter = effort.afterLoss()
                ? EvenChoice.pick(step.settings().self().value(), number, (int) LENGTH.toMillis())
                : 0;
        var round = new ProbeRound(
                number,
                step.now.plus(length(step).plusMillis(jitter)),
                baselines,
                trials,
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeSet<>());
        step.setTakeover(
                step.takeover().with().rounds(number).round(Optional.of(round)).build());
    }

    private static Duration length(StepContext step) {
        boolean urgent = step.gateways().paths().keySet().stream()
                .anyMatch(node -> PeerPathProbe.isDead(step, node)
                        && PeerPathProbe.silence(step, node).compareTo(URGENT_FOR) < 0);
        return urgent ? TrafficTimers.of(step).round() : LENGTH;
    }

    private static void send(
            StepContext step,
            long number,
            String segment,
            List<IpAddress> resolved,
            List<IpAddress> introduced,
            List<IpAddress> pinged) {
        Attachment link = SegmentAddresses.link(step, segment);
        List<NeighbourRequest> requests = Stream.concat(
                        resolved.stream(), SegmentAddresses.routers(step, segment).stream())
                .flatMap(address -> request(step, link, address).stream())
                .toList();
        if (requests.isEmpty()) {
            return;
        }
        List<AddressFrame> introductions = introduced.stream()
                .flatMap(own -> SegmentAddresses.router(step, segment, own.family())
                        .flatMap(router -> echo(step, segment, own).map(echo -> echo.introduction(router)))
                        .stream())
                .toList();
        List<RoutedEcho> echoes = pinged.stream()
                .flatMap(address -> echo(step, segment, address).stream())
                .toList();
        step.emit(new NodeEffect.ResolveNeighbours(requests));
        Duration timeout = length(step).multipliedBy(3).dividedBy(5);
        step.emit(new NodeEffect.SendRoutedEchoes(number, segment, link, introductions, echoes, timeout));
    }

    private static Optional<RoutedEcho> echo(StepContext step, String segment, IpAddress target) {
        Attachment link = SegmentAddresses.link(step, segment);
        return SegmentAddresses.router(step, segment, target.family())
                .flatMap(router -> step.neighbours().mac(link.interfaceName(), router))
                .flatMap(router -> request(step, link, target)
                        .map(own -> new RoutedEcho(router, own.mac(), own.source(), target)));
    }

    private static Optional<NeighbourRequest> request(StepContext step, Attachment link, IpAddress address) {
        return NeighbourResolution.request(step, new NeighbourKey(link.interfaceName(), address));
    }

    /** Records the ARP and ND packets of other hosts. One for a held address must end the hold at once. */
    public static void onUpdates(StepContext step, List<NeighbourUpdate> updates) {
        step.takeover().round().ifPresent(round -> {
            SortedSet<IpAddress> direct = new TreeSet<>(round.direct());
            boolean contested = false;
            for (NeighbourUpdate update : updates) {
                boolean watched = step.takeover().watched().containsKey(update.address());
                // A router's own request does not show that it receives this node's frames.
                boolean counts = update.origin() == NeighbourUpdate.Origin.NETWORK
                        || (watched && update.origin() == NeighbourUpdate.Origin.UNSOLICITED);
                if (counts && !isOwn(step, update.mac())) {
                    direct.add(update.address());
                    contested |= step.takeover().holds(update.address());
                }
            }
            step.markDirtyIf(contested);
            update(step, round.withDirect(direct));
        });
    }

    private static boolean isOwn(StepContext step, MacAddress mac) {
        return step.network().view().stream()
                .flatMap(view -> view.interfaces().values().stream())
                .anyMatch(own -> own.mac().equals(mac));
    }

    public static void onEchoes(StepContext step, NodeEvent.RoutedEchoesFinished result) {
        step.takeover()
                .round()
                .filter(round -> round.number() == result.round())
                .ifPresent(round -> {
                    SortedMap<IpAddress, Integer> routed = new TreeMap<>(round.routed());
                    result.replied().forEach(sender -> routed.merge(sender, 1, Integer::sum));
                    SortedSet<String> echoed = new TreeSet<>(round.echoed());
                    echoed.add(result.segment());
                    update(step, round.withRouted(routed).withEchoed(echoed));
                });
    }

    /** Discards a round's results if a local error has kept one of its requests from being sent. */
    public static void onRequestsNotSent(StepContext step) {
        // No result of its echo requests matches this number.
        step.takeover()
                .round()
                .ifPresent(round -> update(step, round.withNumber(0).withEchoed(new TreeSet<>())));
    }

    /** Reports the end of a round that may take an address over. */
    public static void timers(StepContext step, Consumer<MonotonicTime> timer) {
        if (!step.takeover().watched().isEmpty()) {
            step.takeover().round().map(ProbeRound::endsAt).ifPresent(timer);
        }
    }

    private static void update(StepContext step, ProbeRound round) {
        step.setTakeover(step.takeover().withRound(Optional.of(round)));
    }
}
