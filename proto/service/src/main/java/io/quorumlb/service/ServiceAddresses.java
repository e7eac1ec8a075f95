package io.quorumlb.service;

import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the addresses and ports of a service's listeners for display. */
public final class ServiceAddresses {
    private ServiceAddresses() {}

    /** Returns for example {@code tcp 192.0.2.50:80,443} or {@code tcp,udp 192.0.2.53:53}. */
    public static String of(List<Listener> listeners) {
        Map<String, List<Listener>> byVipAndProtocol = listeners.stream()
                .collect(Collectors.groupingBy(
                        listener -> listener.getVip() + " " + protocol(listener),
                        LinkedHashMap::new,
                        Collectors.toList()));
        Map<String, List<String>> protocols = new LinkedHashMap<>();
        for (List<Listener> group : byVipAndProtocol.values()) {
            Listener first = group.getFirst();
            String ports = group.stream().map(ServiceAddresses::number).collect(Collectors.joining(","));
            protocols
                    .computeIfAbsent(host(first) + (hasAllPorts(first) ? "" : ":" + ports), _ -> new ArrayList<>())
                    .add(protocol(first));
        }
        return protocols.entrySet().stream()
                .map(address -> String.join(",", address.getValue()) + " " + address.getKey())
                .collect(Collectors.joining(" and "));
    }

    /** Returns what tells each listener from the others: its port, with the protocol and the VIP if those differ. */
    public static Function<Listener, String> portNames(List<Listener> listeners) {
        boolean vips = listeners.stream().map(Listener::getVip).distinct().count() > 1;
        boolean protocols =
                listeners.stream().map(Listener::getProtocol).distinct().count() > 1;
        return listener ->
                (vips ? host(listener) + ":" : "") + number(listener) + (protocols ? "/" + protocol(listener) : "");
    }

    /** Returns the name of a listener's port with its target on the members, such as {@code 80→8080}, if that is another port. */
    public static String withTarget(String name, Listener listener, int target) {
        return target == 0 || target == listener.getPort() || !PoolPorts.isSinglePort(listener)
                ? name
                : name + "→" + target;
    }

    private static String host(Listener listener) {
        return listener.getVip().contains(":") ? "[" + listener.getVip() + "]" : listener.getVip();
    }

    private static String protocol(Listener listener) {
        return listener.getProtocol().name().replace("PROTOCOL_", "").toLowerCase(Locale.ROOT);
    }

    private static String number(Listener listener) {
        return hasAllPorts(listener) ? "all" : ServicePort.of(listener).toString();
    }

    private static boolean hasAllPorts(Listener listener) {
        return listener.getAllPorts() || listener.getProtocol() == Protocol.PROTOCOL_ANY;
    }
}
