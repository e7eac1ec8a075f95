package io.quorumlb.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.network.InterfaceAddresses;
import io.quorumlb.linux.network.LoopbackVips;
import io.quorumlb.net.IpAddress;
import io.quorumlb.testing.BitFlips;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
            new LocalVips(data).set(new TreeSet<>(List.of(vips)));
            return LoopbackVips.read();
        }));
    }

    @Test
    void lastIpv4VipRestoresTheSysctlsAndTheLastVipTheHost() {
        setArp(host, 0, 1);
        String before = host.ip("address");

        set(host, VIP4, VIP6);
        assertEquals(List.of("1", "2"), arp(host));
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
            assertEquals(List.of("1", "2"), arp(booted));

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
