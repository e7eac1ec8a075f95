package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.machine.state.ServiceRevisions;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ServiceConfig;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.PoolPorts;
import io.quorumlb.service.PortMap;
import io.quorumlb.service.ServiceObjects;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An existing service.
 *
 * @param listeners its own, by port; none if all were deleted
 */
record StoredService(ClusterState cluster, Pool pool, List<Listener> listeners) {
    /** Returns the service that a pool defines; empty if there is no such pool. */
    static Optional<StoredService> ofPool(ClusterState cluster, String name) {
        Model model = cluster.model();
        return model.pool(name)
                .filter(pool -> !pool.portPool())
                .map(pool -> of(cluster, pool, model.services().listenersOfPool(name)));
    }

    /** Returns any service that has a listener. */
    static Optional<StoredService> named(ClusterState cluster, String name) {
        return cluster.model().services().find(name).map(service -> of(cluster, service.pool(), service.listeners()));
    }

    private static StoredService of(
            ClusterState cluster, Pool pool, List<io.quorumlb.consensus.model.Listener> listeners) {
        return new StoredService(
                cluster,
                pool,
                listeners.stream()
                        .map(listener -> ModelCodec.toWire(listener, pool.name()))
                        .toList());
    }

    /** Returns the pool, the listeners, and the members that do not come from DNS. */
    Site objects() {
        return with(cluster.model().presentMembersOf(pool.id()));
    }

    /** Returns the same with the outgoing members. */
    Site withOutgoing() {
        return with(OutgoingMembers.andPresent(cluster, pool.id()));
    }

    private Site with(List<Member> members) {
        Site.Builder site =
                Site.newBuilder().addPools(ModelCodec.toResponse(pool)).addAllListeners(listeners);
        members.stream()
                .filter(member -> member.discovery().isEmpty() && pool.follow().isEmpty())
                .sorted(Comparator.comparing(Member::name))
                .forEach(member -> site.addMembers(ModelCodec.toWire(member, cluster.model())));
        return site.build();
    }

    long revision() {
        return ServiceRevisions.of(
                cluster,
                pool,
                listeners.stream()
                        .flatMap(listener -> cluster.model().listener(listener.getName()).stream())
                        .toList());
    }

    /** Returns the definition from which UpdateService builds these objects. The service must have a listener. */
    ServiceConfig config(String name) {
        Model shown = new ShownObjects(cluster.model()).show(List.of(pool.id()));
        Site objects = new StoredService(
                        cluster.withModel(shown),
                        shown.pools().find(pool.id()).orElseThrow(),
                        listeners.stream()
                                .map(listener -> ModelCodec.toWire(
                                        shown.listener(listener.getName()).orElseThrow(), pool.name()))
                                .toList())
                .objects();
        PortMap ports = PortMap.of(
                PoolPorts.of(
                        objects.getPools(0),
                        objects.getListenersList(),
                        List.of(),
                        objects.getMembersList().stream().map(PoolPorts::port)),
                objects.getMembersList());
        Listener first = ServiceObjects.settings(listeners);
        var settings = ports.pool().toBuilder()
                .clearId()
                .clearName()
                .clearLabels()
                .clearRevision()
                .clearOverride()
                .clearMonitorUntried()
                .clearUpgrade()
                .clearService()
                .clearFurtherPorts()
                .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(pool.desiredAlgorithm()))
                .setSlots(pool.desiredSlots());
        // A service has other defaults than a pool.
        if (settings.getForwardingValue() == 0) {
            settings.setForwarding(io.quorumlb.proto.v1.Forwarding.FORWARDING_NAT);
        }
        var config = ServiceConfig.newBuilder()
                .setName(name)
                .setImpliedMemberPort(ports.impliedPort())
                .setVip(PortMap.vip(first, ports.ports()))
                .addAllProtocols(listeners.stream()
                        .map(Listener::getProtocol)
                        .distinct()
                        .sorted()
                        .toList())
                .setPool(settings)
                .setListener(first.toBuilder()
                        .clearId()
                        .clearName()
                        .clearVip()
                        .clearProtocol()
                        .clearPort()
                        .clearPortLast()
                        .clearAllPorts()
                        .clearMemberPort()
                        .clearPool()
                        .clearLabels()
                        .clearRevision())
                .putAllLabels(first.getLabelsMap());
        pool.service().ifPresent(parts -> config.setCheckPorts(parts.checkPorts()));
        for (var member : ports.members()) {
            var own = member.toBuilder().clearId().clearPool().clearRevision().clearCeiling();
            first.getLabelsMap().forEach((key, value) -> {
                if (value.equals(own.getLabelsMap().get(key))) {
                    own.removeLabels(key);
                }
            });
            config.addMembers(own);
        }
        return config.build();
    }
}
