package io.quorumlb.node.api.config;

import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.DrainAction;
import io.quorumlb.proto.v1.MemberSelector;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Finds the members that match a selector. */
final class MemberSelection {
    private MemberSelection() {}

    /** A selected member and its pool. */
    record Selected(Pool pool, Member member) {
        String path() {
            return pool.name() + "/" + member.name();
        }
    }

    /**
     * Returns the matching members, sorted by pool and name. An inherited label never causes a deletion.
     *
     * @throws io.grpc.StatusRuntimeException if the selector is empty or invalid, or nothing matches
     */
    static List<Selected> of(ChangeMembersRequest request, NodeState state) {
        MemberSelector selector = request.getSelector();
        boolean deletes = request.getDrain().getFinalAction() == DrainAction.DRAIN_ACTION_DELETE;
        LabelSelector labels = ListQuery.selector(selector.getLabelSelector());
        Set<IpAddress> hosts = selector.getHostsList().stream()
                .map(host -> Commands.validated("selector.hosts", () -> IpAddress.parse(host)))
                .collect(Collectors.toSet());
        if (labels.equals(LabelSelector.ALL)
                && hosts.isEmpty()
                && selector.getPool().isEmpty()) {
            throw ApiErrors.invalid("selector", "selector is empty: set label_selector, hosts or pool");
        }
        Model model = state.cluster().model();
        Collection<Pool> pools = selector.getPool().isEmpty()
                ? model.pools().values()
                : List.of(Listings.pool(state, "selector.pool", selector.getPool()));
        List<Selected> selected = pools.stream()
                .flatMap(pool -> model.presentMembersOf(pool.id()).stream()
                        .filter(member -> labels.matches(MemberLabels.selectable(member, model)))
                        .filter(member ->
                                !deletes || labels.matches(member.meta().labels()))
                        .filter(member ->
                                hosts.isEmpty() || hosts.contains(member.key().address()))
                        .map(member -> new Selected(pool, member)))
                .sorted(Comparator.comparing(Selected::path))
                .toList();
        if (selected.isEmpty()) {
            throw ApiErrors.notFound(
                    "selector",
                    "no member matches %s: 'lbctl member list -o wide' shows addresses and labels"
                            .formatted(describe(selector)));
        }
        return selected;
    }

    private static String describe(MemberSelector selector) {
        var parts = new StringJoiner(" and ");
        if (!selector.getLabelSelector().isBlank()) {
            parts.add("labels '%s'".formatted(selector.getLabelSelector()));
        }
        if (selector.getHostsCount() > 0) {
            parts.add("host " + String.join(" or ", selector.getHostsList()));
        }
        if (!selector.getPool().isEmpty()) {
            parts.add("pool '%s'".formatted(selector.getPool()));
        }
        return parts.toString();
    }
}
