package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.NodeNames;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.NodeAddresses;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Completes expanded services from the cluster's state: the addresses of nodes, the objects that stay, and their record. */
public final class ServiceCompletion {
    private ServiceCompletion() {}

    /** Returns the request with its services as the cluster stores them. */
    public static ApplyRequest complete(ApplyRequest request, NodeState state) {
        Model model = state.cluster().model();
        Site site = withNodeAddresses(request.getSite(), state);
        Set<String> services = Set.copyOf(request.getServiceDefaults().getServicesList());
        site = withExistingObjects(site, request, state.cluster());
        // The caller did not write a name such as web.443, and may not know that another service has it.
        site.getListenersList().stream()
                .filter(listener -> !request.getPrune() && services.contains(listener.getPool()))
                .filter(listener -> listener.getName()
                        .startsWith(listener.getPool() + ServiceNames.PORT_SEPARATOR + listener.getPort()))
                .forEach(listener -> requireOwnName(listener, model));
        return request.toBuilder().setSite(site).build();
    }

    /** Rejects a listener whose name belongs to a listener of another pool. */
    static void requireOwnName(Listener listener, Model model) {
        model.listener(listener.getName())
                .flatMap(existing -> model.pools().find(existing.poolId()))
                .filter(pool -> !pool.configuredName().equals(listener.getPool()))
                .ifPresent(pool -> {
                    throw ApiErrors.rejected(new Outcome.Rejected(
                            Outcome.Cause.ALREADY_EXISTS,
                            "listeners[%s].name".formatted(listener.getName()),
                            "service '%s' needs the listener name '%s', which pool '%s' uses: rename the service, or move or delete that listener"
                                    .formatted(listener.getPool(), listener.getName(), pool.configuredName())));
                });
    }

    /** Completes each service separately, and keeps the order of the objects, to which errors refer. */
    private static Site withExistingObjects(Site given, ApplyRequest request, ClusterState cluster) {
        Site.Builder site = given.toBuilder();
        Map<String, List<Listener.Builder>> listeners =
                site.getListenersBuilderList().stream().collect(Collectors.groupingBy(Listener.Builder::getPool));
        Map<String, List<Member.Builder>> members =
                site.getMembersBuilderList().stream().collect(Collectors.groupingBy(Member.Builder::getPool));
        Map<String, Pool.Builder> pools = new LinkedHashMap<>();
        site.getPoolsBuilderList().forEach(pool -> pools.putIfAbsent(pool.getName(), pool));
        Set<String> names = new LinkedHashSet<>(pools.keySet());
        names.addAll(new TreeSet<>(listeners.keySet()));
        names.addAll(new TreeSet<>(members.keySet()));
        var declarations = new ServiceDeclarations(cluster, request);
        for (String name : names) {
            RoleThreads.throwIfCancelled();
            declarations.complete(
                    name,
                    new ServiceDeclarations.Given(
                            Optional.ofNullable(pools.get(name)),
                            members.getOrDefault(name, List.of()),
                            listeners.getOrDefault(name, List.of())));
        }
        return site.build();
    }

    private static Site withNodeAddresses(Site given, NodeState state) {
        var nodes = new NodeAddresses(
                NodeNames.hosts(state),
                state.cluster().model().segments().values().stream()
                        .map(segment -> ModelCodec.toWire(segment))
                        .toList());
        Site.Builder site = given.toBuilder();
        for (int index = 0; index < given.getMembersCount(); index++) {
            Member member = given.getMembers(index);
            String[] parts = member.getAddress().split(":", 3);
            if (parts.length == 2 && nodes.isNode(parts[0])) {
                RoleThreads.throwIfCancelled();
                try {
                    var endpoint = new HostAndPort(
                            nodes.address(parts[0], member, given).toString(), HostAndPort.parsePort(parts[1]));
                    site.setMembers(index, member.toBuilder().setAddress(endpoint.toString()));
                } catch (IllegalArgumentException e) {
                    String path = "members[%s/%s]".formatted(member.getPool(), member.getName());
                    throw ApiErrors.invalidInState(path + ".address", path + ": " + e.getMessage());
                }
            }
        }
        return site.build();
    }
}
