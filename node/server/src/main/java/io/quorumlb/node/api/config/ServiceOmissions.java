package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.manifest.ExactServices;
import io.quorumlb.consensus.manifest.Manifest;
import io.quorumlb.consensus.manifest.ManifestDiff;
import io.quorumlb.consensus.manifest.ManifestPlan;
import io.quorumlb.consensus.manifest.PlannedChange;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.api.write.WarningList;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Interprets the members, listeners and values that a manifest omits from its services. */
final class ServiceOmissions {
    private ServiceOmissions() {}

    /**
     * Returns the request's manifest, in which the members of exact services have the default weight unless they give
     * one, and the drain of the member that has their address now.
     */
    static Site complete(ApplyRequest request, ClusterState cluster) {
        Set<String> pools =
                request.getSite().getPoolsList().stream().map(Pool::getName).collect(Collectors.toSet());
        Map<String, Set<MemberKey>> drained = new HashMap<>();
        for (String service : request.getExactServicesList()) {
            if (!pools.contains(service)) {
                throw ApiErrors.invalid(
                        "exact_services",
                        "exact_services names '%s', but the manifest has no such pool: add the service, or omit its name"
                                .formatted(service));
            }
            drained.computeIfAbsent(service, _ -> drainedAddresses(cluster, service));
        }
        if (drained.isEmpty()) {
            return request.getSite();
        }
        Site.Builder site = request.getSite().toBuilder();
        for (Member.Builder member : site.getMembersBuilderList()) {
            Set<MemberKey> addresses = drained.get(member.getPool());
            if (addresses == null) {
                continue;
            }
            if (!member.hasWeight()) {
                member.setWeight(Commands.WEIGHT_DEFAULT);
            }
            if (member.getAdmin() == AdminState.ADMIN_STATE_UNSPECIFIED && contains(addresses, member.getAddress())) {
                member.setAdmin(AdminState.ADMIN_STATE_DRAINED);
            }
        }
        return site.build();
    }

    private static Set<MemberKey> drainedAddresses(ClusterState cluster, String pool) {
        return cluster.model().pool(pool).stream()
                .flatMap(found -> OutgoingMembers.andPresent(cluster, found.id()).stream())
                .map(OutgoingMembers::asConfigured)
                .filter(member -> member.admin() == io.quorumlb.consensus.model.AdminState.DRAINED)
                .map(member -> member.key())
                .collect(Collectors.toSet());
    }

    private static boolean contains(Set<MemberKey> addresses, String address) {
        try {
            return addresses.contains(MemberKey.parse(address));
        } catch (IllegalArgumentException _) {
            // ManifestCodec reports the address with its path.
            return false;
        }
    }

    /** Returns a warning about the omitted members that a selector exports, but that only their own labels would let it delete. */
    static List<String> unprunable(ApplyRequest request, Manifest desired, Model model) {
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        Set<String> exact = Set.copyOf(request.getExactServicesList());
        Set<String> listed = desired.members().stream()
                .map(entry -> entry.pool() + "/" + entry.member().name())
                .collect(Collectors.toSet());
        var warnings = new WarningList("");
        desired.pools().stream()
                .filter(pool -> (request.getPrune() || exact.contains(pool.name()))
                        && pool.follow().isEmpty())
                .flatMap(pool -> model.pool(pool.name()).stream())
                .forEach(pool -> model.presentMembersOf(pool.id()).stream()
                        .filter(member -> member.discovery().isEmpty()
                                && !selector.matches(member.meta().labels())
                                && selector.matches(MemberLabels.selectable(member, model)))
                        .map(member -> pool.name() + "/" + member.name())
                        .filter(path -> !listed.contains(path))
                        .forEach(path -> warnings.add(
                                "the omitted member %s stays, because only its pool has the selector's labels; remove it with 'lbctl member delete'",
                                path)));
        return warnings.messages();
    }

    /** Returns a warning about the objects and weights that stay only because the compared services are not exact. */
    static List<String> warnings(ApplyRequest request, Manifest desired, Model model) {
        if (request.getComparedServicesCount() == 0) {
            return List.of();
        }
        var compared = new ExactServices(request.getComparedServicesList());
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        List<String> kept = new ArrayList<>();
        if (!request.getPrune()
                && ManifestDiff.between(desired, model, ManifestDiff.Absent.KEPT, selector, _ -> true, compared)
                        instanceof ManifestPlan.Changes plan) {
            plan.changes().stream()
                    .filter(change -> change.verb() == PlannedChange.Verb.DELETE)
                    .forEach(change -> kept.add(change.kind().displayName() + " " + change.name()));
        }
        Set<String> unweighted = request.getSite().getMembersList().stream()
                .filter(member -> !member.hasWeight() && compared.hasPool(member.getPool()))
                .map(member -> member.getPool() + "/" + member.getName())
                .collect(Collectors.toSet());
        for (var entry : desired.members()) {
            String name = entry.pool() + "/" + entry.member().name();
            if (entry.member().weight() != Commands.WEIGHT_DEFAULT && unweighted.contains(name)) {
                kept.add("weight %d of %s".formatted(entry.member().weight(), name));
            }
        }
        List<String> warnings = new ArrayList<>();
        OverrideWarnings.add(warnings, "does not list %s; only --exact removes what a service omits", kept);
        return Collections.unmodifiableList(warnings);
    }
}
