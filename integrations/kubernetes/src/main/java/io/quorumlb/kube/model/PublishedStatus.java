package io.quorumlb.kube.model;

import io.quorumlb.net.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The part of a Service's status that the controller writes.
 *
 * @param ports the port records, which are the same for each address
 * @param conditions only those of {@link #TYPES}, in that order
 */
public record PublishedStatus(List<Ingress> ingress, List<Port> ports, List<Condition> conditions) {
    public static final PublishedStatus NONE = new PublishedStatus(List.of(), List.of(), List.of());
    public static final String PROGRAMMED = "quorumlb.io/Programmed";
    public static final String SERVING = "quorumlb.io/Serving";
    public static final String PORTS_ERROR = "LoadBalancerPortsError";
    public static final List<String> TYPES = List.of(PROGRAMMED, SERVING, PORTS_ERROR);

    /** The way in which traffic for an address reaches the Nodes. */
    public enum IpMode {
        /** Packets keep the address as their destination, so kube-proxy accepts them. In IPVS mode it adds the address to every Node. */
        VIP,
        /** Packets go to a node port, and kube-proxy ignores the address. */
        PROXY,
        /** The API server does not store the mode, as before Kubernetes 1.30. */
        UNSUPPORTED
    }

    /** An address of the Service. */
    public record Ingress(IpAddress address, IpMode mode) {}

    /** A port's record; the error is empty if the port is served. */
    public record Port(String protocol, int port, String error) {}

    /** A condition without its transition time. */
    public record Condition(String type, boolean status, String reason, String message) {}

    /** Returns the addresses without their modes. */
    public List<IpAddress> addresses() {
        return ingress.stream().map(Ingress::address).toList();
    }

    /** Returns the condition of the type. */
    public Optional<Condition> condition(String type) {
        return conditions.stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst();
    }

    /** Returns true if the condition is present and true. */
    public boolean is(String type) {
        return condition(type).filter(Condition::status).isPresent();
    }
}
