package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ListenerOrBuilder;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberOrBuilder;
import io.quorumlb.proto.v1.MonitorType;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adapts an expanded service to its existing objects, so that an edit of the ports replaces neither a listener nor a
 * server. A member's port is part of its identity. It therefore stays, and the listeners and the monitor name the ports
 * that the edit asks for.
 */
public final class ServiceContinuity {
    private final Pool.Builder pool;
    private final List<Listener.Builder> listeners;
    private final List<Member.Builder> members;
    private final Pool currentPool;
    private final List<Listener> currentListeners;
    private final List<Member> currentMembers;

    private ServiceContinuity(Pool.Builder pool, Site.Builder desired, Site current) {
        this.pool = pool;
        listeners = desired.getListenersBuilderList();
        members = desired.getMembersBuilderList();
        currentPool = current.getPools(0);
        currentListeners = current.getListenersList();
        currentMembers = current.getMembersList();
    }

    /**
     * Returns a service with the existing listener names and member ports in place of the derived ones.
     *
     * @param desired the pool, listeners and members of one service
     * @param current its pool, its own listeners, and its members with the outgoing ones
     */
    public static Site keep(Site desired, Site current) {
        Site.Builder site = desired.toBuilder();
        var service = new ServiceContinuity(site.getPoolsBuilder(0), site, current);
        keepNames(service.listeners, service.currentListeners);
        service.keepServers();
        return site.build();
    }

    private void keepServers() {
        int requested = commonPort(members.stream());
        int kept = commonPort(
                currentMembers.stream().filter(member -> member.getAdmin() != AdminState.ADMIN_STATE_RETIRED));
        // A member's port that no listener leads to is that of its health check.
        if (requested == 0 || kept == 0 || !leadsTo(requested, requested) || onlyServersChange(requested, kept)) {
            return;
        }
        boolean differs = currentMembers.stream().anyMatch(member -> port(member) != requested);
        for (Listener.Builder listener : listeners) {
            if (usesOwnPort(listener)
                    && (differs
                            || existing(listener)
                                    .filter(old -> old.getMemberPort() == requested)
                                    .isPresent())) {
                listener.setMemberPort(requested);
            }
        }
        members.forEach(member -> member.setAddress(
                new HostAndPort(HostAndPort.parse(member.getAddress()).host(), kept).toString()));
        MonitorType type = pool.getMonitor().getType();
        if (pool.getMonitor().getPort() == 0
                && type != MonitorType.MONITOR_TYPE_ICMP
                && type != MonitorType.MONITOR_TYPE_NONE
                && !leadsTo(kept, kept)) {
            pool.getMonitorBuilder().setPort(checkedPort(kept).orElse(requested));
        }
    }

    /**
     * Returns true if the edit gives the servers another port and leaves the listeners alone. They are then replaced, so
     * that the old port serves until the new one does.
     */
    private boolean onlyServersChange(int requested, int kept) {
        if (listeners.stream().noneMatch(ServiceContinuity::isSinglePort)) {
            // The port only selects the health check, and defaults to the first of the range.
            return leadsTo(kept, kept) && requested != listeners.getFirst().getPort();
        }
        return listeners.stream().anyMatch(ServiceContinuity::usesOwnPort)
                && listeners.stream()
                        .allMatch(listener -> existing(listener)
                                .filter(old -> old.getMemberPort() == listener.getMemberPort())
                                .isPresent());
    }

    /** The check stays with its port of the VIP for as long as the service has that. */
    private Optional<Integer> checkedPort(int kept) {
        int checked = currentPool.getMonitor().getPort() == 0
                ? kept
                : currentPool.getMonitor().getPort();
        return leadsTo(checked, kept)
                ? Optional.of(checked)
                : listeners.stream()
                        .filter(listener -> existing(listener)
                                .filter(old -> reaches(old, checked, kept))
                                .isPresent())
                        .map(Listener.Builder::getMemberPort)
                        .filter(port -> port != 0)
                        .findFirst();
    }

    private boolean leadsTo(int port, int ownPort) {
        return listeners.stream().anyMatch(listener -> reaches(listener, port, ownPort));
    }

    /** Returns true if a listener leads to a port of a member that has the given port of its own. */
    public static boolean reaches(ListenerOrBuilder listener, int port, int ownPort) {
        if (isSinglePort(listener)) {
            return port == (listener.getMemberPort() == 0 ? ownPort : listener.getMemberPort());
        }
        return listener.getPort() == 0 || (port >= listener.getPort() && port <= listener.getPortLast());
    }

    /** Returns false for a range or all ports, which are not translated. */
    public static boolean isSinglePort(ListenerOrBuilder listener) {
        return listener.getPort() != 0 && listener.getPortLast() <= listener.getPort();
    }

    private static boolean usesOwnPort(ListenerOrBuilder listener) {
        return isSinglePort(listener) && listener.getMemberPort() == 0;
    }

    private Optional<Listener> existing(Listener.Builder listener) {
        String ports = ServiceObjects.suffix(listener.build());
        return currentListeners.stream()
                .filter(old -> ServiceObjects.suffix(old).equals(ports))
                .findFirst();
    }

    /** Returns the port that all members have; 0 if there is none. */
    public static int commonPort(Stream<? extends MemberOrBuilder> members) {
        List<Integer> ports = members.map(ServiceContinuity::port).distinct().toList();
        return ports.size() == 1 ? ports.getFirst() : 0;
    }

    /** The cluster reports an invalid address later, with its field. */
    private static int port(MemberOrBuilder member) {
        try {
            return HostAndPort.parse(member.getAddress()).port();
        } catch (IllegalArgumentException _) {
            return 0;
        }
    }

    private static void keepNames(List<Listener.Builder> desired, List<Listener> existing) {
        Map<String, String> names = new HashMap<>();
        existing.forEach(
                listener -> names.put(listener.getVip() + ServiceObjects.suffix(listener), listener.getName()));
        existing.forEach(listener -> names.putIfAbsent(ServiceObjects.suffix(listener), listener.getName()));
        // A service has one VIP, which may move. Listeners with several were named by their author.
        if (desired.stream().map(Listener.Builder::getVip).distinct().count() > 1) {
            return;
        }
        List<String> derived = desired.stream().map(Listener.Builder::getName).toList();
        Set<String> taken = new HashSet<>();
        List<Listener.Builder> added = new ArrayList<>();
        for (Listener.Builder listener : desired) {
            String suffix = ServiceObjects.suffix(listener.build());
            String name = names.getOrDefault(listener.getVip() + suffix, names.getOrDefault(suffix, ""));
            if (!name.isEmpty() && taken.add(name)) {
                listener.setName(name);
            } else {
                added.add(listener);
            }
        }
        for (Listener.Builder listener : added) {
            Stream.concat(
                            Stream.of(listener.getName(), listener.getPool() + ServiceObjects.suffix(listener.build())),
                            derived.stream())
                    .filter(name -> !taken.contains(name))
                    .findFirst()
                    .ifPresent(listener::setName);
            taken.add(listener.getName());
        }
    }
}
