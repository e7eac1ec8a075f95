package io.quorumlb.ovs.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.neighbour.WindowCheckProbe.Result;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Probes through a bridge whose firewall drops invalid packets, as a hypervisor's does. */
@Tag("system")
class WindowCheckProbeTest {
    private static final String DROP_INVALID = "add table inet filter; add chain inet filter %1$s"
            + " { type filter hook %1$s priority 0; }; add rule inet filter %1$s ct state invalid drop";

    @Test
    void onlyAStrictFirewallBetweenTheHostsIsReported() throws IOException {
        Prerequisites.program("nft");
        try (var near = new Namespace("near");
                var far = new Namespace("far");
                var hypervisor = new Namespace("hypervisor")) {
            hypervisor.ip("link", "add", "br0", "up", "type", "bridge");
            hypervisor.run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=1");
            int number = 0;
            for (Namespace host : List.of(near, far)) {
                String tap = "tap" + ++number;
                hypervisor.connect(tap, host, "eth0");
                hypervisor.ip("link", "set", tap, "master", "br0", "up");
                host.ip("link", "set", "eth0", "up");
                host.ip("address", "add", "192.0.2.%d/24".formatted(number), "dev", "eth0");
                host.run("sysctl", "-qw", "net.ipv4.icmp_ratemask=0");
                host.run("nft", DROP_INVALID.formatted("input"));
                host.run("nft", DROP_INVALID.formatted("output"));
            }
            try (ServerSocket server = far.call(() -> new ServerSocket(0))) {
                var peer = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), server.getLocalPort());
                assertEquals(Result.PASSED, near.call(() -> WindowCheckProbe.run("eth0", peer, Await.HANG)));

                hypervisor.run("nft", DROP_INVALID.formatted("forward"));
                assertEquals(Result.DROPPED, near.call(() -> WindowCheckProbe.run("eth0", peer, Await.HANG)));

                hypervisor.run("sysctl", "-qw", "net.netfilter.nf_conntrack_tcp_be_liberal=1");
                assertEquals(Result.PASSED, near.call(() -> WindowCheckProbe.run("eth0", peer, Await.HANG)));

                far.run("nft", "add rule inet filter output ip protocol icmp drop");
                assertEquals(
                        Result.UNKNOWN, near.call(() -> WindowCheckProbe.run("eth0", peer, Duration.ofSeconds(2))));
            }
        }
    }
}
