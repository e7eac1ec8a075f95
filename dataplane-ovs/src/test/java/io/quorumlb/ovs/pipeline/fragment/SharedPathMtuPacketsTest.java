package io.quorumlb.ovs.pipeline.fragment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The clients of a source NAT pool share the path MTU that a member has learned for the source address. No listener here
 * accepts fragments.
 */
@Tag("slow")
@Timeout(600)
public class SharedPathMtuPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final int MEMBER_PORT = 8080;
    private static final int BYTES = 1400;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final FlatHost member = network.member(1);

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 2);
        network.member(1).serve(MEMBER_PORT);
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    private static SwitchIntent intent(int node, IpFamily family) {
        IpAddress vip = FlatFixture.vip(family);
        return TrackingFixture.intent(
                node,
                List.of(
                        TestIntents.listener(1, POOL, vip, Traffic.port(Protocol.TCP, PORT)),
                        TestIntents.listener(2, POOL, vip, Traffic.port(Protocol.UDP, PORT))),
                List.of(FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, MEMBER_PORT, 1)));
    }

    /** Lets the far client download through a narrow path, from which the member learns. */
    private void narrow(IpFamily family, int mtu) throws DatapathException {
        network.node(1).install(intent(1, family));
        network.limitPathToFarClient(family, mtu);
        FlatHost far = network.farClient();
        assertEquals(FlatHost.OK, far.echo(far.connect(FlatFixture.vip(family), PORT), 20_000));
        int learned = member.pathMtu(FlatFixture.gateway(family, 1));
        assertTrue(learned < BYTES, () -> "the member's path MTU is " + learned);
    }

    /** Linux raises an IPv4 path MTU to 552, and then lets routers fragment. */
    @ParameterizedTest
    @CsvSource({"IPV4, 1300", "IPV6, 1300", "IPV4, 68"})
    void oneClientsSmallMtuLeavesLargeResponsesToAll(IpFamily family, int mtu) throws DatapathException {
        narrow(family, mtu);
        if (PrivateSwitch.onKernel()) {
            // Without a controller, this datapath responds to no neighbour solicitation.
            List.of(network.client(), network.router()).forEach(host -> host.steer(FlatFixture.vip(family), 1));
            member.steer(FlatFixture.gateway(family, 1), 1);
            network.node(1).stopController();
        }
        for (int i = 0; i < 10; i++) {
            network.client().datagram(FlatFixture.vip(family), PORT, BYTES);
        }
        network.farClient().datagram(FlatFixture.vip(family), PORT, BYTES);
    }

    /** Node 2 has taken over the source address of node 1, which still opens connections. */
    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void fragmentsOfAnUnknownFlowReachTheNodeThatOpenedIt(IpFamily family) throws DatapathException {
        narrow(family, 1300);
        IpAddress source = FlatFixture.gateway(family, 1);
        FlatNode other = network.node(2);
        SwitchIntent relaying = FlatFixture.withSegment(
                intent(2, family),
                segment -> segment.withRelayed(new TreeMap<>(Map.of(source, FlatFixture.nodeMac(1)))));
        other.install(relaying);
        other.redirect(new TreeSet<>(List.of(source)));
        member.steer(source, 2);
        try {
            network.client().datagram(FlatFixture.vip(family), PORT, BYTES);
        } finally {
            member.steer(source, 1);
        }
    }
}
