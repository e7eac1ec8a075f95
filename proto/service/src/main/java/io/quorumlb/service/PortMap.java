package io.quorumlb.service;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.Pool;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The ports of an existing service as one would write them, whichever port its members still carry from earlier edits.
 *
 * @param ports each with its target, unless that follows from the members' addresses
 * @param members with the port to write; with none if they receive several
 * @param pool with the port of its check, unless that is the default
 */
public record PortMap(List<ServicePort> ports, List<Member> members, Pool pool) {
    public PortMap {
        ports = List.copyOf(ports);
        members = List.copyOf(members);
    }

    /** Describes the objects as they are stored. The listeners are sorted by port. */
    public static PortMap literal(Pool pool, List<Member> members, List<Listener> listeners) {
        return new PortMap(written(listeners), members, pool);
    }

    /** Describes a service in the one form that all services with the same targets and checks have. */
    public static PortMap of(PoolPorts stored, List<Member> members) {
        if (!stored.isUniform()) {
            return literal(stored.pool(), members, stored.own());
        }
        int shown = stored.shownPort();
        List<ServicePort> targeted = written(stored.own()).stream()
                .map(port -> port.last() == 0 && port.first() != 0 && port.target() == 0 ? port.to(stored.key()) : port)
                .toList();
        boolean oneTarget = stored.hasOneTarget() || targeted.size() == 1;
        List<ServicePort> ports = targeted.stream()
                .map(port -> oneTarget || port.target() == port.first() ? port.to(0) : port)
                .toList();
        Pool pool = stored.withShownCheck();
        if (pool.getMonitor().getPort() == 0
                && !oneTarget
                && CheckedPort.doubt(pool.getMonitor(), ports).isPresent()) {
            pool = PoolPorts.withCheckedPort(pool, shown);
        }
        return new PortMap(
                ports,
                members.stream()
                        .map(member -> PoolPorts.withPort(member, oneTarget ? shown : 0))
                        .toList(),
                pool);
    }

    /** Returns the port that the members have only because the service's single port is not translated; 0 if there is none. */
    public int impliedPort() {
        int port = PoolPorts.commonPort(members);
        return ports.size() == 1
                        && ports.getFirst().first() == port
                        && ports.getFirst().target() == 0
                ? port
                : 0;
    }

    /** Returns the ports with the targets that the listeners name. TCP and UDP listeners of one port share an entry. */
    public static List<ServicePort> written(List<Listener> listeners) {
        Map<ServicePort, ServicePort> first = new LinkedHashMap<>();
        listeners.forEach(listener -> first.putIfAbsent(
                ServicePort.of(listener), ServicePort.of(listener).to(listener.getMemberPort())));
        return List.copyOf(first.values());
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
