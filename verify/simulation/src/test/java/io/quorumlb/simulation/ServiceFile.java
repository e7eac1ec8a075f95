package io.quorumlb.simulation;

import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.ServiceConfig;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The file of a service, with the edits that operators make to it.
 *
 * @param ports the target of each port; 0 for none
 * @param servers the name of each host
 * @param serverPort the port written behind every server; 0 for none
 */
record ServiceFile(SortedMap<Integer, Integer> ports, SortedMap<Integer, String> servers, int serverPort) {
    static final List<Integer> PORTS = List.of(25, 80, 443, 993);

    private static final int HOSTS = 8;

    static ServiceFile draw(SeededRandom dice) {
        var file = new ServiceFile(new TreeMap<>(Map.of(80, 0)), new TreeMap<>(Map.of(1, "a1", 2, "a2", 3, "a3")), 0);
        return file.editPorts(dice).editPorts(dice);
    }

    /** Returns the port of the servers that a port leads to. */
    int target(int port) {
        int target = ports.getOrDefault(port, 0);
        return target != 0 ? target : serverPort != 0 ? serverPort : port;
    }

    ServiceFile editPorts(SeededRandom dice) {
        SortedMap<Integer, Integer> next = new TreeMap<>(ports);
        int port = dice.pick(PORTS);
        if (next.containsKey(port) && dice.percent(60)) {
            next.remove(port);
        } else {
            next.put(port, dice.percent(60) ? 0 : 10_000 * (1 + dice.below(2)) + port);
        }
        if (next.isEmpty()) {
            next.put(dice.pick(PORTS), 0);
        }
        // A port behind the servers that no port leads to would only select their health check.
        return new ServiceFile(next, servers, next.containsValue(0) ? serverPort : 0);
    }

    /** Adds, removes, replaces or renames a server, or gives all of them another port. */
    ServiceFile editServers(SeededRandom dice) {
        SortedMap<Integer, String> next = new TreeMap<>(servers);
        int present = dice.pick(List.copyOf(next.keySet()));
        int absent = dice.pick(IntStream.rangeClosed(1, HOSTS)
                .filter(host -> !servers.containsKey(host))
                .boxed()
                .toList());
        switch (dice.below(5)) {
            case 0 -> {
                if (next.size() < HOSTS - 2) {
                    next.put(absent, "a" + absent);
                }
            }
            case 1 -> {
                if (next.size() > 2) {
                    next.remove(present);
                }
            }
            case 2 -> {
                next.remove(present);
                next.put(absent, "a" + absent);
            }
            case 3 -> next.put(present, (servers.getOrDefault(present, "").startsWith("a") ? "b" : "a") + present);
            default -> {
                return new ServiceFile(
                        ports, servers, ports.containsValue(0) ? dice.pick(List.of(0, 9_001, 9_002)) : 0);
            }
        }
        return new ServiceFile(ports, next, serverPort);
    }

    ServiceConfig config(String name, IpAddress vip, SimTopology topology) {
        var config = ServiceConfig.newBuilder()
                .setName(name)
                .setVip(vip + ":"
                        + ports.entrySet().stream()
                                .map(port -> port.getKey() + (port.getValue() == 0 ? "" : ":" + port.getValue()))
                                .collect(Collectors.joining(",")));
        config.getPoolBuilder().setSlots(256).getGuardsBuilder().setMovedMaxPercent(100);
        servers.forEach((host, server) -> config.addMembers(Member.newBuilder()
                .setName(server)
                .setAddress(topology.key(host).address() + (serverPort == 0 ? "" : ":" + serverPort))));
        return config.build();
    }
}
