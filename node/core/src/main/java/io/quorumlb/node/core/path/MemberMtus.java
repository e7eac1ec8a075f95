package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.path.LinkComparison.Need;
import io.quorumlb.node.core.path.state.EchoTarget;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.state.StepContext;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Compares the MTU of one link with those that the members announce to the path checks. A node forwards packets of the
 * size on which client and member have agreed, and its NIC drops a larger frame without an ICMP error.
 */
final class MemberMtus {
    private static final int ETHERNET_MTU = 1500;
    private static final int JUMBO_MTU = 9000;

    private static final IdSummary<PathHistory, Integer> LARGEST = new IdSummary<>(PathHistory::mtu, Math::max);

    private final StepContext step;
    private final Model model;
    private final Attachment link;
    private final int own;

    /** The members that announce more than the link's MTU. Those behind a router are left out: it sends ICMP errors. */
    private final List<Larger> larger;

    private record Larger(Member member, Attachment link, int mtu) {}

    /** @param own the MTU of the link */
    MemberMtus(StepContext step, Attachment link, int own) {
        this.step = step;
        this.model = step.log().cluster().model();
        this.link = link;
        this.own = own;
        this.larger = LARGEST.select(step.paths().histories(), mtu -> own > 0 && mtu > own, Integer.MAX_VALUE).stream()
                .flatMap(id -> onSegment(id).stream())
                .toList();
    }

    /**
     * Returns true if a finding or a move may rest on a member's MTU. Only a path check shows a change of it.
     *
     * @param mtu the MTU that the member has announced; 0 if that is unknown
     */
    static boolean needsCheck(StepContext step, int memberId, int mtu) {
        if (mtu == 0 || isMismatchKnownOnlyToPeers(step)) {
            return true;
        }
        return step.paths().links().entrySet().stream().anyMatch(entry -> {
            LinkQuality link = entry.getValue();
            int own = link.report().mtu();
            boolean limited = link.targets().values().stream()
                    .anyMatch(target -> target.host().role() == EchoTarget.Role.MEMBER
                            && target.host().id() == memberId
                            && target.misses() > 0);
            Predicate<PathReport> hasLarger = peer -> peer.links()
                            .getOrDefault(entry.getKey(), PathReport.Link.UNKNOWN)
                            .mtu()
                    > own;
            return limited
                    || (link.mismatch().isPresent() && mtu > own)
                    || PeerReports.anyMatch(step.gossip(), hasLarger);
        });
    }

    /** A standby's routine checks notice that a member has raised its MTU. */
    private static boolean isMismatchKnownOnlyToPeers(StepContext step) {
        return step.paths().links().values().stream()
                        .allMatch(link -> link.mismatch().isEmpty())
                && step.gossip().peers().values().stream()
                        .flatMap(peer -> peer.report().stream())
                        .anyMatch(report ->
                                report.condition(FindingCode.MTU_MISMATCH).isPresent());
    }

    /** Returns the evidence that the link has to carry larger packets. */
    Need need() {
        int announced = LARGEST.of(step.paths().histories()).orElse(0);
        if (announced > own) {
            // Every client has Ethernet's MTU. Whether it has more, only the other hosts of the link suggest.
            return own < ETHERNET_MTU || larger.stream().anyMatch(found -> found.link.equals(link))
                    ? Need.LIKELY
                    : Need.POSSIBLE;
        }
        return (own < ETHERNET_MTU && announced == 0) || (own < JUMBO_MTU && hasUncheckedHost())
                ? Need.POSSIBLE
                : Need.NONE;
    }

    /** Describes a member whose packets may be too large for the link; empty if there is none. */
    Optional<String> mismatch() {
        boolean hasClients = !larger.isEmpty() && hasClients();
        return larger.stream()
                .filter(found -> hasClients || found.link.equals(link))
                .findFirst()
                .map(found -> "has an MTU of %d on %s, while member %s/%s has %d"
                        .formatted(
                                own,
                                link.interfaceName(),
                                model.configuredPool(found.member.poolId())
                                        .map(Pool::name)
                                        .orElse(""),
                                found.member.name(),
                                found.mtu));
    }

    private Optional<Larger> onSegment(int pathId) {
        Member member = model.members().get(PathIds.memberOf(pathId));
        if (member == null
                || model.segments()
                        .find(member.segmentId())
                        .filter(segment -> segment.isRemote(member.key().address()))
                        .isPresent()) {
            return Optional.empty();
        }
        int mtu = step.paths().histories().find(pathId).orElseThrow().mtu();
        return model.segments()
                .find(member.segmentId())
                .flatMap(this::linkOf)
                .filter(attachment -> !isPeer(attachment, member.key().address()))
                .map(attachment -> new Larger(member, attachment, mtu));
    }

    /** A member on a peer's host only repeats that peer's MTU, which may be the wrong one. */
    private boolean isPeer(Attachment attachment, IpAddress address) {
        return Optional.ofNullable(step.neighbours().byKey().get(new NeighbourKey(attachment.interfaceName(), address)))
                .flatMap(Neighbour::mac)
                .filter(mac -> step.gossip().peers().values().stream()
                        .flatMap(peer -> peer.report().stream())
                        .flatMap(report -> report.gateways().links().values().stream())
                        .anyMatch(peerLink -> peerLink.mac().equals(mac)))
                .isPresent();
    }

    /** Returns true if the link leads to a router, or has a VIP. */
    private boolean hasClients() {
        return step.network().links().all().stream()
                        .anyMatch(check -> check.target().link().equals(link)
                                && check.target().router().isPresent())
                || model.ownedVips().values().stream()
                        .anyMatch(segment -> linkOf(segment).equals(Optional.of(link)));
    }

    /** Only a path check shows a host's MTU, in whichever pool. The members of a pool all get checks, or none does. */
    private boolean hasUncheckedHost() {
        Set<IpAddress> checked = new HashSet<>();
        Set<IpAddress> unchecked = new HashSet<>();
        for (Pool pool : model.poolsWithListeners()) {
            List<Member> members = model.presentMembersOf(pool.id());
            boolean hasChecks = !members.isEmpty()
                    && !PathRoutes.ports(model, members.getFirst()).isEmpty();
            members.forEach(
                    member -> (hasChecks ? checked : unchecked).add(member.key().address()));
        }
        return !checked.containsAll(unchecked);
    }

    private Optional<Attachment> linkOf(Segment segment) {
        return Optional.ofNullable(step.settings().segments().get(segment.name()));
    }
}
