package io.quorumlb.lbctl.service;

import io.quorumlb.client.manifest.ServiceDefinition;
import io.quorumlb.lbctl.listener.ServiceFilter;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import io.quorumlb.proto.v1.Site;
import java.util.List;
import java.util.stream.Stream;

/** Finds the listeners that make up a service, and the other users of its pool. */
final class ServiceListeners {
    private ServiceListeners() {}

    /**
     * Returns the listener of that name, followed by its twin if the service has TCP and UDP.
     *
     * @throws io.quorumlb.lbctl.run.CommandFailure if there is no such listener
     */
    static List<Listener> of(List<Listener> all, String name) {
        Listener first = all.stream()
                .filter(listener -> listener.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> ServiceFilter.notFound(name));
        return Stream.concat(Stream.of(first), all.stream().filter(other -> isTwin(first, other)))
                .toList();
    }

    private static boolean isTwin(Listener tcp, Listener udp) {
        return udp.getName().equals(tcp.getName() + ServiceDefinition.UDP_SUFFIX)
                && tcp.getProtocol() == Protocol.PROTOCOL_TCP
                && udp.getProtocol() == Protocol.PROTOCOL_UDP
                && udp.getPool().equals(tcp.getPool())
                && udp.getVip().equals(tcp.getVip())
                && udp.getPort() == tcp.getPort();
    }

    /** Describes the listeners and linked pools outside the service that use its pool. */
    static List<String> otherUsers(Site site, List<Listener> own) {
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
}
