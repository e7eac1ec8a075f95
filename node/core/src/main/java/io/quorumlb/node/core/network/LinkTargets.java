package io.quorumlb.node.core.network;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.LinkCheck;
import io.quorumlb.node.core.network.state.LinkTarget;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the targets that {@link LinkFaults} checks, and the hosts whose responses show that a target is reachable. */
public final class LinkTargets {
    /** Longer than a heartbeat takes through a hub. */
    private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(2);

    private static final int HOSTS_PER_ROUND_MAX = 3;

    private LinkTargets() {}

    /** Returns the attached segments that are in use, each with the routers to its members, and then the next hops. */
    static List<LinkTarget> of(NodeSettings settings, Model model) {
        List<LinkTarget> targets = new ArrayList<>();
        for (Segment segment : model.segments().values()) {
            Attachment link = settings.segments().get(segment.name());
            if (link != null && isUsed(model, segment)) {
                Optional<String> name = Optional.of(segment.name());
                if (!segment.routed()) {
                    targets.add(new LinkTarget(link, name, Optional.empty()));
                }
                Stream.of(IpFamily.values())
                        .flatMap(family -> segment.router(family, settings.nextHops()).stream())
                        .filter(router -> members(model, segment)
                                .map(member -> model.nextHop(member, settings.nextHops()))
                                .anyMatch(router::equals))
                        .forEach(router -> targets.add(new LinkTarget(link, name, Optional.of(router))));
            }
        }
        settings.nextHops()
                .values()
                .forEach(hop -> targets.add(new LinkTarget(settings.uplink(), Optional.empty(), Optional.of(hop))));
        return targets;
    }

    /** Returns true if the segment has owned VIPs or members. May visit all of them. */
    public static boolean isUsed(Model model, Segment segment) {
        return model.ownedVips().containsValue(segment)
                || members(model, segment).findAny().isPresent();
    }

    private static Stream<Member> members(Model model, Segment segment) {
        return model.members().values().stream()
                .filter(member -> member.segmentId() == segment.id() && !member.retired());
    }

    /** Returns true if a response for the address counts. One for a VIP does not, because the local switch may send it. */
    static boolean includes(StepContext step, LinkTarget target, IpAddress host) {
        return target.router()
                .map(host::equals)
                .orElseGet(() -> step.neighbours().byKey().containsKey(key(target, host))
                        || peers(step, target).contains(host));
    }

    /** Returns the requests of a quiet round: at first one to the last responder, then also to peers. */
    static List<NeighbourRequest> requests(StepContext step, LinkCheck check) {
        LinkTarget target = check.target();
        List<IpAddress> others = target.router().map(List::of).orElseGet(() -> peers(step, target));
        return Stream.concat(check.responder().filter(host -> includes(step, target, host)).stream(), others.stream())
                .distinct()
                .flatMap(host -> NeighbourResolution.request(step, key(target, host)).stream())
                .limit(check.quietRounds() == 0 ? 1 : HOSTS_PER_ROUND_MAX)
                .toList();
    }

    /** Returns the peers' addresses in the target's segment, ordered by the chance of a response. */
    private static List<IpAddress> peers(StepContext step, LinkTarget target) {
        return step.gossip().peers().values().stream()
                .sorted(Comparator.comparing((PeerRecord peer) -> !isRecent(step, peer))
                        .thenComparing(peer -> !reaches(peer, target).orElse(true)))
                .flatMap(peer -> address(peer, target).stream())
                .toList();
    }

    /** Returns a peer's address in the target's segment. */
    static Optional<IpAddress> address(PeerRecord peer, LinkTarget target) {
        return peer.report()
                .flatMap(report -> target.segment().map(report.gateways().addresses()::get));
    }

    /** Returns true if a peer's report is current. */
    public static boolean isRecent(StepContext step, PeerRecord peer) {
        return peer.age(step.now)
                .filter(age -> age.compareTo(REPORT_AGE_MAX) < 0)
                .isPresent();
    }

    /** Returns whether the target responded to a peer; empty if the peer does not check it. */
    static Optional<Boolean> reaches(PeerRecord peer, LinkTarget target) {
        return peer.report().map(report -> report.gateways().linkChecks().get(target.name()));
    }

    static NeighbourKey key(LinkTarget target, IpAddress host) {
        return new NeighbourKey(target.link().interfaceName(), host);
    }
}
