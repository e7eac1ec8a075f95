package io.quorumlb.node.core.network;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.state.Reachability;
import io.quorumlb.node.core.network.state.LinkCheck;
import io.quorumlb.node.core.network.state.LinkTarget;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.NeighbourRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells whether this node is cut off from the network that leads to a member: the member's segment, or its router.
 * Unlike {@link LinkFaults}, it does not ask whose fault that is.
 *
 * <p>Silence shows an isolation only if a host that is no member should respond. Otherwise the members may all be dead.
 */
public final class Isolation {
    /** Two heartbeats. */
    private static final Duration PEER_SILENCE = Duration.ofSeconds(1);

    private static final int HOSTS_PER_KIND = 2;

    private final StepContext step;

    /** Empty on a witness, and for a network that has never responded. */
    private final Optional<LinkCheck> check;

    private Isolation(StepContext step, Optional<LinkCheck> check) {
        this.step = step;
        this.check = check;
    }

    /** Returns this node's state on the way to a member. */
    public static Isolation of(StepContext step, Member member) {
        Model model = step.log().cluster().model();
        Optional<String> segment = model.segments().find(member.segmentId()).map(Segment::name);
        Optional<IpAddress> router = segment.map(
                        _ -> model.nextHop(member, step.settings().nextHops()))
                .filter(hop -> !hop.equals(member.key().address()));
        return new Isolation(
                step,
                step.network().links().all().stream()
                        .filter(check -> segment.isPresent()
                                && check.target().segment().equals(segment)
                                && check.target().router().equals(router)
                                && check.responder().isPresent())
                        .findFirst());
    }

    /** Returns true if the link is down, or the hosts or racks that should respond do not. */
    public boolean holds() {
        return routedPaths().anyMatch(Reachability::lost)
                || check.filter(link -> link.downRounds() > 0 || (link.isSilent(step.now) && hasReferences(link)))
                        .isPresent();
    }

    /** Returns the end of the last isolation; empty if there was none. */
    public Optional<MonotonicTime> endedAt() {
        return Stream.concat(
                        check.flatMap(LinkCheck::restoredAt).stream(),
                        routedPaths().flatMap(path -> path.restoredAt().stream()))
                .max(Comparator.comparingLong(MonotonicTime::nanos));
    }

    /** Returns true unless the node may have been cut off ever since the given time. */
    public boolean isRuledOutSince(MonotonicTime time) {
        if (step.settings().isWitness()) {
            return hearsMajority();
        }
        return check.filter(link -> !link.respondedAt().reached(time) && hasReferences(link))
                .isEmpty();
    }

    /** Returns true if the heartbeats of a majority of the voters arrive. */
    public boolean hearsMajority() {
        return step.settings().voters().stream()
                        .filter(voter -> voter.equals(step.settings().self())
                                || Optional.ofNullable(step.gossip().peers().get(voter))
                                        .flatMap(peer -> peer.silence(step.now))
                                        .filter(silence -> silence.compareTo(PEER_SILENCE) <= 0)
                                        .isPresent())
                        .count()
                >= step.settings().majority();
    }

    /** Sends ARP or ND requests to other hosts, so that a response rules the isolation out before the next probe ends. */
    public void test() {
        if (check.isEmpty() || check.get().testedAt().isPresent()) {
            return;
        }
        LinkCheck link = check.get();
        LinkTarget target = link.target();
        List<NeighbourRequest> all = Stream.concat(references(target), respondingNeighbours(target))
                .distinct()
                .flatMap(host -> NeighbourResolution.request(step, LinkTargets.key(target, host)).stream())
                .toList();
        int room = all.stream()
                .mapToInt(
                        request -> ArpBudget.ROUTINE.room(step, request.target().family()))
                .min()
                .orElse(0);
        if (hasReferences(link) && room > 0) {
            ArpBudget.send(step, all.subList(0, Math.min(room, all.size())));
            // The silence of only some hosts shows nothing. The link checks then find the isolation.
            if (room >= all.size()) {
                step.setLinkChecks(step.network()
                        .links()
                        .map(other ->
                                other.target().equals(target) ? other.withTestedAt(Optional.of(step.now)) : other));
            }
        }
    }

    private Stream<Reachability> routedPaths() {
        return Stream.of(step.announcement().racks(), step.announcement().replies());
    }

    private boolean hasReferences(LinkCheck link) {
        return references(link.target()).findAny().isPresent();
    }

    /** Returns hosts that should respond: routers that have done so before, and peers that are not known to be lost. */
    private Stream<IpAddress> references(LinkTarget target) {
        if (target.router().isPresent()) {
            return target.router().stream();
        }
        Stream<IpAddress> routers = step.network().links().all().stream()
                .filter(other -> other.target().link().equals(target.link()))
                .flatMap(other -> other.target().router().flatMap(_ -> other.responder()).stream());
        boolean alone = !hearsMajority();
        Stream<IpAddress> peers = step.gossip().peers().values().stream()
                .filter(peer -> alone || LinkTargets.isRecent(step, peer))
                .flatMap(peer -> LinkTargets.address(peer, target).stream());
        return Stream.concat(routers, peers.limit(HOSTS_PER_KIND));
    }

    /** A private VLAN keeps the peers from responding. The member that has just failed may be one of these hosts. */
    private Stream<IpAddress> respondingNeighbours(LinkTarget target) {
        if (target.router().isPresent()) {
            return Stream.empty();
        }
        return step.neighbours().byKey().entrySet().stream()
                .filter(entry -> responds(target, entry.getKey(), entry.getValue()))
                .map(entry -> entry.getKey().address())
                .limit(HOSTS_PER_KIND);
    }

    private static boolean responds(LinkTarget target, NeighbourKey key, Neighbour neighbour) {
        return key.interfaceName().equals(target.link().interfaceName())
                && neighbour.confirmed().isPresent()
                && neighbour.polling().unanswered() == 0;
    }
}
