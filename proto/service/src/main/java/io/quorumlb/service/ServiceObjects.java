package io.quorumlb.service;

import io.quorumlb.net.ServiceNames;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.MemberOrBuilder;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Site;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the existing objects of a service. The service NAME is the pool NAME, its members, and the listeners that the
 * pool records. Releases before 1.2.0 recorded none, so their services have the listeners named NAME, NAME-udp, NAME.PORT
 * or NAME.PORT-udp. Users may have given such names to other listeners, so the VIP, port and protocol must fit too.
 */
public final class ServiceObjects {
    static final String UDP_SUFFIX = "-udp";

    private static final Comparator<Listener> BY_PORT =
            Comparator.comparingInt(Listener::getPort).thenComparingInt(Listener::getProtocolValue);

    private ServiceObjects() {}

    /**
     * Returns the listeners of every service by its name, each list by port. A listener that is part of no pool's service
     * is a service of its own. Only the site's pools and listeners are read.
     */
    public static SortedMap<String, List<Listener>> byService(Site site) {
        Map<String, List<Listener>> byPool =
                site.getListenersList().stream().collect(Collectors.groupingBy(Listener::getPool));
        Map<String, String> services = new HashMap<>();
        for (Pool pool : site.getPoolsList()) {
            List<Listener> ofPool = byPool.getOrDefault(pool.getName(), List.of());
            partsOf(pool, ofPool).forEach(listener -> services.put(listener.getName(), pool.getName()));
            Map<String, Listener> byName = ofPool.stream().collect(Collectors.toMap(Listener::getName, it -> it));
            for (Listener tcp : ofPool) {
                Listener udp = byName.get(tcp.getName() + UDP_SUFFIX);
                if (udp != null && !services.containsKey(tcp.getName()) && isTwin(tcp, udp)) {
                    services.putIfAbsent(udp.getName(), tcp.getName());
                }
            }
        }
        return site.getListenersList().stream()
                .sorted(BY_PORT)
                .collect(Collectors.groupingBy(
                        listener -> services.getOrDefault(listener.getName(), listener.getName()),
                        TreeMap::new,
                        Collectors.toList()));
    }

    /** Returns those of a pool's listeners that belong to its service. */
    public static List<Listener> partsOf(Pool pool, List<Listener> ofPool) {
        if (pool.hasService()) {
            Set<String> recorded = Set.copyOf(pool.getService().getListenersList());
            return ofPool.stream()
                    .filter(listener -> recorded.contains(listener.getName()))
                    .toList();
        }
        List<Listener> named = onServiceVip(ofPool.stream()
                .filter(listener -> belongsTo(listener, pool.getName()))
                .toList());
        return named.stream().filter(listener -> fitsName(listener, named)).toList();
    }

    /**
     * Returns the listeners of a service by port, TCP first; none if it does not exist. A listener whose pool has another
     * name is also a service, together with its twin for UDP.
     */
    public static List<Listener> listeners(Site site, String name) {
        Pool pool = site.getPoolsList().stream()
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseGet(() -> Pool.newBuilder().setName(name).build());
        List<Listener> all = site.getListenersList();
        Optional<Listener> single = all.stream()
                .filter(listener ->
                        listener.getName().equals(name) && !listener.getPool().equals(name))
                .findFirst();
        return single.map(first -> all.stream().filter(listener -> first.equals(listener) || isTwin(first, listener)))
                .orElseGet(() ->
                        partsOf(
                                pool,
                                all.stream()
                                        .filter(listener -> listener.getPool().equals(name))
                                        .toList())
                                .stream())
                .sorted(BY_PORT)
                .toList();
    }

    /** Returns the same by the listeners' names alone. */
    public static List<Listener> listeners(List<Listener> all, String name) {
        return listeners(Site.newBuilder().addAllListeners(all).build(), name);
    }

    static boolean belongsTo(Listener listener, String service) {
        return listener.getPool().equals(service) && ServiceNames.isListenerOf(listener.getName(), service);
    }

    /** Returns the listeners on the VIP of the listener NAME; all if there is none. */
    private static List<Listener> onServiceVip(List<Listener> named) {
        Optional<String> vip = named.stream()
                .filter(listener -> listener.getName().equals(listener.getPool()))
                .map(Listener::getVip)
                .findFirst();
        return named.stream()
                .filter(listener -> vip.stream().allMatch(listener.getVip()::equals))
                .toList();
    }

    /** Returns true if a listener has the port in its name, and one named -udp is the twin of a TCP listener. */
    private static boolean fitsName(Listener listener, List<Listener> named) {
        String suffix = listener.getName().substring(listener.getPool().length());
        if (!suffix.equals(UDP_SUFFIX)) {
            return suffix.isEmpty()
                    || suffix.equals(suffix(listener))
                    || suffix.equals(ServiceNames.PORT_SEPARATOR + ServicePort.of(listener));
        }
        List<Integer> tcpPorts = named.stream()
                .filter(other -> other.getProtocol() == Protocol.PROTOCOL_TCP)
                .map(Listener::getPort)
                .toList();
        return listener.getProtocol() == Protocol.PROTOCOL_UDP
                && (tcpPorts.isEmpty() || tcpPorts.contains(listener.getPort()));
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
                                .filter(linked -> linked.getFollow().equals(pool) && !linked.getPortPool())
                                .map(linked -> "linked pool " + linked.getName()))
                .toList();
    }

    static String suffix(Listener listener) {
        return ServiceNames.PORT_SEPARATOR
                + ServicePort.of(listener)
                + (listener.getProtocol() == Protocol.PROTOCOL_UDP ? UDP_SUFFIX : "");
    }

    static String name(MemberOrBuilder member) {
        return member.getPool() + "/" + member.getName();
    }
}
