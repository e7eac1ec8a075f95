package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.path.state.EchoTarget;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.Condition.Kind;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The conditions that a node reports from its path checks and echo rounds, whether or not another node is better. */
public final class PathConditions {
    /** Keeps the report small. The others appear as these are repaired. */
    private static final int BLOCKED_MAX = 16;

    /** Four ports with 1 % each lose 4 % of the round trips between two nodes. */
    private static final int SHARED_LOSS_PERCENT_MIN = 6;

    private PathConditions() {}

    public static List<Condition> of(NodeState state) {
        List<Condition> found = new ArrayList<>();
        Model model = state.cluster().model();
        for (int id : PathHistory.NOTEWORTHY.ids(state.paths().histories())) {
            Optional<String> text = state.paths()
                    .histories()
                    .find(id)
                    .flatMap(PathHistory::blocked)
                    .flatMap(blocked -> BlockedMembers.describe(model, id, blocked));
            boolean up = state.probes()
                    .find(PathIds.memberOf(id))
                    .filter(MemberProbe::up)
                    .isPresent();
            if (text.isPresent() && up && found.size() < BLOCKED_MAX) {
                found.add(ofMember(state, FindingCode.PATH_BLOCKED, PathIds.memberOf(id), text.get()));
            }
        }
        for (LinkQuality link : state.paths().links().values()) {
            addLoss(state, link, found);
            addSize(state, link, found);
        }
        Collection<LinkQuality> links = state.paths().links().values();
        if (links.stream().noneMatch(link -> link.size().confirmed())) {
            links.stream()
                    .flatMap(link -> link.mismatch().stream())
                    .forEach(text -> found.add(local(state, FindingCode.MTU_MISMATCH, text)));
        }
        return found;
    }

    /** Returns this node's result for one member. A member without a result never counts as passed. */
    public static String describe(NodeState state, Member member, MonotonicTime now) {
        Optional<String> exemption = PathRoutes.exemption(state, member);
        if (exemption.isPresent()) {
            return "not checked, because " + exemption.get();
        }
        List<Integer> ports = PathRoutes.ports(state.cluster().model(), member);
        return IntStream.range(0, ports.size())
                .mapToObj(index ->
                        "port %d %s".formatted(ports.get(index), describe(state, PathIds.of(member.id(), index), now)))
                .collect(Collectors.joining("; "));
    }

    private static String describe(NodeState state, int pathId, MonotonicTime now) {
        PathHistory path = state.paths().histories().getOrDefault(pathId, PathHistory.UNCHECKED);
        if (path.checkedAt().isEmpty()) {
            return "has not been checked yet";
        }
        long seconds = now.since(path.checkedAt().get()).toSeconds();
        return path.failure()
                .flatMap(failure -> BlockedMembers.describe(state.cluster().model(), pathId, failure.last()))
                .map(text -> "failed %d s ago: %s".formatted(seconds, text))
                .orElseGet(() -> path.passes() == 0 && path.route() == 0
                        ? "has no clear result yet"
                        : "passed %d s ago".formatted(seconds));
    }

    private static void addLoss(NodeState state, LinkQuality link, List<Condition> found) {
        if (link.loss().confirmed()) {
            found.add(local(state, FindingCode.LINK_LOSS, link.loss().reason()));
        } else if (link.lostAt().isPresent()
                && link.references().size() > 1
                && LinkComparison.lossPercent(link) >= SHARED_LOSS_PERCENT_MIN) {
            found.add(local(
                    state,
                    FindingCode.LINK_LOSS,
                    "loses at least %d %% of its round trips to every host that it measures on %s"
                            .formatted(
                                    SHARED_LOSS_PERCENT_MIN, link.attachment().interfaceName())));
        }
    }

    private static void addSize(NodeState state, LinkQuality link, List<Condition> found) {
        if (link.size().confirmed()) {
            found.add(local(state, FindingCode.LINK_MTU, link.size().reason()));
            return;
        }
        for (EchoTarget target : link.targets().values()) {
            if (!target.isLimited() || target.isSearching()) {
                continue;
            }
            EchoTarget.Host host = target.host();
            String text = "IP packets above %d bytes do not pass between this node and %s, although both accept %d"
                    .formatted(target.largest(), host.name(), host.mtu());
            if (host.role() == EchoTarget.Role.MEMBER) {
                found.add(ofMember(state, FindingCode.MEMBER_MTU, host.id(), text));
            } else if (host.role() == EchoTarget.Role.PEER && !isReportedByOwner(state, host)) {
                found.add(local(state, FindingCode.LINK_MTU, text));
            }
        }
    }

    /** A peer that knows its own port to be at fault reports that itself. */
    private static boolean isReportedByOwner(NodeState state, EchoTarget.Host host) {
        return state.gossip().peers().values().stream()
                .flatMap(peer -> peer.report().stream())
                .filter(report -> report.gateways().addresses().containsValue(host.address())
                        || report.gateways().uplinkAddresses().contains(host.address()))
                .flatMap(report -> report.faults().stream())
                .anyMatch(fault -> fault.kind().scope() == NodeFault.Scope.LINK);
    }

    private static Condition ofMember(NodeState state, FindingCode code, int memberId, String text) {
        Model model = state.cluster().model();
        Condition condition = local(state, code, text);
        return model.members()
                .find(memberId)
                .flatMap(member -> model.pools().find(member.poolId()))
                .map(pool -> condition.about(Kind.POOL, pool.name()))
                .orElse(condition);
    }

    private static Condition local(NodeState state, FindingCode code, String text) {
        return Condition.ofNode(state.settings().self().value(), code, text);
    }
}
