package io.quorumlb.kube.model;

import io.quorumlb.net.IpFamily;
import java.time.Duration;
import java.util.List;

/**
 * The load balancer that a Service requests. Text from annotations is not validated yet, and is empty if absent.
 *
 * @param families the primary address family first
 * @param allFamiliesRequired false for {@code PreferDualStack}
 * @param healthCheckNodePort 0 unless the external traffic policy is {@code Local}
 * @param affinity the {@code ClientIP} timeout; zero without session affinity
 * @param sourceRanges the allowed clients; empty allows all
 * @param addresses the requested addresses
 */
public record ServiceSpec(
        List<Port> ports,
        List<IpFamily> families,
        boolean allFamiliesRequired,
        int healthCheckNodePort,
        Duration affinity,
        List<String> sourceRanges,
        List<String> addresses,
        String addressPool,
        String shareKey,
        String forwarding) {
    public static final String ADDRESSES = "quorumlb.io/addresses";
    public static final String ADDRESS_POOL = "quorumlb.io/address-pool";
    public static final String SHARE_KEY = "quorumlb.io/share-key";
    public static final String FORWARDING = "quorumlb.io/forwarding";

    /**
     * A port of the Service.
     *
     * @param protocol TCP, UDP or SCTP
     * @param nodePort 0 if none is allocated
     */
    public record Port(String protocol, int port, int nodePort) {
        /** Returns true if a listener can match the protocol. */
        public boolean supported() {
            return protocol.equals("TCP") || protocol.equals("UDP");
        }

        @Override
        public String toString() {
            return port + "/" + protocol;
        }
    }

    /** Returns true if only Nodes with a ready pod may receive traffic. */
    public boolean local() {
        return healthCheckNodePort != 0;
    }

    /** Returns the ports that get a listener. */
    public List<Port> supportedPorts() {
        return ports.stream().filter(Port::supported).toList();
    }
}
