package io.quorumlb.ovs.pipeline.sourcenat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Servers such as NFS accept only clients from ports below 1024. */
public class LowPortPacketsTest extends ThreeNodeFixture {
    private static final int LOW_PORTS = 1024;

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void lowPortsStayLowThroughACollisionAndAFailover(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1));
        int clientPort = 700 + vipNumber;

        List<Connection> connections =
                List.of(connect(net.client(), 80, clientPort), connect(net.farClient(), 80, clientPort));
        for (Connection connection : connections) {
            assertTrue(connection.greeting().clientPort() < LOW_PORTS, connection.toString());
        }
        assertTrue(sourcePort(datagram(clientPort)) < LOW_PORTS);
        Connection high = connect(net.client(), 80);
        assertTrue(high.greeting().clientPort() >= LOW_PORTS, high.toString());

        awaitCopied(high);
        steer(2, 3);
        connections.forEach(connection -> assertEquals(FlatHost.OK, connection.echo(10_000)));
    }

    @Test
    void clientGetsAHighPortIfNoLowOneIsFree() throws DatapathException {
        serve(pool(2));
        if (PrivateSwitch.onKernel()) {
            net.node(1).host().namespace().run("sysctl", "-qw", "net.netfilter.nf_conntrack_udp_timeout=1800");
        }
        // Both datapaths give the ports below 512 only each other.
        for (int port = 1; port < 512; port++) {
            assertTrue(sourcePort(datagram(port)) < LOW_PORTS);
        }

        // On the kernel datapath, a first datagram is lost if its copy overtakes it in an upcall.
        var clientPort = new AtomicInteger();
        var reply = new AtomicReference<>(FlatHost.TIMEOUT);
        Conditions.await(() -> {
            reply.set(net.client().result("udp", vip(), 80, 10, FlatNetwork.SLOWNESS, clientPort.incrementAndGet()));
            return !FlatHost.TIMEOUT.equals(reply.get());
        });
        assertTrue(Integer.parseInt(String.valueOf(reply.get()).split(" ", -1)[4]) >= LOW_PORTS, reply.get());
    }

    @Test
    void ntpClientsOnPort123GetHighPorts() throws DatapathException {
        serve(List.of(TestIntents.listener(1, POOL, vip(), Traffic.port(Protocol.UDP, 123))), pool(1));

        String[] reply = net.client()
                .result("udp", vip(), 123, 10, 20 * FlatNetwork.SLOWNESS, 123)
                .split(" ", -1);
        assertEquals(5, reply.length, reply[0]);
        assertTrue(Integer.parseInt(reply[4]) >= LOW_PORTS, reply[4]);
    }

    private static int sourcePort(String datagram) {
        return Integer.parseInt(datagram.split(" ", -1)[2]);
    }
}
