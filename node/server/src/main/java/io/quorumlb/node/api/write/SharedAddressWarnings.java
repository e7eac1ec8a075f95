package io.quorumlb.node.api.write;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the servers that a change puts behind source NAT although they trust or penalise clients by address. All clients
 * then share the trust and the reputation of the nodes' network.
 */
final class SharedAddressWarnings {
    /** A kind of server, recognised by the port of its listener or of its members. */
    private enum Server {
        SSH(
                "one client's failed logins can make sshd lock out all, so add those addresses to PerSourcePenaltyExemptList and exempt them from fail2ban",
                22),
        SMTP(
                "a mail server that trusts their network is an open relay, so keep those addresses out of Postfix's mynetworks",
                25,
                465,
                587),
        DNS("a DNS server that offers recursion or zone transfers to their network offers them to everyone", 53),
        NFS("an NFS export to their network is open to everyone", 2049),
        PROXY("a proxy that trusts their network, like Squid's localnet, is an open proxy", 3128),
        MYSQL("one client's aborted handshakes can make MariaDB or MySQL block all, so raise max_connect_errors", 3306);

        private final String risk;

        @SuppressWarnings("ImmutableEnumChecker") // The list is immutable.
        private final List<Integer> ports;

        Server(String risk, int... ports) {
            this.risk = risk;
            this.ports = IntStream.of(ports).boxed().toList();
        }

        boolean listensOn(Optional<Protocol> protocol, PortRange range) {
            return (this == DNS || protocol.orElse(Protocol.TCP) == Protocol.TCP)
                    && ports.stream().anyMatch(port -> range.first() <= port && port <= range.last());
        }
    }

    private SharedAddressWarnings() {}

    /** Returns the warnings that a change introduces. */
    static List<String> between(Model before, Model after) {
        SortedSet<Integer> changed = new TreeSet<>(after.pools().changedSince(before.pools()));
        changed.addAll(after.poolsOf(after.members().changedSince(before.members())));
        for (int id : after.listeners().changedSince(before.listeners())) {
            after.listeners().find(id).ifPresent(listener -> {
                changed.add(listener.poolId());
                after.fallbackOf(listener).ifPresent(fallback -> changed.add(fallback.id()));
            });
        }
        var warnings = new WarningList("");
        changed.stream()
                .flatMap(id -> after.configuredPool(id).stream())
                .map(Pool::name)
                .distinct()
                .forEach(pool -> {
                    Set<Server> added = servers(after, pool);
                    added.removeAll(servers(before, pool));
                    if (!added.isEmpty()) {
                        warnings.add(
                                "with source NAT, all clients of pool %s have the nodes' source addresses ('lbctl segment list -o wide'): "
                                        + added.stream()
                                                .map(server -> server.risk)
                                                .collect(Collectors.joining("; ")),
                                pool);
                    }
                });
        return warnings.messages();
    }

    private static Set<Server> servers(Model model, String poolName) {
        Set<Server> servers = EnumSet.noneOf(Server.class);
        model.pool(poolName).filter(pool -> pool.forwarding() == Forwarding.SOURCE_NAT).stream()
                .flatMap(pool -> model.withPortPools(pool).stream())
                .forEach(pool -> addServers(model, pool, servers));
        return servers;
    }

    private static void addServers(Model model, Pool pool, Set<Server> servers) {
        List<Integer> memberPorts = model.presentMembersOf(pool.id()).stream()
                .map(member -> member.key().port())
                .distinct()
                .toList();
        for (Listener listener : model.listenersReaching(pool.id())) {
            Stream.concat(
                            Stream.of(listener.traffic().ports()),
                            memberPorts.stream().map(listener.traffic()::repliesFrom))
                    .forEach(ports -> Stream.of(Server.values())
                            .filter(server ->
                                    server.listensOn(listener.traffic().transport(), ports))
                            .forEach(servers::add));
        }
    }
}
