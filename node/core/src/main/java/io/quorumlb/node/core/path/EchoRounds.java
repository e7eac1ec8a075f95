package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.path.state.EchoTarget;
import io.quorumlb.node.core.path.state.LinkLoad;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.LinkVerdict;
import io.quorumlb.node.core.path.state.LinkVerdict.Comparison;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.PhasedSchedule;
import io.quorumlb.ovs.packet.EchoBurst;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Measures the loss and the largest packet on each link, with echo requests to the peers' hosts. Rounds are rare and
 * small until a request is lost. All nodes then measure with every heartbeat, and {@linkplain LinkComparison compare}.
 */
public final class EchoRounds {
    private static final Duration ROUTINE_PERIOD = Duration.ofSeconds(4);
    private static final int ROUTINE_REQUESTS = 6;
    private static final int SUSPECT_REQUESTS = 24;
    private static final int MEMBER_REQUESTS = 2;

    /** The time without a lost request that ends a suspicion. */
    private static final Duration SUSPECT_FOR = Duration.ofSeconds(10);

    /** A later reply has waited in a queue or for a CPU. Congestion delays packets, and a faulty port does not. */
    private static final Duration DELAY_MAX = Duration.ofMillis(100);

    private static final Duration REPORT_PERIOD = Duration.ofSeconds(2);

    /** Both outlast the report period, so that the peers' results cover a fault that all nodes share. */
    private static final int LOSS_ROUNDS = 10;

    private static final int SIZE_ROUNDS = 7;

    private EchoRounds() {}

    public static void tick(StepContext step) {
        if (!step.now.reached(step.gossip().nextHeartbeat()) || isQuiet(step)) {
            return;
        }
        SortedMap<String, Attachment> attachments = EchoHosts.links(step);
        if (!attachments.keySet().equals(step.paths().links().keySet())) {
            SortedMap<String, LinkQuality> kept = new TreeMap<>(step.paths().links());
            step.markDirtyIf(kept.keySet().retainAll(attachments.keySet()));
            step.setPaths(step.paths().withLinks(kept));
        }
        SortedMap<NodeId, NodeReport> peers = PeerReports.current(step);
        boolean started = false;
        for (var entry : attachments.entrySet()) {
            LinkQuality link = step.paths().links().get(entry.getKey());
            if (link == null || !link.attachment().equals(entry.getValue())) {
                link = LinkQuality.start(entry.getValue(), step.now);
            }
            boolean frequent = link.suspects() || isAsked(step, entry.getKey(), peers);
            if (frequent || step.now.reached(link.nextRound())) {
                start(step, entry.getKey(), link, peers, frequent);
                started = true;
            }
        }
        if (started) {
            PathScheduler.update(step, step.paths().schedule().withSizesDue(List.of()));
        }
    }

    /** Returns true between two routine rounds, unless some node suspects a link. */
    private static boolean isQuiet(StepContext step) {
        for (LinkQuality link : step.paths().links().values()) {
            if (link.report().suspects() || step.now.reached(link.nextRound())) {
                return false;
            }
        }
        return !step.paths().links().isEmpty() && !PeerReports.anyMatch(step.gossip(), PathReport::suspects);
    }

    /** Returns true if a peer needs this node's results for its comparison. */
    private static boolean isAsked(StepContext step, String name, SortedMap<NodeId, NodeReport> peers) {
        return reports(name, peers).stream().anyMatch(PathReport.Link::suspects) && EchoHosts.isReference(step, peers);
    }

    private static List<PathReport.Link> reports(String name, SortedMap<NodeId, NodeReport> peers) {
        return peers.values().stream()
                .map(peer -> peer.gateways().paths().links().getOrDefault(name, PathReport.Link.UNKNOWN))
                .toList();
    }

    private static void start(
            StepContext step, String name, LinkQuality link, SortedMap<NodeId, NodeReport> peers, boolean frequent) {
        SortedMap<IpAddress, EchoTarget> targets = new TreeMap<>();
        new EchoHosts(step, name, link)
                .choose(peers, frequent || link.isLimited())
                .forEach((address, host) -> {
                    EchoTarget known = link.targets().get(address);
                    targets.put(address, known == null ? EchoTarget.of(host) : known.withHost(host));
                });
        MonotonicTime next =
                PhasedSchedule.next(step.now, step.settings().self().value(), ROUTINE_PERIOD);
        step.setPaths(step.paths()
                .withLink(name, link.with().targets(targets).nextRound(next).build()));
        Optional<InterfaceAddress> own = step.network()
                .view()
                .map(view -> view.interfaces().get(link.attachment().interfaceName()));
        if (own.isEmpty()) {
            return;
        }
        List<EchoBurst> bursts = new ArrayList<>();
        for (EchoTarget target : targets.values()) {
            IpAddress destination = target.destination();
            NeighbourResolution.nearest(own.get().addresses(), destination)
                    .ifPresent(source -> bursts.add(new EchoBurst(
                            source, destination, target.host().mac(), requests(target, frequent), target.sizes())));
        }
        step.emit(new NodeEffect.SendEchoes(
                EchoBurst.Purpose.LINK_QUALITY, link.attachment(), own.get().mac(), bursts));
    }

    private static int requests(EchoTarget target, boolean frequent) {
        if (target.host().role() == EchoTarget.Role.MEMBER || (target.silentRounds() > 1 && !target.responds())) {
            return target.responds() ? ROUTINE_REQUESTS : MEMBER_REQUESTS;
        }
        // Only a long burst shows whether a host still limits its replies.
        boolean retries = target.silentRounds() > 0
                && target.destination().equals(target.host().address());
        return frequent || retries ? SUSPECT_REQUESTS : ROUTINE_REQUESTS;
    }

    /** Returns true if every request has got its reply, as in the round before. */
    public static boolean changesNothing(NodeState state, NodeEvent.EchoesFinished round) {
        return state.paths().links().values().stream()
                        .allMatch(link -> link.report().mtu() > 0
                                && link.report().echoes().isEmpty())
                && round.results().stream()
                        .allMatch(result -> result.small() == result.burst().small()
                                && result.burst().sizes().stream().allMatch(size -> size <= result.largest()));
    }

    public static void onFinished(StepContext step, NodeEvent.EchoesFinished round) {
        step.paths().links().forEach((name, before) -> {
            if (before.attachment().equals(round.link())) {
                SortedMap<NodeId, NodeReport> peers = PeerReports.current(step);
                LinkQuality counted = count(step, before, round, reports(name, peers));
                LinkQuality after = publish(step, counted, round.reading().mtu(), isAsked(step, name, peers));
                step.setPaths(step.paths().withLink(name, after));
                log(step, before.loss(), after.loss());
                log(step, before.size(), after.size());
            }
        });
    }

    private static LinkQuality count(
            StepContext step, LinkQuality before, NodeEvent.EchoesFinished round, List<PathReport.Link> peers) {
        boolean lost = round.results().stream().anyMatch(result -> isLoss(before, result));
        LinkLoad load =
                before.load().after(round.reading(), !lost && before.lostAt().isEmpty(), step.now);
        Optional<MonotonicTime> lostAt =
                lost ? Optional.of(step.now) : before.lostAt().filter(at -> !step.now.reached(at.plus(SUSPECT_FOR)));
        SortedMap<IpAddress, EchoTarget> targets = new TreeMap<>(before.targets());
        if (lostAt.isPresent() != before.lostAt().isPresent()) {
            // The requests from before a suspicion would dilute its loss.
            targets.replaceAll((_, target) -> target.withoutCounts());
        }
        var link = before.with().load(load).lostAt(lostAt);
        if (load.isSurging() && lostAt.isPresent()) {
            return link.targets(targets).build();
        }
        for (EchoBurst.Result result : round.results()) {
            if (result.slowest().compareTo(DELAY_MAX) <= 0) {
                targets.replaceAll((_, target) -> isFor(target, result) ? target.after(result) : target);
            }
        }
        LinkQuality counted = link.targets(targets).build();
        int mtu = round.reading().mtu();
        var members = new MemberMtus(step, before.attachment(), mtu);
        Optional<String> mismatch = members.mismatch();
        step.markDirtyIf(!mismatch.equals(before.mismatch()));
        return link.loss(judgeLoss(counted, peers, lost))
                .size(judgeSize(counted, peers, mtu, members))
                .mismatch(mismatch)
                .build();
    }

    private static boolean isFor(EchoTarget target, EchoBurst.Result result) {
        IpAddress address = result.burst().target();
        return target.host().address().equals(address)
                || target.host().gateway().equals(Optional.of(address));
    }

    /** A target with few replies or none is down or has a firewall, which says nothing about loss. */
    private static boolean isLoss(LinkQuality link, EchoBurst.Result result) {
        return EchoTarget.isUnrestricted(result)
                && result.small() < result.burst().small()
                && link.targets().values().stream()
                        .anyMatch(
                                target -> isFor(target, result) && target.host().role() != EchoTarget.Role.MEMBER);
    }

    private static LinkVerdict judgeLoss(LinkQuality link, List<PathReport.Link> peers, boolean lost) {
        Comparison loss = LinkComparison.loss(link, peers);
        return link.loss()
                .after(
                        // Only a loss that continues confirms the verdict.
                        loss == Comparison.WORSE && !lost ? Comparison.UNKNOWN : loss,
                        LOSS_ROUNDS,
                        () -> link.loss().confirmed()
                                ? link.loss().reason()
                                : "loses at least %d %% of its round trips on %s"
                                        .formatted(
                                                LinkComparison.lossPercent(link),
                                                link.attachment().interfaceName()));
    }

    private static LinkVerdict judgeSize(LinkQuality link, List<PathReport.Link> peers, int mtu, MemberMtus members) {
        String where = link.attachment().interfaceName();
        OptionalInt missing = LinkComparison.missingMtu(mtu, members::need, peers);
        return link.size()
                .after(
                        missing.isPresent() ? Comparison.WORSE : LinkComparison.size(link, peers),
                        SIZE_ROUNDS,
                        () -> missing.isPresent()
                                ? "has an MTU of %d on %s, while a peer has %d"
                                        .formatted(mtu, where, missing.getAsInt())
                                : "loses the IP packets above %d bytes on %s, whose MTU is %d"
                                        .formatted(LinkComparison.largest(link), where, mtu));
    }

    /** Gossips the results only while some node needs them, and then at most once per period. */
    private static LinkQuality publish(StepContext step, LinkQuality link, int mtu, boolean asked) {
        SortedMap<IpAddress, PathReport.Echoes> echoes = new TreeMap<>();
        if (link.suspects() || asked) {
            link.references().forEach(target -> echoes.put(target.host().address(), target.report()));
        }
        var report = new PathReport.Link(mtu, link.suspects(), echoes);
        PathReport.Link last = link.report();
        boolean onlyCounts = mtu == last.mtu()
                && report.suspects() == last.suspects()
                && echoes.keySet().equals(last.echoes().keySet());
        if (report.equals(last)
                || (onlyCounts && !step.now.reached(link.reportedAt().plus(REPORT_PERIOD)))) {
            return link;
        }
        step.markDirtyIf(!onlyCounts);
        return link.with().report(report).reportedAt(step.now).build();
    }

    private static void log(StepContext step, LinkVerdict before, LinkVerdict after) {
        if (after.confirmed() && !before.confirmed()) {
            step.logEvent(
                    Severity.WARNING, "link-degraded", "a link is worse than a peer's reason=\"%s\"", after.reason());
        } else if (before.confirmed() && !after.confirmed()) {
            step.logEvent(Severity.INFO, "link-restored", "a link is sound again was=\"%s\"", before.reason());
        }
    }
}
