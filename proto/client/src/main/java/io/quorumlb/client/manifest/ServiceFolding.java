package io.quorumlb.client.manifest;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.OnFailure;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The inverse of {@link ServiceDefinition#expand}. */
final class ServiceFolding {
    private ServiceFolding() {}

    /**
     * Returns the shortest definition that expands to exactly the given objects; empty if there is none. All objects
     * are without their {@link ObjectDefaults}.
     *
     * @param listeners the one that is named like the pool, optionally followed by the one for UDP
     */
    static Optional<ServiceDefinition> fold(Pool pool, List<Member> members, List<Listener> listeners) {
        Listener listener =
                listeners.getFirst().toBuilder().clearPool().clearProtocol().build();
        List<Protocol> protocols = listeners.stream()
                .map(one -> one.getProtocolValue() == 0 ? Protocol.PROTOCOL_TCP : one.getProtocol())
                .toList();
        var bare = new ServiceDefinition(listener, protocols, pool, List.of());
        var service = new ServiceDefinition(listener, protocols, foldPool(bare), foldMembers(bare, members));
        Site objects = Site.newBuilder()
                .addPools(pool)
                .addAllMembers(members)
                .addAllListeners(listeners)
                .build();
        try {
            return Optional.of(service)
                    .filter(_ -> pool.getFollow().isEmpty()
                            && ObjectDefaults.remove(service.expand()).equals(ObjectDefaults.remove(objects)));
        } catch (ServiceException _) {
            return Optional.empty();
        }
    }

    private static Pool foldPool(ServiceDefinition bare) {
        Pool given = bare.pool();
        Pool.Builder pool = given.toBuilder().clearName().clearLabels();
        if (given.getForwarding() == Forwarding.FORWARDING_SOURCE_NAT) {
            pool.clearForwarding();
        } else if (given.getForwardingValue() == 0) {
            pool.setForwarding(Forwarding.FORWARDING_NAT);
        }
        OnFailure onFailure = given.getOnFailureValue() == 0 ? OnFailure.ON_FAILURE_RESET : given.getOnFailure();
        pool.setOnFailure(onFailure == bare.defaultOnFailure() ? OnFailure.ON_FAILURE_UNSPECIFIED : onFailure);
        if (given.getDns().getIpv6() && bare.listener().getVip().contains(":")) {
            pool.getDnsBuilder().clearIpv6();
        }
        MonitorType type = MonitorDefaults.fill(given.getMonitor()).getType();
        pool.getMonitorBuilder().clearType();
        if (!new ServiceDefinition(bare.listener(), bare.protocols(), pool.build(), List.of())
                .monitorType()
                .equals(Optional.of(type))) {
            pool.getMonitorBuilder().setType(type);
        }
        return pool.getMonitor().getSerializedSize() == 0 ? pool.clearMonitor().build() : pool.build();
    }

    private static List<Member> foldMembers(ServiceDefinition bare, List<Member> members) {
        List<HostAndPort> endpoints = members.stream()
                .map(member -> HostAndPort.parse(member.getAddress()))
                .toList();
        List<String> defaultNames = ServiceDefinition.defaultNames(endpoints);
        List<Member> folded = new ArrayList<>();
        for (int index = 0; index < members.size(); index++) {
            Member.Builder member = members.get(index).toBuilder().clearPool();
            if (member.getName().equals(defaultNames.get(index))) {
                member.clearName();
            }
            if (endpoints.get(index).port() == bare.defaultMemberPort()) {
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
