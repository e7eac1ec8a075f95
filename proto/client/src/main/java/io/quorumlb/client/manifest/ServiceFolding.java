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
import io.quorumlb.service.InvalidServiceException;
import io.quorumlb.service.PortMap;
import io.quorumlb.service.ServiceContinuity;
import io.quorumlb.service.ServiceObjects;
import io.quorumlb.service.ServicePort;
import io.quorumlb.service.ServiceTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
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
        PortMap map = PortMap.of(recorded, members, listeners);
        ServiceTemplate plain = plain(pool, members, listeners);
        Pool checked = map.pool().hasMonitor()
                ? pool.toBuilder().setMonitor(map.pool().getMonitor()).build()
                : pool;
        ServiceTemplate mapped = mapped(plain, new PortMap(map.ports(), map.members(), checked));
        return Stream.of(plain, mapped)
                .filter(service ->
                        pool.getFollow().isEmpty() && expandsTo(service, objects) && recreates(service, recorded, map))
                .findFirst();
    }

    /** Returns a definition whose ports name their targets. */
    private static ServiceTemplate mapped(ServiceTemplate plain, PortMap map) {
        Listener listener = plain.listener().toBuilder().clearMemberPort().build();
        var bare = new ServiceTemplate(listener, map.ports(), plain.protocols(), map.pool(), List.of());
        IntPredicate implied = port ->
                port == 0 || (port == bare.defaultMemberPort() && map.ports().size() == 1);
        return new ServiceTemplate(
                listener, map.ports(), plain.protocols(), foldPool(bare), foldMembers(bare, map.members(), implied));
    }

    /** Returns a definition without targets. */
    private static ServiceTemplate plain(Pool pool, List<Member> members, List<Listener> listeners) {
        List<ServicePort> ports =
                listeners.stream().map(ServicePort::of).distinct().toList();
        boolean untranslated = ports.size() > 1
                && listeners.stream().allMatch(one -> one.getPortLast() != 0 || one.getMemberPort() == one.getPort());
        Listener listener = ServiceObjects.settings(listeners).toBuilder()
                .setName(pool.getName())
                .setMemberPort(untranslated ? 0 : listeners.getFirst().getMemberPort())
                .clearPool()
                .clearProtocol()
                .build();
        List<Protocol> protocols = listeners.stream()
                .map(one -> one.getProtocolValue() == 0 ? Protocol.PROTOCOL_TCP : one.getProtocol())
                .toList();
        var bare = new ServiceTemplate(listener, ports, protocols, pool, List.of());
        IntPredicate implied = port -> untranslated
                || (port == bare.defaultMemberPort() && (ports.size() == 1 || listener.getMemberPort() != 0));
        return new ServiceTemplate(listener, ports, protocols, foldPool(bare), foldMembers(bare, members, implied));
    }

    /** Returns true if a new service with this definition has the same targets and checks. Only an existing one keeps its members' ports. */
    private static boolean recreates(ServiceTemplate service, Pool recorded, PortMap existing) {
        Site fresh = service.expand();
        PortMap created = PortMap.of(
                fresh.getPools(0).toBuilder().setService(recorded.getService()).build(),
                fresh.getMembersList(),
                fresh.getListenersList());
        return created.pool().getMonitor().getPort()
                == existing.pool().getMonitor().getPort();
    }

    private static boolean expandsTo(ServiceTemplate service, Site objects) {
        try {
            return ObjectDefaults.remove(ServiceContinuity.keep(service.expand(), objects))
                    .equals(ObjectDefaults.remove(objects));
        } catch (InvalidServiceException _) {
            return false;
        }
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
        MonitorType type = MonitorDefaults.fill(given.getMonitor()).getType();
        pool.getMonitorBuilder().clearType();
        if (!new ServiceTemplate(bare.listener(), bare.ports(), bare.protocols(), pool.build(), List.of())
                .monitorType()
                .equals(Optional.of(type))) {
            pool.getMonitorBuilder().setType(type);
        }
        return pool.getMonitor().getSerializedSize() == 0 ? pool.clearMonitor().build() : pool.build();
    }

    private static List<Member> foldMembers(ServiceTemplate bare, List<Member> members, IntPredicate impliedPort) {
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
            if (impliedPort.test(endpoints.get(index).port())) {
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
