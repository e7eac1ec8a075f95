package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.ServiceSpec;
import io.quorumlb.net.IpFamily;
import java.time.Duration;
import java.util.List;

/** A builder of Service specs. The default has port 80/TCP, IPv4 and the traffic policy Cluster. */
final class Specs {
    private List<ServiceSpec.Port> ports = List.of(tcp(80));
    private List<IpFamily> families = List.of(IpFamily.IPV4);
    private boolean required = true;
    private int healthPort;
    private Duration affinity = Duration.ZERO;
    private List<String> ranges = List.of();
    private List<String> addresses = List.of();
    private String pool = "";
    private String shareKey = "";
    private String forwarding = "";

    static Specs spec() {
        return new Specs();
    }

    static ServiceSpec.Port tcp(int port) {
        return new ServiceSpec.Port("TCP", port, 30_000 + port);
    }

    static ServiceSpec.Port udp(int port) {
        return new ServiceSpec.Port("UDP", port, 30_000 + port);
    }

    Specs ports(ServiceSpec.Port... values) {
        ports = List.of(values);
        return this;
    }

    Specs requireDualStack() {
        families = List.of(IpFamily.IPV4, IpFamily.IPV6);
        return this;
    }

    Specs preferDualStack() {
        required = false;
        return requireDualStack();
    }

    Specs local(int healthCheckNodePort) {
        healthPort = healthCheckNodePort;
        return this;
    }

    Specs affinity(Duration timeout) {
        affinity = timeout;
        return this;
    }

    Specs sourceRanges(String... values) {
        ranges = List.of(values);
        return this;
    }

    Specs addresses(String... values) {
        addresses = List.of(values);
        return this;
    }

    Specs pool(String name) {
        pool = name;
        return this;
    }

    Specs share(String key) {
        shareKey = key;
        return this;
    }

    Specs forwarding(String mode) {
        forwarding = mode;
        return this;
    }

    ServiceSpec build() {
        return new ServiceSpec(
                ports, families, required, healthPort, affinity, ranges, addresses, pool, shareKey, forwarding);
    }
}
