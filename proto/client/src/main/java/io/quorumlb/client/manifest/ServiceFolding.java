package io.quorumlb.client.manifest;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceParts;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.service.DefaultMonitor;
import io.quorumlb.service.InvalidServiceException;
import io.quorumlb.service.PoolPorts;
import io.quorumlb.service.PortMap;
import io.quorumlb.service.ServiceContinuity;
import io.quorumlb.service.ServiceObjects;
import io.quorumlb.service.ServicePort;
import io.quorumlb.service.ServiceTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The inverse of {@link ServiceTemplate#expand}. */
final class ServiceFolding {
    private ServiceFolding() {}

    /**
     * Returns the shortest definition that expands to exactly the given objects; empty if there is none. All objects
     * are without their {@link ObjectDefaults}.
     *
     * @param listeners sorted by port, TCP first
     */
    static Optional<ServiceTemplate> fold(Pool recorded, List<Member> members, List<Listener> listeners) {
        // The cluster derives the record, except for this setting.
        Pool pool = recorded.hasService() && !recorded.getService().getCheckPorts() && listeners.size() > 1
                ? recorded.toBuilder()
                        .setService(ServiceParts.getDefaultInstance())
                        .build()
                : recorded.toBuilder().clearService().build();
        Site objects = Site.newBuilder()
                .addPools(pool)
                .addAllMembers(members)
                .addAllListeners(listeners)
                .build();
        // Only in a recorded service can a member's port be left from earlier edits.
        Function<Site, PortMap> canonical = site -> canonical(site, recorded.getService());
        Function<Site, PortMap> compared = recorded.hasService() ? canonical : ServiceFolding::literal;
        return Stream.of(canonical.apply(objects), literal(objects))
                .flatMap(map -> definitions(map, listeners))
                .filter(service -> pool.getFollow().isEmpty() && expandsTo(service, objects, compared))
                .findFirst();
    }

    private static PortMap literal(Site site) {
        return PortMap.literal(site.getPools(0), site.getMembersList(), site.getListenersList());
    }

    /** The record decides whether the port of a TCP check matters. */
    private static PortMap canonical(Site site, ServiceParts record) {
        Pool pool = site.getPools(0);
        Pool complete = pool.toBuilder()
                .setService(record)
                .setMonitor(DefaultMonitor.fill(pool.getMonitor()))
                .build();
        PortMap map = PortMap.of(
                PoolPorts.of(
                        complete,
                        site.getListenersList(),
                        List.of(),
                        site.getMembersList().stream().map(PoolPorts::port)),
                site.getMembersList());
        return new PortMap(
                map.ports(),
                map.members(),
                PoolPorts.withCheckedPort(pool, map.pool().getMonitor().getPort()));
    }

    /** Returns the definitions that may have these ports, the shorter first. */
    private static Stream<ServiceTemplate> definitions(PortMap map, List<Listener> listeners) {
        Listener listener = ServiceObjects.settings(listeners).toBuilder()
                .setName(map.pool().getName())
                .clearMemberPort()
                .clearPool()
                .clearProtocol()
                .build();
        List<Protocol> protocols = listeners.stream()
                .map(one -> one.getProtocolValue() == 0 ? Protocol.PROTOCOL_TCP : one.getProtocol())
                .toList();
        List<ServicePort> untranslated = map.ports().stream()
                .map(port -> port.target() == port.first() ? port.to(0) : port)
                .toList();
        return Stream.of(untranslated, map.ports())
                .map(ports -> new ServiceTemplate(listener, ports, protocols, map.pool(), List.of()))
                .map(bare -> new ServiceTemplate(
                        listener, bare.ports(), protocols, foldPool(bare), foldMembers(bare, map.members())));
    }

    private static boolean expandsTo(ServiceTemplate service, Site objects, Function<Site, PortMap> ports) {
        Site.Builder expanded;
        try {
            expanded = service.expand().toBuilder();
        } catch (InvalidServiceException _) {
            return false;
        }
        ServiceContinuity.keepNames(expanded.getListenersBuilderList(), objects.getListenersList());
        Site fresh = ObjectDefaults.remove(expanded.build());
        Site stored = ObjectDefaults.remove(objects);
        return ports.apply(fresh).equals(ports.apply(stored))
                && withoutTargets(fresh).equals(withoutTargets(stored));
    }

    private static List<Listener> withoutTargets(Site site) {
        return site.getListenersList().stream()
                .map(listener -> listener.toBuilder().clearMemberPort().build())
                .toList();
    }

    private static Pool foldPool(ServiceTemplate bare) {
        Pool given = bare.pool();
        Pool.Builder pool = given.toBuilder().clearName().clearLabels();
        if (given.getForwarding() == Forwarding.FORWARDING_SOURCE_NAT) {
            pool.clearForwarding();
        } else if (given.getForwardingValue() == 0) {
            pool.setForwarding(Forwarding.FORWARDING_NAT);
        }
        if (given.getDns().getIpv6() && bare.listener().getVip().contains(":")) {
            pool.getDnsBuilder().clearIpv6();
        }
        MonitorType type = DefaultMonitor.fill(given.getMonitor()).getType();
        pool.getMonitorBuilder().clearType();
        if (!new ServiceTemplate(bare.listener(), bare.ports(), bare.protocols(), pool.build(), List.of())
                .monitorType()
                .equals(Optional.of(type))) {
            pool.getMonitorBuilder().setType(type);
        }
        return pool.getMonitor().getSerializedSize() == 0 ? pool.clearMonitor().build() : pool.build();
    }

    private static List<Member> foldMembers(ServiceTemplate bare, List<Member> members) {
        List<HostAndPort> endpoints = members.stream()
                .map(member -> HostAndPort.parse(member.getAddress()))
                .toList();
        List<String> defaultNames = ServiceTemplate.defaultNames(endpoints);
        List<Member> folded = new ArrayList<>();
        for (int index = 0; index < members.size(); index++) {
            Member.Builder member = members.get(index).toBuilder().clearPool();
            if (member.getName().equals(defaultNames.get(index))) {
                member.clearName();
            }
            if (bare.ports().size() == 1 && endpoints.get(index).port() == bare.defaultMemberPort()) {
                member.setAddress(endpoints.get(index).host());
            }
            bare.listener().getLabelsMap().forEach((key, value) -> {
                if (value.equals(member.getLabelsMap().get(key))) {
                    member.removeLabels(key);
                }
            });
            folded.add(member.build());
        }
        return folded;
    }
}
