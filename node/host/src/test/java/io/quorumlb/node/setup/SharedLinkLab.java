package io.quorumlb.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Namespace;
import io.quorumlb.testing.OvsTools;
import io.quorumlb.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A host with one shared interface and a real switch, and a neighbour on the same link. */
final class SharedLinkLab implements AutoCloseable {
    static final String HOST = "192.0.2.11";
    static final String HOST6 = "2001:db8::11";
    static final String VIP = "192.0.2.50";
    static final String VIP6 = "2001:db8::50";
    static final String MAC = "02:00:00:00:00:11";

    private static final Duration LIMIT = Duration.ofSeconds(PrivateSwitch.onKernel() ? 200 : 120);

    /** The ways in which the host's interface can be built on the wire. */
    enum Kind {
        PLAIN,
        BRIDGE,
        BOND,
        VLAN,
        VLAN_ON_BOND
    }

    final Namespace host = new Namespace("shared");
    final Namespace neighbour = new Namespace("shared2");
    final PrivateSwitch ovs;
    final SharedLinkAgent agent;

    private final Path directory;
    private int restarts;

    SharedLinkLab(Path directory) throws IOException {
        List.of("tc", "nft", "ethtool", "ping").forEach(Prerequisites::program);
        this.directory = directory;
        Path rundir = Files.createDirectory(directory.resolve("ovs"));
        agent = new SharedLinkAgent(host, rundir);
        ovs = PrivateSwitch.inNamespace(rundir, host);
    }

    /** Creates interface {@code lan0} on both sides. */
    void connect(Kind kind) {
        host.connect("wire", neighbour, "wire");
        boolean tagged = kind == Kind.VLAN || kind == Kind.VLAN_ON_BOND;
        String bond = "ip link add %1$s type bond mode active-backup; ip link set wire master %1$s";
        String vlan = "; ip link set %1$s up; ip link add lan0 link %1$s type vlan id 20";
        String rename = "ip link set wire name lan0";
        shell(
                host,
                switch (kind) {
                    case PLAIN -> rename;
                    case BRIDGE -> "ip link add lan0 type bridge; ip link set wire master lan0 up";
                    case BOND -> bond.formatted("lan0");
                    case VLAN -> "true" + vlan.formatted("wire");
                    case VLAN_ON_BOND -> bond.formatted("bond0") + vlan.formatted("bond0");
                });
        shell(neighbour, tagged ? "true" + vlan.formatted("wire") : rename);
        String addresses = "; ip address add 192.0.2.%1$d/24 dev lan0; ip address add 2001:db8::%1$d/64 dev lan0 nodad";
        shell(neighbour, "ip link set lan0 addrgenmode none; ip link set lan0 up" + addresses.formatted(1));
        shell(
                host,
                "ip link set lan0 addrgenmode none; ip link set lan0 address %s up".formatted(MAC)
                        + addresses.formatted(11) + "; ip route add default via 192.0.2.1");
    }

    /** Makes the switch answer ARP and echo requests for the VIPs. Returns once the port takes the flows. */
    void serve(String mac) throws IOException {
        String back = "move:eth_src->eth_dst,set_field:%s->eth_src,".formatted(mac);
        Path flows = Files.writeString(directory.resolve("flows"), """
                arp,arp_op=1,arp_tpa=%2$s actions=%1$sset_field:2->arp_op,move:arp_sha->arp_tha,move:arp_spa->arp_tpa,set_field:%4$s->arp_sha,set_field:%2$s->arp_spa,IN_PORT
                icmp,icmp_type=8,ip_dst=%2$s actions=%1$smove:ip_src->ip_dst,set_field:%2$s->ip_src,set_field:0->icmp_type,IN_PORT
                icmp6,icmp_type=128,ipv6_dst=%3$s actions=%1$smove:ipv6_src->ipv6_dst,set_field:%3$s->ipv6_src,set_field:129->icmpv6_type,IN_PORT
                icmp6,icmp_type=135,nd_target=%3$s actions=drop
                priority=1,ip,ip_dst=%5$s actions=drop
                """.formatted(back, VIP, VIP6, mac, HOST));
        ofctl("replace-flows", flows.toString());
    }

    /** Starts ovs-vswitchd again and waits until it has read its database. */
    void restartSwitch() {
        ovs.restart(PrivateSwitch.BRIDGE);
        ovs.vsctl("set", "Open_vSwitch", ".", "external_ids:restarts=" + ++restarts);
    }

    String ofctl(String verb, String argument) {
        return OvsTools.run(List.of(
                "ovs-ofctl", "-O", "OpenFlow15", verb, "unix:" + ovs.directory().resolve("br-lb.mgmt"), argument));
    }

    /** Returns the counters along the way of a packet to a VIP. */
    String describe() {
        return shell(neighbour, "ip neigh")
                + shell(host, "ip -s link; tc -s filter show dev lan0 ingress; cat /proc/net/packet")
                + ovs.appctl("dpctl/show", "-s")
                + ofctl("dump-flows", "table=0");
    }

    void expect(String result, String command) {
        assertEquals(result, agent.run(command), command);
    }

    static String shell(Namespace namespace, String script) {
        return namespace.run("sh", "-ec", script);
    }

    static boolean succeeds(Namespace namespace, String script) {
        return namespace
                .run("sh", "-c", "sh -ec \"$0\" > /dev/null 2>&1; echo $?", script)
                .strip()
                .equals("0");
    }

    /** Waits for an echo reply. */
    static void assertReaches(Namespace from, String address) {
        await(address + " responds", () -> succeeds(from, "ping -c 1 -W 0.5 " + address));
    }

    static void await(String description, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - start < LIMIT.toNanos(), description);
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    @Override
    public void close() {
        agent.close();
        ovs.close();
        host.close();
        neighbour.close();
    }
}
