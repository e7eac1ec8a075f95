package io.quorumlb.ovs.testbed;

import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Links in namespaces that one router joins. They are numbered as in {@link FlatFixture}: link N is 10.N.0.0/24 and
 * fd00:N::/64, where the router is host 1 and its interface is {@code linkN}.
 */
public final class RoutedNetwork implements AutoCloseable {
    private final Path script;
    private final Namespace router;
    private final Set<Integer> links = new HashSet<>();
    private final List<FlatHost> hosts = new ArrayList<>();
    private int ports;

    /** Creates the router. The directory receives the hosts' files. */
    public RoutedNetwork(Path directory) throws IOException {
        List.of("ovs-vswitchd", "python3", "ethtool").forEach(Prerequisites::program);
        script = directory.resolve("flat_host.py");
        try (InputStream resource = RoutedNetwork.class.getResourceAsStream("/testbed/flat_host.py")) {
            Files.copy(Objects.requireNonNull(resource), script);
        }
        router = new Namespace("routed");
        router.run(
                "sysctl",
                "-qwe",
                "net.ipv4.ip_forward=1",
                "net.ipv6.conf.all.forwarding=1",
                "net.ipv4.conf.default.rp_filter=0",
                "net.ipv6.conf.default.accept_dad=0",
                "net.bridge.bridge-nf-call-iptables=0",
                "net.bridge.bridge-nf-call-ip6tables=0");
    }

    public Namespace router() {
        return router;
    }

    /** Adds a host without interfaces. */
    public FlatHost host(String name) {
        var host = new FlatHost(name, new Namespace("routed-" + name), script);
        hosts.add(host);
        return host;
    }

    /** Adds a host whose {@code eth0} is on a link, with default routes through the router. */
    public FlatHost host(String name, int link, int number) {
        FlatHost host = host(name);
        connect(host, "eth0", link);
        host.namespace()
                .run(
                        "sh",
                        "-ec",
                        addresses("eth0", link, number)
                                + "ip route add default via 10.%1$d.0.1; ip route add default via fd00:%1$d::1"
                                        .formatted(link));
        return host;
    }

    /** Connects a new interface without addresses to a link. It receives complete checksums, as from a cable. */
    public void connect(FlatHost host, String device, int link) {
        if (links.add(link)) {
            router.run(
                    "sh",
                    "-ec",
                    "ip link add link%d address %s type bridge mcast_snooping 0; "
                                    .formatted(link, FlatFixture.mac(link))
                            + addresses("link" + link, link, 1));
        }
        String port = "port" + ++ports;
        router.connect(port, host.namespace(), device);
        router.run("sh", "-ec", "ip link set %1$s master link%2$d up; ethtool -K %1$s tx off".formatted(port, link));
    }

    private static String addresses(String device, int link, int number) {
        return ("ip link set %1$s up; ip address add 10.%2$d.0.%3$d/24 dev %1$s; ip address add fe80::%3$d/64 dev %1$s nodad;"
                        + " ip address add fd00:%2$d::%3$d/64 dev %1$s nodad; ")
                .formatted(device, link, number);
    }

    @Override
    public void close() {
        hosts.forEach(FlatHost::close);
        router.close();
    }
}
