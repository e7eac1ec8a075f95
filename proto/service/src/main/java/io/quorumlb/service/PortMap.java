package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ports of an existing service as one would write them, whichever port its members still carry from earlier edits.
 *
 * @param ports each with its target, unless that follows from the members' addresses
 * @param members with the port to write; with none if they receive several
 * @param pool without a monitor port that only follows the traffic
 */
public record PortMap(List<ServicePort> ports, List<Member> members, Pool pool) {
    public PortMap {
        ports = List.copyOf(ports);
        members = List.copyOf(members);
    }

    /**
     * Describes a service.
     *
     * @param listeners sorted by port
     */
    public static PortMap of(Pool pool, List<Member> members, List<Listener> listeners) {
        int own = ServiceContinuity.commonPort(members.stream());
        int checked = pool.getMonitor().getPort();
        MonitorType type = pool.getMonitor().getType();
        boolean ownIsTarget = listeners.stream().anyMatch(listener -> ServiceContinuity.reaches(listener, own, own));
        boolean ownIsChecked =
                checked == 0 && type != MonitorType.MONITOR_TYPE_ICMP && type != MonitorType.MONITOR_TYPE_NONE;
        List<ServicePort> written = distinct(
                listeners.stream().map(listener -> ServicePort.of(listener).to(listener.getMemberPort())));
        if (own == 0
                || (!ownIsTarget && ownIsChecked)
                || listeners.stream().noneMatch(ServiceContinuity::isSinglePort)) {
            return new PortMap(written, members, pool);
        }
        List<ServicePort> targeted = written.stream()
                .map(port -> port.last() == 0 && port.target() == 0 ? port.to(own) : port)
                .toList();
        boolean oneTarget =
                targeted.stream().map(ServicePort::target).distinct().count() == 1;
        int memberPort = oneTarget ? targeted.getFirst().target() : 0;
        boolean follows = !ownIsTarget
                && listeners.stream().anyMatch(listener -> ServiceContinuity.reaches(listener, checked, own));
        return new PortMap(
                targeted.stream()
                        .map(port -> oneTarget || port.target() == port.first() ? port.to(0) : port)
                        .toList(),
                members.stream()
                        .map(member -> member.toBuilder()
                                .setAddress(address(member, memberPort))
                                .build())
                        .toList(),
                follows
                        ? pool.toBuilder()
                                .setMonitor(pool.getMonitor().toBuilder().clearPort())
                                .build()
                        : pool);
    }

    /** TCP and UDP listeners of one port share an entry. */
    private static List<ServicePort> distinct(Stream<ServicePort> ports) {
        Map<ServicePort, ServicePort> first = new LinkedHashMap<>();
        ports.forEach(port -> first.putIfAbsent(port.to(0), port));
        return List.copyOf(first.values());
    }

    private static String address(Member member, int port) {
        String host = HostAndPort.parse(member.getAddress()).host();
        return port == 0 ? host : new HostAndPort(host, port).toString();
    }

    /** Returns the address of a listener with a service's ports, for example {@code 192.0.2.50:80:8080,443}. */
    public static String vip(Listener listener, List<ServicePort> ports) {
        String address = listener.getVip().contains(":") ? "[" + listener.getVip() + "]" : listener.getVip();
        if (listener.getPort() == 0) {
            return listener.getAllPorts() ? address + ":all" : listener.getVip();
        }
        return address + ":" + ports.stream().map(ServicePort::toString).collect(Collectors.joining(","));
    }
}
