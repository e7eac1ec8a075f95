package io.quorumlb.ovs.pipeline.ingress;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** ICMP errors from routers and members reach the original sender as if there were no load balancer in between. */
@Tag("slow")
class IcmpErrorPacketsTest {
    private static final int PORT = 7777;
    private static final int BYTES = 1_000_000;
    private static final int LINK = 60;

    private static final String SERVER = """
            import socket, sys
            listener = socket.create_server((sys.argv[1], int(sys.argv[2])), family=socket.AF_INET6 if ':' in sys.argv[1] else socket.AF_INET)
            print('ready', flush=True)
            while True:
                connection, _ = listener.accept()
                connection.settimeout(20)
                try:
                    connection.sendall(bytes(int(sys.argv[3])))
                except OSError:
                    pass
                connection.close()
            """;

    private static final String CLIENT = """
            import socket, sys
            connection = socket.create_connection((sys.argv[1], int(sys.argv[2])), 5)
            connection.settimeout(float(sys.argv[3]))
            got = 0
            try:
                while part := connection.recv(65536):
                    got += len(part)
            except OSError:
                pass
            print(got)
            """;

    /** Asks over UDP; only an ICMP error from whom it asks ends that at once. */
    private static final String ASKING = """
            import socket, sys
            asking = socket.socket(socket.AF_INET6 if ':' in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
            asking.settimeout(3)
            asking.connect((sys.argv[1], int(sys.argv[2])))
            try:
                for _ in range(3):
                    asking.send(b'anybody?')
                    print(asking.recv(100))
            except ConnectionRefusedError:
                print('refused')
            except TimeoutError:
                print('nothing')
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static DualStackLab lab;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Namespace client;

    @BeforeAll
    static void start() {
        lab = new DualStackLab(directory);
        Namespace router = lab.router();
        client = new Namespace("client");
        client.connect("eth0", router, "narrow");
        client.ip("link", "set", "eth0", "up");
        router.run("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
        router.ip("link", "set", "narrow", "mtu", "1300", "up");
        // Without one a kernel asks for no neighbour on behalf of an address of another interface.
        address(router, "narrow", "fe80::60:1/64");
        address(client, "eth0", "fe80::60:2/64");
        for (IpFamily family : IpFamily.values()) {
            String whole = family == IpFamily.IPV4 ? "/32" : "/128";
            String shared = family == IpFamily.IPV4 ? "/24" : "/64";
            IpAddress near = DualStackFixture.address(family, LINK, 1);
            IpAddress own = DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 77);
            address(router, "narrow", near + shared);
            address(client, "eth0", DualStackFixture.address(family, LINK, 2) + shared);
            address(client, "lo", own + whole);
            router.ip(
                    "route",
                    "add",
                    own + whole,
                    "via",
                    DualStackFixture.address(family, LINK, 2).toString());
            client.ip(
                    "route",
                    "add",
                    DualStackFixture.vip(family, 2) + whole,
                    "via",
                    near.toString(),
                    "src",
                    own.toString());
        }
    }

    private static void address(Namespace namespace, String device, String address) {
        if (address.indexOf(':') >= 0) {
            namespace.ip("address", "add", address, "dev", device, "nodad");
        } else {
            namespace.ip("address", "add", address, "dev", device);
        }
    }

    @AfterAll
    static void stop() {
        if (client != null) {
            client.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    private static OvsDatapath datapath(Supplier<Optional<SwitchIntent>> intent) {
        return new OvsDatapath(
                new OvsBridge(directory, PrivateSwitch.BRIDGE),
                new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK),
                new SwitchWatcher(() -> {}, _ -> {}),
                intent);
    }

    private static int download(IpFamily family, double silenceMax) {
        return Integer.parseInt(client.run(
                        "python3",
                        "-c",
                        CLIENT,
                        DualStackFixture.vip(family, 2).toString(),
                        Integer.toString(PORT),
                        Double.toString(silenceMax))
                .strip());
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void memberLearnsThePathMtuAndItsResponseArrives(IpFamily family) throws Exception {
        DualStackFixture.Site member = DualStackFixture.members().stream()
                .filter(site -> site.family() == family && site.role() == Role.ALL_PORTS)
                .findFirst()
                .orElseThrow();
        Process server = serve(member);
        SwitchIntent intent = DualStackFixture.intent();
        try {
            try (var deaf = datapath(Optional::empty)) {
                deaf.install(FlowDelta.between(deaf.readBack().ownFlows(), Pipeline.flows(intent)));
                assertTrue(
                        download(family, 1.5) < BYTES, "without the errors nothing larger than the link comes through");
            }
            try (var node = datapath(() -> Optional.of(intent))) {
                var _ = node.readBack();
                assertEquals(BYTES, download(family, 10));
                assertTrue(node.errorsForwarded() > 0);
            }
        } finally {
            server.destroy();
        }
    }

    /** The kernel of a member that has no such service says so, and the client's takes it for the VIP's word. */
    @ParameterizedTest(name = "{0}")
    @EnumSource(IpFamily.class)
    void clientReceivesPortUnreachable(IpFamily family) throws Exception {
        SwitchIntent intent = DualStackFixture.intent();
        try (var node = datapath(() -> Optional.of(intent))) {
            node.install(FlowDelta.between(node.readBack().ownFlows(), Pipeline.flows(intent)));
            assertEquals(
                    "refused",
                    client.run(
                                    "python3",
                                    "-c",
                                    ASKING,
                                    DualStackFixture.vip(family, 2).toString(),
                                    Integer.toString(PORT))
                            .strip());
        }
    }

    private static Process serve(DualStackFixture.Site member) throws IOException {
        Process server = new ProcessBuilder(lab.host(member.network())
                        .inside(
                                "python3",
                                "-c",
                                SERVER,
                                member.address().toString(),
                                Integer.toString(PORT),
                                Integer.toString(BYTES)))
                .redirectError(directory.resolve("server.err").toFile())
                .start();
        assertEquals("ready", server.inputReader().readLine());
        return server;
    }
}
