package io.quorumlb.node.api.config;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.node.api.pool.ServiceTargets;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.PoolPorts;
import io.quorumlb.service.ServiceContinuity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rewrites the objects that a request gives for a service, in either form, as the cluster stores them. */
final class ServiceDeclarations {
    private final ClusterState cluster;
    private final ServiceRecords records;
    private final Set<String> shortForm;
    private final Set<String> portless;
    private final Predicate<String> deletesOmitted;

    /** The objects that a request has for one pool. */
    record Given(Optional<Pool.Builder> pool, List<Member.Builder> members, List<Listener.Builder> listeners) {}

    ServiceDeclarations(ClusterState cluster, ApplyRequest request) {
        this.cluster = cluster;
        records = new ServiceRecords(cluster, request);
        shortForm = Set.copyOf(request.getServiceDefaults().getServicesList());
        portless = Set.copyOf(request.getServiceDefaults().getPortlessMembersList());
        Set<String> exact = Set.copyOf(request.getExactServicesList());
        deletesOmitted = name -> request.getPrune() || exact.contains(name);
    }

    /** Changes the given objects. Those of a pool that is no service stay as they are. */
    void complete(String name, Given given) {
        Optional<StoredService> service = cluster.model()
                .pool(name)
                .filter(pool -> pool.service().isPresent() || shortForm.contains(name))
                .flatMap(_ -> StoredService.ofPool(cluster, name));
        if (shortForm.contains(name)) {
            given.pool().ifPresent(pool -> record(pool, given.listeners(), service));
        }
        Optional<PoolPorts> stored = service.map(found -> ShownObjects.ports(cluster.model(), found.pool()));
        Pool pool = given.pool()
                .map(Pool.Builder::build)
                .or(() -> stored.map(PoolPorts::showPool))
                .orElse(null);
        if (pool == null || (!pool.hasService() && service.isEmpty() && !shortForm.contains(name))) {
            return;
        }
        Pool declared = pool.hasService()
                ? pool
                : stored.map(found -> pool.toBuilder()
                                .setService(found.pool().getService())
                                .build())
                        .orElse(pool);
        Set<String> parts = Set.copyOf(declared.getService().getListenersList());
        Map<Boolean, List<Listener.Builder>> isOwn = given.listeners().stream()
                .collect(Collectors.partitioningBy(listener -> shortForm.contains(name)
                        ? ServiceNames.isListenerOf(listener.getName(), name)
                        : parts.contains(listener.getName())));
        List<Listener.Builder> own = isOwn.getOrDefault(true, List.of());
        if (given.members().isEmpty() && !shortForm.contains(name)) {
            stored.ifPresent(ports -> own.forEach(listener -> keepNumber(listener, ports)));
        }
        PoolPorts ports = declare(declared, own, given, stored);
        if (given.members().isEmpty() && !shortForm.contains(name)) {
            stored.ifPresent(
                    old -> ServiceTargets.requireCheckedPort(ports, old, "pools[%s].monitor.port".formatted(name)));
        }
        isOwn.getOrDefault(false, List.of()).forEach(listener -> giveTarget(listener, ports, given, stored));
        if (service.isPresent() && stored.isPresent()) {
            store(given, ports, stored.get(), service.get());
        }
    }

    private void record(Pool.Builder pool, List<Listener.Builder> listeners, Optional<StoredService> service) {
        List<Listener.Builder> own = listeners.stream()
                .filter(listener -> ServiceNames.isListenerOf(listener.getName(), pool.getName()))
                .toList();
        service.ifPresent(found -> ServiceContinuity.keepNames(own, found.listeners()));
        Site.Builder desired = Site.newBuilder().addPools(pool.build());
        own.forEach(listener -> desired.addListeners(listener.build()));
        Pool recorded = records.complete(desired.build(), service.map(StoredService::objects));
        pool.clear().mergeFrom(recorded);
    }

    /** The members of a service with several targets have no port of their own, so a port that loses its target keeps its number. */
    private static void keepNumber(Listener.Builder listener, PoolPorts stored) {
        if (PoolPorts.usesOwnPort(listener)
                && stored.isUniform()
                && !stored.hasOneTarget()
                && stored.own().stream()
                        .anyMatch(old -> old.getName().equals(listener.getName())
                                && stored.show(old).getMemberPort() != 0)) {
            listener.setMemberPort(listener.getPort());
        }
    }

    /** Returns the service that the request describes. What it omits is as users see it now. */
    private PoolPorts declare(Pool pool, List<Listener.Builder> own, Given given, Optional<PoolPorts> stored) {
        List<Listener> listeners =
                new ArrayList<>(own.stream().map(Listener.Builder::build).toList());
        if (!shortForm.contains(pool.getName()) && !deletesOmitted.test(pool.getName())) {
            Set<String> named =
                    given.listeners().stream().map(Listener.Builder::getName).collect(Collectors.toSet());
            stored.ifPresent(ports -> ports.own().stream()
                    .filter(listener -> !named.contains(listener.getName()))
                    .forEach(listener -> listeners.add(ports.show(listener))));
        }
        Stream<Integer> keys = given.members().isEmpty()
                ? stored.stream()
                        .flatMap(ports ->
                                ports.isUniform() ? Stream.of(ports.shownPort()) : ports.keys().keySet().stream())
                : given.members().stream().map(PoolPorts::port);
        return PoolPorts.of(pool, listeners, List.of(), keys);
    }

    /** A separate listener without a target gets that of the service, unless an export shows it without one. */
    private void giveTarget(Listener.Builder listener, PoolPorts declared, Given given, Optional<PoolPorts> stored) {
        boolean exported = stored.stream()
                .filter(ports -> !ports.isUniform())
                .flatMap(ports -> ports.others().stream())
                .anyMatch(old -> old.getName().equals(listener.getName())
                        && old.getPort() == listener.getPort()
                        && PoolPorts.usesOwnPort(old));
        if (!PoolPorts.usesOwnPort(listener) || !declared.definesTargets() || exported) {
            return;
        }
        boolean membersNamePort = shortForm.contains(listener.getPool())
                && given.members().stream()
                        .anyMatch(member -> !portless.contains(member.getPool() + "/" + member.getName()));
        int target = membersNamePort
                ? declared.defaultTarget(listener.getPort()).orElse(declared.key())
                : ServiceTargets.requireDefaultTarget(
                        declared, listener.getPort(), "listeners[%s].member_port".formatted(listener.getName()));
        listener.setMemberPort(target == declared.key() ? 0 : target);
    }

    private static void store(Given given, PoolPorts declared, PoolPorts stored, StoredService service) {
        List<Member> members = service.withOutgoing().getMembersList();
        ServiceContinuity continuity = given.members().isEmpty()
                ? ServiceContinuity.ofSameMembers(declared, stored, members)
                : ServiceContinuity.of(declared, stored, members);
        given.pool().ifPresent(pool -> {
            int port = continuity.storePool().getMonitor().getPort();
            if (port != pool.getMonitor().getPort()) {
                pool.getMonitorBuilder().setPort(port);
            }
        });
        given.members()
                .forEach(member ->
                        member.setAddress(continuity.store(member.build()).getAddress()));
        given.listeners()
                .forEach(listener -> listener.setMemberPort(
                        continuity.store(listener.build()).getMemberPort()));
    }
}
