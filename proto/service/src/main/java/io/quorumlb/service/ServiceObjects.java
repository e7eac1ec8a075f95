package io.quorumlb.service;

import io.quorumlb.net.HostAndPort;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberOrBuilder;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.ServiceDefaults;
import io.quorumlb.proto.v1.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the existing objects of a service. The service NAME is the pool NAME, its members, and its listeners named NAME,
 * NAME-udp, NAME.PORT or NAME.PORT-udp.
 */
public final class ServiceObjects {
    static final String UDP_SUFFIX = "-udp";

    private ServiceObjects() {}

    /**
     * Returns the listeners of a service by port, TCP first; none if it does not exist. A listener whose pool has another
     * name is also a service, together with its twin for UDP.
     */
    public static List<Listener> listeners(List<Listener> all, String name) {
        Optional<Listener> single = all.stream()
                .filter(listener ->
                        listener.getName().equals(name) && !listener.getPool().equals(name))
                .findFirst();
        return all.stream()
                .filter(listener -> single.map(first -> first.equals(listener) || isTwin(first, listener))
                        .orElseGet(() -> belongsTo(listener, name)))
                .sorted(Comparator.comparingInt(Listener::getPort).thenComparingInt(Listener::getProtocolValue))
                .toList();
    }

    private static boolean belongsTo(Listener listener, String service) {
        return listener.getPool().equals(service) && ServiceNames.isListenerOf(listener.getName(), service);
    }

    private static boolean isTwin(Listener tcp, Listener udp) {
        return udp.getName().equals(tcp.getName() + UDP_SUFFIX)
                && tcp.getProtocol() == Protocol.PROTOCOL_TCP
                && udp.getProtocol() == Protocol.PROTOCOL_UDP
                && udp.getPool().equals(tcp.getPool())
                && udp.getVip().equals(tcp.getVip())
                && udp.getPort() == tcp.getPort();
    }

    /** Describes the listeners and linked pools outside the service that use its pool. */
    public static List<String> otherUsers(Site site, List<Listener> own) {
        String pool = own.getFirst().getPool();
        return Stream.concat(
                        site.getListenersList().stream()
                                .filter(listener -> !own.contains(listener))
                                .filter(listener -> listener.getPool().equals(pool)
                                        || listener.getFallbackPool().equals(pool))
                                .map(listener -> "listener " + listener.getName()),
                        site.getPoolsList().stream()
                                .filter(linked -> linked.getFollow().equals(pool))
                                .map(linked -> "linked pool " + linked.getName()))
                .toList();
    }

    /**
     * Returns the manifest with the current listener names and member ports in place of the derived ones. A port that
     * stays in its service thus keeps its listener, its members and their connections.
     */
    public static Site keepExisting(Site desired, ServiceDefaults defaults, Site current) {
        Site.Builder site = desired.toBuilder();
        Set<String> services = Set.copyOf(defaults.getServicesList());
        Map<String, List<Listener>> existing = current.getListenersList().stream()
                .filter(listener -> belongsTo(listener, listener.getPool()))
                .collect(Collectors.groupingBy(Listener::getPool));
        Map<String, List<Listener.Builder>> listeners = site.getListenersBuilderList().stream()
                .filter(listener ->
                        services.contains(listener.getPool()) && belongsTo(listener.build(), listener.getPool()))
                .collect(Collectors.groupingBy(Listener.Builder::getPool));
        listeners.forEach((service, own) -> keepNames(own, existing.getOrDefault(service, List.of())));

        Set<String> portless = Set.copyOf(defaults.getPortlessMembersList());
        Map<String, Integer> ports = current.getMembersList().stream()
                .filter(member -> portless.contains(name(member)))
                .collect(Collectors.toMap(
                        ServiceObjects::name,
                        member -> HostAndPort.parse(member.getAddress()).port()));
        for (Member.Builder member : site.getMembersBuilderList()) {
            int port = ports.getOrDefault(name(member), 0);
            if (port != 0
                    && listeners.getOrDefault(member.getPool(), List.of()).stream()
                            .anyMatch(listener -> listener.getPort() == port)) {
                member.setAddress(member.getAddress().replaceFirst(":[0-9]+$", ":" + port));
            }
        }
        return site.build();
    }

    private static void keepNames(List<Listener.Builder> desired, List<Listener> existing) {
        Map<String, String> names = new HashMap<>();
        existing.forEach(listener -> names.put(listener.getVip() + suffix(listener), listener.getName()));
        existing.forEach(listener -> names.putIfAbsent(suffix(listener), listener.getName()));
        // A service has one VIP, which may move. Listeners with several were named by their author.
        if (desired.stream().map(Listener.Builder::getVip).distinct().count() > 1) {
            return;
        }
        List<String> derived = desired.stream().map(Listener.Builder::getName).toList();
        Set<String> taken = new HashSet<>();
        List<Listener.Builder> added = new ArrayList<>();
        for (Listener.Builder listener : desired) {
            String suffix = suffix(listener.build());
            String name = names.getOrDefault(listener.getVip() + suffix, names.getOrDefault(suffix, ""));
            if (!name.isEmpty() && taken.add(name)) {
                listener.setName(name);
            } else {
                added.add(listener);
            }
        }
        for (Listener.Builder listener : added) {
            Stream.concat(
                            Stream.of(listener.getName(), listener.getPool() + suffix(listener.build())),
                            derived.stream())
                    .filter(name -> !taken.contains(name))
                    .findFirst()
                    .ifPresent(listener::setName);
            taken.add(listener.getName());
        }
    }

    private static String suffix(Listener listener) {
        return ServiceNames.PORT_SEPARATOR
                + ServicePort.of(listener)
                + (listener.getProtocol() == Protocol.PROTOCOL_UDP ? UDP_SUFFIX : "");
    }

    static String name(MemberOrBuilder member) {
        return member.getPool() + "/" + member.getName();
    }
}
