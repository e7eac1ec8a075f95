package io.quorumlb.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.LoopbackVips;
import io.quorumlb.linux.network.PolicyRouting;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.LocalVip;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.VipRouting;
import io.quorumlb.testing.BitFlips;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Prepares the hosts of real network namespaces. A second namespace stands for the same host after a boot. */
@Tag("system")
class LocalVipsTest {
    private static final IpAddress VIP4 = IpAddress.parse("192.0.2.50");
    private static final IpAddress VIP6 = IpAddress.parse("2001:db8::50");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path data;

    @AutoClose
    private final Namespace host = new Namespace("vips");

    @BeforeEach
    void startHost() {
        start(host);
    }

    private static void start(Namespace host) {
        host.ip("link", "set", "lo", "up");
        setArp(host, 0, 0);
    }

    private static void setArp(Namespace host, int ignore, int announce) {
        host.run(
                "sysctl",
                "-qw",
                "net.ipv4.conf.all.arp_ignore=" + ignore,
                "net.ipv4.conf.all.arp_announce=" + announce);
    }

    private static List<String> arp(Namespace host) {
        return host.run("sysctl", "-n", "net.ipv4.conf.all.arp_ignore", "net.ipv4.conf.all.arp_announce")
                .lines()
                .toList();
    }

    private void set(Namespace on, IpAddress... vips) {
        assertEquals(Set.of(vips), on.call(() -> {
            new LocalVips(data).set(new TreeSet<>(List.of(vips)), VipRouting.NONE);
            return LoopbackVips.read();
        }));
    }

    @Test
    void lastIpv4VipRestoresTheSysctlsAndTheLastVipTheHost() {
        setArp(host, 0, 1);
        String before = host.ip("address");

        set(host, VIP4, VIP6);
        assertEquals(List.of("3", "2"), arp(host));
        assertTrue(host.ip("address", "show", "deprecated").contains(VIP6.toString()));
        assertTrue(host.call(InterfaceAddresses::readAll).stream().noneMatch(IpAddress::routable));

        set(host, VIP6);
        assertEquals(List.of("0", "1"), arp(host));
        set(host);
        assertEquals(before, host.ip("address"));
        assertFalse(host.call(new LocalVips(data)::remove));
    }

    @Test
    void operatorsSettingsAndAddressesStay() {
        setArp(host, 2, 2);
        host.ip("address", "add", "192.0.2.99", "dev", "lo");

        set(host, VIP4);
        set(host);

        assertEquals(List.of("2", "2"), arp(host));
        assertTrue(host.ip("address").contains("192.0.2.99"));
    }

    /** Returns true if the host answers a neighbour's ARP request for the address. */
    private static boolean answers(Namespace neighbour, String address) {
        // The datagram only causes the request. The response to the later ping arrives after any to that request.
        neighbour.run(
                "bash", "-c", "ip neighbour flush all; echo > /dev/udp/%s/9; ping -c 1 192.0.2.11".formatted(address));
        return neighbour.ip("neighbour", "show", address).contains("lladdr");
    }

    @ParameterizedTest
    @CsvSource({
        "true, true",
        "sysctl -qw net.ipv4.conf.eth0.arp_ignore=1, false",
        "ip address add 192.0.2.50/32 dev lo, false"
    })
    void hostAnswersForItsOtherAddressesUnlessThatWouldExposeAVip(String preparation, boolean reachable) {
        try (var neighbour = new Namespace("neighbour")) {
            host.connect("eth0", neighbour, "eth0");
            host.run(
                    "sh",
                    "-c",
                    "ip link set eth0 up; ip address add 192.0.2.11/24 dev eth0; ip address add 192.0.2.99 dev lo");
            neighbour.run("sh", "-c", "ip link set eth0 up; ip address add 192.0.2.12/24 dev eth0");
            host.run("sh", "-c", preparation);

            set(host, VIP4);

            assertEquals(reachable, answers(neighbour, "192.0.2.99"));
            assertFalse(answers(neighbour, VIP4.toString()));
        }
    }

    @Test
    void routingChangesLeaveTheHostsRulesInOrder() {
        host.run("sh", "-c", """
                ip link add eth0 up type veth peer name wire; ip link set wire up
                ip address add 192.0.2.11/24 dev eth0; ip address add 2001:db8::11/64 dev eth0 nodad
                ip rule add pref 0 from 10.0.0.0/8 fwmark 7 lookup 9; ip rule add pref 0 from 10.0.0.0/8 lookup 9
                ip rule add pref 100 lookup main suppress_prefixlength 0""");
        Supplier<String> listing = () -> host.ip("rule") + host.ip("-6", "rule");
        String before = listing.get();
        for (LocalVip.Role role : LocalVip.Role.values()) {
            var listeners = List.of(
                    new LocalVip.Listener(new Traffic.Everything(), LocalVip.Role.CLIENT),
                    new LocalVip.Listener(Traffic.range(Protocol.UDP, 1000, PortRange.PORT_MAX), role));
            var routing = VipRouting.of(Stream.of(
                            List.of(VIP4, "192.0.2.11", "192.0.2.1"), List.of(VIP6, "2001:db8::11", "fe80::1"))
                    .map(addresses -> addresses.stream()
                            .map(text -> IpAddress.parse(text.toString()))
                            .toList())
                    .map(addresses -> new LocalVip(
                            addresses.get(0),
                            "eth0",
                            addresses.get(1),
                            Optional.of(addresses.get(2)),
                            listeners,
                            List.of("eth0"),
                            Optional.of(new LocalVip.NextHop("eth0", addresses.get(2)))))
                    .toList());

            assertEquals(routing, host.call(() -> {
                new LocalVips(data).set(new TreeSet<>(List.of(VIP4, VIP6)), routing);
                return PolicyRouting.read();
            }));
            assertEquals(
                    before.lines().toList(),
                    listing.get()
                            .lines()
                            .filter(line -> !line.contains("lookup 740"))
                            .toList());
        }

        assertTrue(host.call(new LocalVips(data)::remove));
        assertEquals(before, listing.get());
        assertFalse(host.ip("route", "show", "table", "all").contains("7400"));
    }

    @Test
    void bootRestoresTheVipsDespiteADamagedLine() throws IOException {
        set(host, VIP4, VIP6);
        Files.writeString(data.resolve("local-vips"), "192.0.\n\n", StandardOpenOption.APPEND);

        try (var booted = new Namespace("booted")) {
            start(booted);
            assertEquals(Set.of(VIP4, VIP6), booted.call(() -> {
                new LocalVips(data).restore();
                return LoopbackVips.read();
            }));
            assertEquals(List.of("3", "2"), arp(booted));

            assertTrue(booted.call(new LocalVips(data)::remove));
            assertEquals(List.of("0", "0"), arp(booted));
        }
    }

    @Test
    void vipsThatTheScriptForMembersHasReplacedAreAdopted() {
        set(host, VIP4, VIP6);
        Stream.of(VIP4, VIP6).forEach(vip -> host.ip("address", "replace", vip.toString(), "dev", "lo"));

        set(host, VIP4, VIP6);
    }

    @Test
    void flippedBitNeverGivesTheHostAnotherAddress() throws IOException {
        set(host, VIP4, VIP6);
        Path file = data.resolve("local-vips");

        BitFlips.forEach(file, _ -> {
            try {
                assertEquals(Set.of(VIP4, VIP6), new LocalVips(data).saved());
            } catch (IOException e) {
                assertTrue(String.valueOf(e.getMessage()).startsWith(file + " is damaged"), e::toString);
            }
        });

        Files.writeString(file, Files.readString(file).replace("db8", "dB8"));
        set(host, VIP4, VIP6);
        assertEquals(Set.of(VIP4, VIP6), new LocalVips(data).saved());
    }
}
