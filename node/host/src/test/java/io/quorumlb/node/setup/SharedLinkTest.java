package io.quorumlb.node.setup;

import static io.quorumlb.node.setup.SharedLinkLab.HOST;
import static io.quorumlb.node.setup.SharedLinkLab.HOST6;
import static io.quorumlb.node.setup.SharedLinkLab.MAC;
import static io.quorumlb.node.setup.SharedLinkLab.VIP;
import static io.quorumlb.node.setup.SharedLinkLab.VIP6;
import static io.quorumlb.node.setup.SharedLinkLab.assertReaches;
import static io.quorumlb.node.setup.SharedLinkLab.await;
import static io.quorumlb.node.setup.SharedLinkLab.shell;
import static io.quorumlb.node.setup.SharedLinkLab.succeeds;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.setup.SharedLinkLab.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests setup, undo and repair of a shared link with real packets, tc filters and Open vSwitch. */
@Tag("slow")
class SharedLinkTest {
    private static final String REDIRECT = "redirect lan0 %s %s".formatted(VIP, VIP6);
    private static final String BOTH = "[%s, %s]".formatted(VIP, VIP6);
    private static final int PINGS = 20;
    private static final String FIREWALL = """
            nft -f - << END
            table inet host {
              chain input {
                type filter hook input priority 0; policy drop
                ct state established,related accept
                ip daddr %s icmp type echo-request accept
                ip6 daddr %s icmpv6 type echo-request accept
                icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
              }
              chain forward { type filter hook forward priority 0; policy drop; }
            }
            END""".formatted(HOST, HOST6);

    @TempDir
    private Path directory;

    private SharedLinkLab lab;

    @BeforeEach
    void start() throws IOException {
        lab = new SharedLinkLab(directory);
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    private void setUpAndServe() throws IOException {
        lab.expect("changed", "setup lan0");
        lab.expect("ok", REDIRECT);
        lab.serve(MAC);
        assertDoesNotThrow(() -> assertReaches(lab.neighbour, VIP), lab::describe);
    }

    /** Returns everything about the host's interface that setup must not change. */
    private String hostState() {
        return shell(
                lab.host,
                "ip -brief address show dev lan0 scope global | sed 's/ff02[^ ]* //g';"
                        + " { ip route; ip -6 route; } | grep -v 'dev lb-probe';"
                        + " ethtool -k lan0; nft -s list ruleset; cat /sys/class/net/lan0/flags");
    }

    private String filters() {
        return shell(lab.host, "tc filter show dev lan0 ingress; tc filter show dev lan0 egress");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "BRIDGE"})
    void hostKeepsItsInterfaceWhileTheSwitchServesVips(Kind kind) throws IOException {
        lab.connect(kind);
        shell(lab.host, FIREWALL);
        assertReaches(lab.neighbour, HOST);
        // The kernel updates the operational state up to a second after the interface has begun to work.
        await("the interface is up", () -> hostState().contains(" UP "));
        String before = hostState();
        lab.expect("pending", "check lan0");
        setUpAndServe();
        lab.expect("unchanged", "setup lan0");
        lab.expect("complete", "check lan0");
        lab.expect(BOTH, "read lan0");
        assertEquals(before, hostState());

        assertReaches(lab.host, VIP);
        for (var client : List.of(lab.neighbour, lab.host)) {
            // These flows count solicitations and leave the answer to the product's flows.
            String counted =
                    lab.ofctl("dump-flows", "icmp6,icmp_type=135").replaceAll("(?s).*(n_packets=\\d+).*", "$1");
            await("the switch receives a solicitation", () -> {
                var _ = succeeds(client, "ip -6 neigh flush all; ping -c 1 -W 0.2 " + VIP6);
                return !lab.ofctl("dump-flows", "icmp6,icmp_type=135").contains(counted + ",");
            });
            shell(client, "ip neigh replace %s lladdr %s dev lan0".formatted(VIP6, MAC));
            assertReaches(client, VIP6);
        }
        assertReaches(lab.neighbour, HOST6);
        assertTrue(lab.ofctl("dump-flows", "ip,ip_dst=" + HOST).contains("n_packets=0,"));

        lab.expect("changed", "undo lan0");
        assertEquals(before, hostState());
        assertEquals("", filters().strip());
        assertFalse(shell(lab.host, "ip address").matches("(?s).*(qlb[hs]-|ff02).*"));
        lab.expect("unchanged", "undo lan0");
    }

    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system", disabledReason = "runs in the VM")
    @ParameterizedTest
    @EnumSource(names = {"BOND", "VLAN", "VLAN_ON_BOND"})
    void stackedInterfacesCanBeShared(Kind kind) throws IOException {
        hostKeepsItsInterfaceWhileTheSwitchServesVips(kind);
    }

    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system", disabledReason = "runs in the VM")
    @Test
    void bondThatRewritesMacAddressesIsRejected() {
        shell(lab.host, "ip link add lan0 type bond mode balance-alb");
        String error = lab.agent.run("setup lan0");
        assertTrue(error.contains("links.lan.shared: lan0 is a bond in mode balance-tlb or balance-alb"), error);
    }

    /** The 'ingress' qdisc on the port yields the filters of earlier releases. */
    @EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system", disabledReason = "runs in the VM")
    @Test
    void filtersThatSkipTheVethPairReplaceTheOthersWithoutLoss() throws IOException {
        lab.connect(Kind.PLAIN);
        setUpAndServe();
        shell(lab.host, "tc qdisc del dev qlbs-lan clsact; tc qdisc add dev qlbs-lan ingress");
        lab.expect("ok", REDIRECT);
        lab.expect(BOTH, "read lan0");
        assertTrue(framesAcrossThePair(VIP) >= 2 * PINGS);

        shell(lab.host, "tc qdisc del dev qlbs-lan ingress");
        lab.expect(BOTH + " inexact", "read lan0");
        var pings = CompletableFuture.supplyAsync(() -> shell(lab.neighbour, "ping -q -c 1000 -A -W 30 " + VIP));
        lab.expect("ok", REDIRECT);
        assertTrue(pings.join().contains(" 1000 received"), pings.join());

        lab.expect(BOTH, "read lan0");
        shell(lab.neighbour, "ip neigh replace %s lladdr %s dev lan0".formatted(VIP6, MAC));
        // ARP still crosses the pair.
        assertTrue(framesAcrossThePair(VIP) < PINGS);
        assertTrue(framesAcrossThePair(VIP6) < PINGS);
    }

    private long framesAcrossThePair(String address) {
        String count = "cd /sys/class/net/qlbh-lan/statistics; echo $(($(cat rx_packets) + $(cat tx_packets)))";
        long before = Long.parseLong(shell(lab.host, count).strip());
        String pings = shell(lab.neighbour, "ping -q -c %d -A -W 30 %s".formatted(PINGS, address));
        assertTrue(pings.contains(" %d received".formatted(PINGS)), pings);
        return Long.parseLong(shell(lab.host, count).strip()) - before;
    }

    @Test
    void filtersFollowTheRequestAndSpareTheHostAndOtherPrograms() throws IOException {
        lab.connect(Kind.PLAIN);
        shell(lab.host, """
                tc qdisc add dev lan0 clsact
                tc filter add dev lan0 ingress pref 10 protocol ip u32 match ip dst 198.51.100.1/32 classid 1:1
                tc filter add dev lan0 egress pref 7400 protocol ip u32 match ip dst 198.51.100.2/32 classid 1:2
                ip address add ff02::1:ff00:99/128 dev lan0 autojoin""");
        String foreign = filters();
        setUpAndServe();

        List<String> many = IntStream.range(0, 600)
                .mapToObj(i -> i % 2 == 0 ? "10.9.%d.%d".formatted(i / 256, i % 256) : "2001:db8:9::%x".formatted(i))
                .toList();
        lab.expect("ok", REDIRECT + " " + String.join(" ", many));
        String found = lab.agent.run("read lan0");
        assertEquals(602, found.split(", ", -1).length, found);
        assertTrue(found.endsWith("]"), found);
        assertReaches(lab.neighbour, VIP);

        shell(lab.host, "ip address add 10.9.0.2/32 dev lo");
        lab.expect("pending", "check lan0");
        lab.expect("ok", "%s %s %s 10.9.0.2".formatted(REDIRECT, HOST, HOST6));
        lab.expect(BOTH, "read lan0");
        assertReaches(lab.neighbour, HOST);

        // The kernel keeps the hash table of a deleted chain, with the filter of the VIP in it.
        shell(lab.host, "tc filter del dev lan0 ingress pref 7402");
        lab.expect("the tc filters between lan0 and qlbh-lan are missing or altered", "read lan0");
        lab.expect("ok", "redirect lan0 " + VIP6);
        lab.expect("[%s]".formatted(VIP6), "read lan0");

        lab.expect("changed", "undo lan0");
        assertEquals(matches(foreign), matches(filters()));
        assertEquals(
                "ff02::1:ff00:99/128",
                shell(lab.host, "ip address show dev lan0 | grep -o 'ff02[^ ]*'")
                        .strip());
    }

    @Test
    void switchReceivesCopiesOfConnectionsAndTheHostKeepsOtherNshFrames() throws IOException {
        lab.connect(Kind.PLAIN);
        setUpAndServe();
        lab.ofctl("add-flow", "priority=60000,dl_type=0x894f,actions=drop");
        shell(lab.host, """
                nft -f - << END
                table netdev nsh {
                  chain in { type filter hook ingress device lan0 priority 0; ether type 0x894f counter; }
                }
                END""");

        // A service chain's index, an IPv4 payload, MD type 2 and another host's copy; then the three kinds of copy.
        sendNsh(MAC, "0103000007ff", "010100000701", "020300000701");
        sendNsh("02:00:00:00:00:77", "010300000701");
        sendNsh(MAC, "010300000701", "0103ffffff02", "010300000703");

        await(
                "the switch receives the copies",
                () -> lab.ofctl("dump-flows", "dl_type=0x894f").contains("n_packets=3,"));
        String counter = shell(lab.host, "nft list table netdev nsh");
        assertTrue(counter.contains("packets 4 "), counter);

        shell(lab.host, "tc filter del dev lan0 ingress pref 7406");
        lab.expect("the tc filters between lan0 and qlbh-lan are missing or altered", "read lan0");
        lab.expect("ok", REDIRECT);
        lab.expect(BOTH, "read lan0");
    }

    /** Sends one frame for each header, which is given from the MD type to the service index. */
    private void sendNsh(String destination, String... headers) {
        shell(lab.neighbour, """
                python3 - %s << END
                import socket, sys
                link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
                link.bind(("lan0", 0))
                for header in sys.argv[1:]:
                    link.send(bytes.fromhex("%s" + "020000000012894f0fc6" + header) + bytes(64))
                END""".formatted(String.join(" ", headers), destination.replace(":", "")));
    }

    private static String matches(String filters) {
        return filters.lines().filter(line -> line.contains("match")).distinct().collect(Collectors.joining("\n"));
    }

    @Test
    void unsuitableInterfacesAreRejectedBeforeAnyChange() {
        lab.connect(Kind.BRIDGE);
        shell(lab.host, "tc qdisc add dev lan0 ingress");
        for (List<String> expected : List.of(
                List.of("wire", "wire is a port of bridge lan0; share lan0 instead"),
                List.of("eth9", "this host has no interface 'eth9'"),
                List.of("lo", "lo is not an Ethernet interface"),
                List.of("lan0", "lan0 has the 'ingress' qdisc"))) {
            String error = lab.agent.run("setup " + expected.getFirst());
            assertTrue(error.startsWith("nothing was changed") && error.contains(expected.getLast()), error);
        }
        assertEquals("br0", lab.ovs.list("list-br").strip());
    }

    @Test
    void setupMovesTheFiltersToAnotherInterface() throws IOException {
        lab.connect(Kind.PLAIN);
        setUpAndServe();
        shell(lab.host, "ip link add lan1 type bridge");
        lab.expect("changed", "setup lan1");
        assertEquals("", filters().strip());
        lab.expect("[]", "read lan1");
    }

    @Test
    void linkIsRepairedAfterEachKindOfChange() throws IOException {
        lab.connect(Kind.PLAIN);
        setUpAndServe();
        lab.expect("ok", "reconcile lan0");

        shell(lab.host, "tc qdisc del dev lan0 clsact; tc qdisc del dev qlbh-lan clsact");
        lab.expect("pending", "check lan0");
        lab.expect("ok", REDIRECT);
        assertReaches(lab.neighbour, VIP);

        String newMac = "02:00:00:00:00:99";
        shell(
                lab.host,
                "ip link set lan0 address %s mtu 4000; ip address add 169.254.3.4/16 dev qlbs-lan".formatted(newMac));
        shell(lab.neighbour, "ip link set lan0 mtu 4000; ip neigh flush all");
        awaitRepaired();
        lab.serve(newMac);
        assertReaches(lab.neighbour, "-M do -s 3900 " + VIP);

        shell(lab.host, "ip link del qlbh-lan");
        assertReaches(lab.neighbour, HOST);
        awaitRepaired();
        assertReaches(lab.neighbour, VIP);

        // A network manager re-creates the interface.
        shell(lab.host, "ip link del lan0");
        lab.expect("interface lan0 is missing", "read lan0");
        lab.connect(Kind.PLAIN);
        await("the veth pair follows", () -> lab.agent.run("check lan0").equals("complete"));
        lab.expect("ok", REDIRECT);
        lab.serve(MAC);
        assertReaches(lab.neighbour, VIP);
    }

    private void awaitRepaired() {
        await("the link is repaired", () -> lab.agent.run("check lan0").equals("complete"));
        await("the filters are exact", () -> lab.agent.run("read lan0").equals(BOTH));
    }

    @Test
    void hostOutlivesItsSwitchAndControllerAndTheLinkOutlivesAReboot() throws IOException {
        lab.connect(Kind.PLAIN);
        setUpAndServe();
        lab.ovs.kill();
        shell(lab.neighbour, "ip neigh flush all");
        assertReaches(lab.neighbour, HOST);
        assertReaches(lab.neighbour, HOST6);

        // Only the switch's database survives a reboot.
        shell(lab.host, "ip link del qlbh-lan; tc qdisc del dev lan0 clsact");
        lab.restartSwitch();
        setUpAndServe();

        lab.ovs.kill();
        lab.agent.kill();
        lab.restartSwitch();
        lab.serve(MAC);
        shell(lab.neighbour, "ip neigh flush all");
        assertReaches(lab.neighbour, VIP);
        assertReaches(lab.neighbour, HOST);
    }

    @Test
    void hostLearnsFromAnnouncementsOfOtherNodesAndOfItsOwnSwitch() throws IOException {
        lab.connect(Kind.PLAIN);
        setUpAndServe();
        assertReaches(lab.host, VIP);

        String other = "02:00:00:00:00:12";
        shell(
                lab.neighbour,
                "echo 1 > /proc/sys/net/ipv4/conf/lan0/arp_notify; ip address add %s/24 dev lan0; ip link set lan0 address %s"
                        .formatted(VIP, other));
        await(
                "the host follows the VIP",
                () -> lab.host.ip("neigh", "show", VIP).contains(other));

        shell(lab.neighbour, "ip address del %s/24 dev lan0".formatted(VIP));
        lab.ofctl("del-flows", "arp");
        String mac = MAC.replace(":", "");
        lab.ofctl(
                "packet-out",
                "in_port=controller packet=ffffffffffff%s08060001080006040001%sc0000232000000000000c0000232 actions=output:qlbs-lan"
                        .formatted(mac, mac));
        await(
                "the host follows it back",
                () -> lab.host.ip("neigh", "show", VIP).contains(MAC));
    }
}
