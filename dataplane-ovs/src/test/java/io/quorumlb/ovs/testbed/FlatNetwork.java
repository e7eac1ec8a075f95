package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpFamily;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An ordinary network in namespaces: nodes with one interface and a real Open vSwitch each, two members and a client on
 * the same link, and a third member and a second client behind a router. All hosts keep their offloads on. {@link
 * FlatFixture} has the addresses.
 */
public final class FlatNetwork implements AutoCloseable {
    /** The slowdown factor of the host. */
    public static final int SLOWNESS = Integer.parseInt(System.getenv().getOrDefault("SLOWNESS", "1"));

    private final Path directory;
    private final Path script;
    private final List<Runnable> cleanups = new ArrayList<>();
    private final Namespace link;
    private final FlatHost router;
    private final FlatHost client;
    private final FlatHost farClient;
    private final List<FlatHost> members = new ArrayList<>();
    private final List<FlatNode> nodes = new ArrayList<>();

    /**
     * Builds the network. The switches have no flows yet, and no host serves a port.
     *
     * @param directory an empty directory
     * @param nodeCount 1 to 3
     */
    public FlatNetwork(Path directory, int nodeCount) throws IOException {
        for (String tool : List.of("ovs-vswitchd", "python3", "ethtool")) {
            Prerequisites.program(tool);
        }
        this.directory = directory;
        script = directory.resolve("flat_host.py");
        try (InputStream resource = FlatNetwork.class.getResourceAsStream("/testbed/flat_host.py")) {
            Files.copy(Objects.requireNonNull(resource), script);
        }
        link = new Namespace("link");
        cleanups.add(link::close);
        try {
            // The host's bridge netfilter settings are inherited, and would make the bridge reassemble and filter.
            link.run("sysctl", "-qwe", "net.bridge.bridge-nf-call-iptables=0", "net.bridge.bridge-nf-call-ip6tables=0");
            batch(
                    link,
                    "link add lan0 type bridge mcast_snooping 0",
                    "link set lan0 addrgenmode none",
                    "link set lan0 up");
            router = onLink("router", FlatFixture.ROUTER);
            client = onLink("client", FlatFixture.CLIENT);
            farClient = behind(router, "far-client", FlatFixture.FAR_CLIENTS, FlatFixture.FAR_CLIENT);
            members.add(onLink("member1", FlatFixture.MEMBERS + 1));
            members.add(onLink("member2", FlatFixture.MEMBERS + 2));
            members.add(behind(router, "member3", FlatFixture.FAR_MEMBERS, FlatFixture.MEMBERS + 3));
            for (int number = 1; number <= nodeCount; number++) {
                FlatHost host = onLink("node" + number, FlatFixture.NODES + number);
                var node =
                        new FlatNode(number, host, Files.createDirectory(directory.resolve(host.name())), this::nodes);
                cleanups.addFirst(node::close);
                nodes.add(node);
            }
        } catch (IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private FlatHost host(String name) {
        var host = new FlatHost(name, new Namespace(name), script);
        cleanups.addFirst(host::close);
        return host;
    }

    private FlatHost onLink(String name, int number) {
        FlatHost host = host(name);
        link.connect(name, host.namespace(), "eth0");
        link.ip("link", "set", "dev", name, "master", "lan0", "up");
        configure(host.namespace(), "eth0", FlatFixture.LINK, number);
        return host;
    }

    /** Adds a host in a network of its own, for which another host is the router. */
    FlatHost behind(FlatHost gateway, String name, int network, int number) {
        FlatHost host = host(name);
        gateway.namespace().run("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
        gateway.namespace().connect(name, host.namespace(), "eth0");
        configure(gateway.namespace(), name, network, FlatFixture.ROUTER);
        configure(host.namespace(), "eth0", network, number);
        return host;
    }

    private void configure(Namespace namespace, String device, int network, int number) {
        List<String> commands = new ArrayList<>();
        commands.add("link set dev %s address %s up".formatted(device, FlatFixture.mac(number)));
        commands.add("address add fe80::%d/64 dev %s nodad".formatted(number, device));
        for (IpFamily family : IpFamily.values()) {
            commands.add("address add %s dev %s%s"
                    .formatted(
                            FlatFixture.prefix(family, network, number),
                            device,
                            family == IpFamily.IPV6 ? " nodad" : ""));
            if (number != FlatFixture.ROUTER) {
                commands.add("route add default via " + FlatFixture.address(family, network, FlatFixture.ROUTER));
            }
        }
        batch(namespace, commands.toArray(String[]::new));
    }

    /** Runs commands of {@code ip} in one process. */
    private void batch(Namespace namespace, String... commands) {
        try {
            namespace.ip(
                    "-batch",
                    Files.write(directory.resolve("batch"), List.of(commands)).toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a node, counted from 1. */
    public FlatNode node(int number) {
        return nodes.get(number - 1);
    }

    public List<FlatNode> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns a member, counted from 1. It greets as {@code member1} and so on. */
    public FlatHost member(int number) {
        return members.get(number - 1);
    }

    public List<FlatHost> members() {
        return List.copyOf(members);
    }

    /** Returns the client on the link. */
    public FlatHost client() {
        return client;
    }

    /** Returns the client behind the router. */
    public FlatHost farClient() {
        return farClient;
    }

    /** Returns the router. Its interfaces are {@code eth0} on the link, {@code far-client} and {@code member3}. */
    public FlatHost router() {
        return router;
    }

    /** Sets the MTU of the router's route to the far client. Neither end knows it, so TCP negotiates a larger MSS. */
    public void limitPathToFarClient(IpFamily family, int mtu) {
        router.namespace()
                .ip(
                        "route",
                        "replace",
                        FlatFixture.farClient(family).toString(),
                        "dev",
                        "far-client",
                        "mtu",
                        "lock",
                        Integer.toString(mtu));
    }

    /** Disconnects a host from the link without a loss of carrier. */
    public void disconnect(FlatHost host) {
        link.ip("link", "set", "dev", host.name(), "nomaster");
        setFailed(host, true);
    }

    /** Drops the frames between a host and the other isolated ones, until it is disconnected. */
    public void isolate(FlatHost host) {
        link.run("bridge", "link", "set", "dev", host.name(), "isolated", "on");
    }

    /** Undoes {@link #disconnect}. */
    public void reconnect(FlatHost host) {
        link.ip("link", "set", "dev", host.name(), "master", "lan0");
        setFailed(host, false);
    }

    private void setFailed(FlatHost host, boolean failed) {
        nodes.stream()
                .filter(node -> node.host().equals(host))
                .forEach(node -> node.nat().setFailed(failed));
    }

    @Override
    public void close() {
        cleanups.forEach(Runnable::run);
    }
}
