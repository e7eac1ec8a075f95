package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the two recipes of {@code docs/configuration/tftp.md} with Debian's servers and client. */
@Tag("slow")
@Timeout(300)
@SuppressWarnings("NullAway.Init") // set before each test
class TftpPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 69;
    private static final IpAddress VIP = FlatFixture.vip(IpFamily.IPV4);

    private final List<Process> servers = new ArrayList<>();
    private final byte[] image = new byte[20_000];

    @TempDir
    private Path directory;

    private Path root;
    private FlatNetwork network;

    @BeforeEach
    void start() throws IOException {
        List.of("tftp", "in.tftpd", "dnsmasq").forEach(Prerequisites::program);
        root = Files.createDirectory(directory.resolve("root"));
        new Random(1).nextBytes(image);
        Files.setPosixFilePermissions(
                Files.write(root.resolve("image"), image), PosixFilePermissions.fromString("rw-r--r--"));
        for (Path each : List.of(directory, root)) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        network = new FlatNetwork(directory, 1);
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
        if (network != null) {
            network.close();
        }
    }

    private void serve(String... command) throws IOException {
        for (FlatHost member : List.of(network.member(1), network.member(2))) {
            servers.add(new ProcessBuilder(member.namespace().inside(command))
                    .redirectError(Redirect.INHERIT)
                    .start());
            Await.until("the server", () -> member.namespace().run("ss", "-uln").contains(":" + PORT));
        }
    }

    private static ServedListener listener(int id, Traffic traffic, HashFields hash) {
        return new ServedListener(id, POOL, VIP, traffic, hash, new EmptyPolicy.Drop(), Optional.empty(), false);
    }

    /** With two members, some of these transfers would fail if their packets were hashed separately. */
    private void assertDownloads() throws IOException {
        for (FlatHost client : List.of(network.client(), network.farClient())) {
            for (int round = 0; round < 5; round++) {
                Path copy = directory.resolve(client.name() + round);
                assertEquals(
                        "", client.namespace().run("tftp", "-m", "binary", "" + VIP, "-c", "get", "image", "" + copy));
                assertArrayEquals(image, Files.readAllBytes(copy));
            }
        }
    }

    @Test
    void serverOnASinglePortWorksWithSourceNat() throws Exception {
        serve(
                "dnsmasq",
                "--keep-in-foreground",
                "--conf-file=/dev/null",
                "--pid-file",
                "--port=0",
                "--enable-tftp",
                "--tftp-root=" + root,
                "--tftp-single-port");
        network.node(1)
                .install(FlatFixture.intent(
                        1,
                        List.of(listener(1, Traffic.port(Protocol.UDP, PORT), HashFields.FIVE_TUPLE)),
                        List.of(FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, IpFamily.IPV4, PORT, 1, 2))));
        assertDownloads();
    }

    @Test
    void serverWithAPortRangeWorksWithDirectReturn() throws Exception {
        List.of(1, 2)
                .forEach(member -> DirectFixture.addVip(network.member(member).namespace(), VIP));
        serve(
                "in.tftpd",
                "--foreground",
                "--address",
                VIP + ":" + PORT,
                "--port-range",
                "50000:50999",
                "--secure",
                root.toString());
        var transfers = new Traffic.Ports(Protocol.UDP, new PortRange(50_000, 50_999), OptionalInt.empty());
        network.node(1)
                .install(FlatFixture.intent(
                        1,
                        List.of(
                                listener(1, Traffic.port(Protocol.UDP, PORT), HashFields.SOURCE_ADDRESS),
                                listener(2, transfers, HashFields.SOURCE_ADDRESS)),
                        List.of(FlatFixture.pool(POOL, Forwarding.DIRECT, IpFamily.IPV4, PORT, 1, 2))));
        assertDownloads();
    }
}
