package io.quorumlb.ovs.testbed;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The networks of {@link DualStackFixture} around a real Open vSwitch. One namespace holds the switch and the node's
 * internal ports, one the router, which is also the client, and one each segment's host.
 */
public final class DualStackLab implements AutoCloseable {
    /** The IP protocol that the members of pool C serve: for experiments. */
    public static final int PROTOCOL = 253;

    /** The clients' network, which is not one of the node's. */
    public static final int CLIENT_NETWORK = 50;

    private static final String PYTHON = "/usr/bin/python3";
    private static final List<String> TCP_PORTS =
            List.of("80", "8080", "8081", "9000", "9012", "9019", "9100", "12345");
    private static final List<String> UDP_PORTS = List.of("53", "5353", "9000", "9004", "12345");

    /** The slowdown factor of the host. */
    private static final int SLOWNESS = Integer.parseInt(System.getenv().getOrDefault("SLOWNESS", "1"));

    private final Path directory;
    private final List<Runnable> ends = new ArrayList<>();
    private final Namespace node;
    private final Namespace router;
    private final PrivateSwitch ovs;

    /** A namespace with one interface towards the switch. */
    private record Place(Namespace namespace, int port, int network) {
        String device() {
            return "eth" + network;
        }

        String switchPort() {
            return "sw" + network;
        }
    }

    private final List<Place> segments = new ArrayList<>();

    /** Builds everything; the directory must be empty. */
    public DualStackLab(Path directory) {
        for (String tool : List.of("ovs-vswitchd", "python3", "ethtool", "nft")) {
            Prerequisites.program(tool);
        }
        this.directory = directory;
        node = namespace("node");
        router = namespace("router");
        ovs = PrivateSwitch.inNamespace(directory, node);
        ends.addFirst(ovs::close);
        attach(new Place(router, DualStackFixture.UPLINK, 10), DualStackFixture.ROUTER);
        for (int port : List.of(DualStackFixture.P2, DualStackFixture.P3)) {
            int network = port == DualStackFixture.P2 ? 20 : 30;
            var host = new Place(namespace("host" + network), port, network);
            segments.add(host);
            attach(host, DualStackFixture.host(port));
        }
        routes();
        script("client.py");
        segments.forEach(this::serve);
    }

    private Namespace namespace(String role) {
        var made = new Namespace(role);
        ends.addFirst(made::close);
        return made;
    }

    /** Connects a place with the switch and gives the node its own interface there. */
    private void attach(Place place, MacAddress mac) {
        String port = place.switchPort();
        place.namespace.connect(place.device(), node, port);
        up(place.namespace, place.device(), mac);
        // Without one a kernel asks for no neighbour on behalf of an address of another interface.
        address(place.namespace, place.device(), "fe80::%d:1/64".formatted(place.network));
        // A frame without its checksums cannot be repaired by a switch that rewrites it.
        place.namespace.run("ethtool", "-K", place.device(), "tx", "off");
        if (!PrivateSwitch.onKernel()) {
            // The kernel must not see what the switch takes from the port.
            node.run("nft", "add table netdev guard");
            node.run(
                    "nft",
                    "add chain netdev guard %1$s { type filter hook ingress device %1$s priority 0; policy drop; }"
                            .formatted(port));
        }
        node.ip("link", "set", port, "up");
        addPort(port, place.port, "system");
        String own = "own" + place.network;
        addPort(own, place.port + 1, "internal");
        node.ip("link", "set", own, "addrgenmode", "none");
        up(node, own, DualStackFixture.own(place.network));
        for (IpFamily family : IpFamily.values()) {
            address(node, own, DualStackFixture.address(family, place.network, 11) + length(family));
        }
        address(node, own, "fe80::%d/64".formatted(place.network));
    }

    private void addPort(String name, int number, String type) {
        ovs.vsctl(
                "add-port",
                PrivateSwitch.BRIDGE,
                name,
                "--",
                "set",
                "interface",
                name,
                "type=" + type,
                "ofport_request=" + number);
    }

    private static void up(Namespace namespace, String device, MacAddress mac) {
        namespace.ip("link", "set", device, "address", mac.toString(), "up");
    }

    private static void address(Namespace namespace, String device, String address) {
        var command = new ArrayList<>(List.of("address", "add", address, "dev", device));
        if (address.indexOf(':') >= 0) {
            command.add("nodad");
        }
        namespace.ip(command.toArray(String[]::new));
    }

    private static String length(IpFamily family) {
        return family == IpFamily.IPV4 ? "/24" : "/64";
    }

    private static String whole(IpFamily family) {
        return family == IpFamily.IPV4 ? "/32" : "/128";
    }

    /** The first VIP is on the router's link, so that it is asked for; the others are behind the node's own address. */
    private void routes() {
        for (IpFamily family : IpFamily.values()) {
            address(router, "eth10", DualStackFixture.address(family, 10, 1) + length(family));
            address(router, "lo", DualStackFixture.address(family, CLIENT_NETWORK, 1) + whole(family));
            router.ip("route", "add", DualStackFixture.vip(family, 1) + whole(family), "dev", "eth10");
            for (int vip = 2; vip <= 3; vip++) {
                router.ip(
                        "route",
                        "add",
                        DualStackFixture.vip(family, vip) + whole(family),
                        "via",
                        DualStackFixture.address(family, 10, 11).toString());
            }
            for (Place place : segments) {
                for (DualStackFixture.Site member : DualStackFixture.members()) {
                    if (member.family() == family && member.network() == place.network) {
                        address(place.namespace, place.device(), member.address() + length(family));
                    }
                }
                var gateways = DualStackFixture.gateways(family, place.network);
                place.namespace.ip(
                        "route",
                        "add",
                        DualStackFixture.address(family, CLIENT_NETWORK, 0) + length(family),
                        "via",
                        // Its own in one segment, the one it took over in the other.
                        gateways.get(place.network == 20 ? 0 : 1).toString());
            }
        }
    }

    private String script(String name) {
        Path file = directory.resolve(name);
        try (InputStream resource = DualStackLab.class.getResourceAsStream("/testbed/" + name)) {
            if (resource == null) {
                throw new AssertionError("resource testbed/" + name + " is missing");
            }
            if (!Files.exists(file)) {
                Files.copy(resource, file);
            }
            return file.toString();
        } catch (IOException failed) {
            throw new AssertionError(file + ": " + failed.getMessage(), failed);
        }
    }

    private void serve(Place place) {
        var command = new ArrayList<>(List.of(PYTHON, script("member.py")));
        DualStackFixture.members().stream()
                .filter(member -> member.network() == place.network)
                .map(member -> member.address() + (member.role() == Role.EVERYTHING ? "=" + PROTOCOL : ""))
                .forEach(command::add);
        command.add("--");
        command.addAll(TCP_PORTS);
        command.add("--");
        command.addAll(UDP_PORTS);
        try {
            Process server = new ProcessBuilder(place.namespace.inside(command.toArray(String[]::new)))
                    .redirectError(
                            directory.resolve("member" + place.network + ".err").toFile())
                    .start();
            ends.addFirst(server::destroy);
            var output = server.inputReader().readLine();
            if (!"ready".equals(output)) {
                throw new AssertionError("members of network %d said %s".formatted(place.network, output));
            }
        } catch (IOException failed) {
            throw new AssertionError("members of network " + place.network + ": " + failed.getMessage(), failed);
        }
    }

    /** Opens the switch as the node does that answers what it is asked. */
    public OvsDatapath datapath() {
        return connected(new OvsDatapath(
                new OvsBridge(
                        directory,
                        PrivateSwitch.BRIDGE,
                        Await.HANG,
                        Duration.ofSeconds(2).multipliedBy(SLOWNESS)),
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                SwitchWatcher.none(),
                () -> Optional.of(DualStackFixture.intent())));
    }

    /** Asks again as a node does: the first answer to a cold JVM on a slow machine may come too late. */
    public static OvsDatapath connected(OvsDatapath node) {
        for (int left = 4; ; left--) {
            try {
                node.readBack();
                return node;
            } catch (DatapathException e) {
                if (left == 0) {
                    node.close();
                    throw new AssertionError(e.getMessage(), e);
                }
            }
        }
    }

    /** Starts the switch again; in user space the node's own interfaces lose their addresses with it. */
    public void restart() {
        ovs.restart(segments.getLast().switchPort());
    }

    /** Returns the switch. */
    public PrivateSwitch ovs() {
        return ovs;
    }

    /** Returns the namespace of the switch. */
    public Namespace node() {
        return node;
    }

    /** Returns the namespace of the router, which clients ask from. */
    public Namespace router() {
        return router;
    }

    /** Returns the namespace of a segment's host. */
    public Namespace host(int network) {
        return segments.stream()
                .filter(place -> place.network == network)
                .findFirst()
                .orElseThrow()
                .namespace;
    }

    /** Lets a client in a namespace ask, as {@code client.py} says; returns its lines. */
    public List<String> ask(Namespace from, Object... arguments) {
        return runClient(from, List.of(), arguments);
    }

    /** As {@link #ask}, for requests that must get a response, however late. */
    public List<String> askWithRetries(Namespace from, Object... arguments) {
        return runClient(from, List.of("env", "TIMEOUT_SECONDS=" + Await.HANG.toSeconds()), arguments);
    }

    private List<String> runClient(Namespace from, List<String> prefix, Object... arguments) {
        var command = new ArrayList<>(prefix);
        command.addAll(List.of(PYTHON, script("client.py")));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        return from.run(command.toArray(String[]::new)).lines().toList();
    }

    /** Starts a script of these resources, named without its ending; {@link #complaints} has what goes wrong. */
    public Process start(Namespace in, String name, Object... arguments) throws IOException {
        var command = new ArrayList<>(List.of(PYTHON, script(name + ".py")));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        return new ProcessBuilder(in.inside(command.toArray(String[]::new)))
                .redirectError(directory.resolve(name + ".err").toFile())
                .start();
    }

    /** Returns what the last start of a script has said on its standard error. */
    public String complaints(String name) throws IOException {
        return Files.readString(directory.resolve(name + ".err"));
    }

    /** Has invented clients send, as {@code flood.py} says. */
    public Process flood(String kind, IpAddress vip, int port, int seconds) throws IOException {
        String prefix = "10.%d.7".formatted(CLIENT_NETWORK);
        return start(router, "flood", kind, prefix, vip, port, seconds);
    }

    /** Asks a segment's network for its multicast groups until one is reported; returns those that were. */
    public List<String> groups(int network, IpAddress wanted) {
        return host(network)
                .run(PYTHON, script("querier.py"), "eth" + network, "fe80::%d:1".formatted(network), wanted.toString())
                .lines()
                .toList();
    }

    @Override
    public void close() {
        ends.forEach(Runnable::run);
    }
}
