package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.command.Outcome;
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
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.NodeAddresses;
import io.quorumlb.service.ServiceObjects;
import java.util.Set;

/** Completes expanded services from the cluster's state: the addresses of nodes, and the objects of unchanged ports. */
final class ServiceCompletion {
    private ServiceCompletion() {}

    static ApplyRequest complete(ApplyRequest request, NodeState state) {
        Model model = state.cluster().model();
        Site site = withNodeAddresses(request.getSite(), state);
        if (request.hasServiceDefaults()) {
            Set<String> services = Set.copyOf(request.getServiceDefaults().getServicesList());
            site = ServiceObjects.keepExisting(site, request.getServiceDefaults(), objectsOf(services, model));
            // The caller did not write a name such as web.443, and may not know that another service has it.
            site.getListenersList().stream()
                    .filter(listener -> !request.getPrune() && services.contains(listener.getPool()))
                    .filter(listener -> listener.getName()
                            .startsWith(listener.getPool() + ServiceNames.PORT_SEPARATOR + listener.getPort()))
                    .forEach(listener -> requireOwnName(listener, model));
        }
        return request.toBuilder().setSite(site).build();
    }

    /** Rejects a listener whose name belongs to a listener of another pool. */
    static void requireOwnName(Listener listener, Model model) {
        model.listener(listener.getName())
                .flatMap(existing -> model.pools().find(existing.poolId()))
                .filter(pool -> !pool.name().equals(listener.getPool()))
                .ifPresent(pool -> {
                    throw ApiErrors.rejected(new Outcome.Rejected(
                            Outcome.Cause.ALREADY_EXISTS,
                            "listeners[%s].name".formatted(listener.getName()),
                            "service '%s' needs the listener name '%s', which pool '%s' uses: rename the service, or move or delete that listener"
                                    .formatted(listener.getPool(), listener.getName(), pool.name())));
                });
    }

    private static Site objectsOf(Set<String> services, Model model) {
        Site.Builder site = Site.newBuilder();
        services.stream().flatMap(name -> model.pool(name).stream()).forEach(pool -> {
            model.listenersOf(pool.id()).forEach(listener -> site.addListeners(ModelCodec.toWire(listener, model)));
            model.presentMembersOf(pool.id()).forEach(member -> site.addMembers(ModelCodec.toWire(member, model)));
        });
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
