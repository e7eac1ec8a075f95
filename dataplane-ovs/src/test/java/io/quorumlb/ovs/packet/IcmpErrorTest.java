package io.quorumlb.ovs.packet;

import static io.quorumlb.ovs.packet.Frames.assertChecksums;
import static io.quorumlb.ovs.packet.Frames.bytes;
import static io.quorumlb.ovs.packet.Frames.hex;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A member receives exactly the error that it would receive without a load balancer in between. */
class IcmpErrorTest {
    private static final MacAddress NODE = MacAddress.parse("02:00:00:00:14:01");
    private static final MacAddress MEMBER = MacAddress.parse("02:00:00:00:14:02");
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final int GRE = 47;
    private static final int CLIENT_PORT = 0xc350;

    private record Network(String router, String client, String vip, String member, int icmp, String tooBig) {
        static Network of(IpFamily family) {
            return switch (family) {
                case IPV4 -> new Network("0a3200fe", "0a320001", "0a630010", "0a140002", 1, "0304%s00000514");
                case IPV6 ->
                    new Network(
                            "fd0000500000000000000000000000fe",
                            "fd000050000000000000000000000001",
                            "fd000099000000000000000000000010",
                            "fd000020000000000000000000000002",
                            58,
                            "0200%s00000514");
            };
        }

        /** Returns the same network with others as router and client. */
        Network from(String otherRouter, String otherClient) {
            return new Network(otherRouter, otherClient, vip, member, icmp, tooBig);
        }

        /** Returns what a server sends to the client, with its checksums. */
        String sent(String from, int protocol, int port) {
            String payload = "6162636465666768";
            String ports = "%04xc350".formatted(port);
            String transport = switch (protocol) {
                case TCP -> ports + "00000064000000c850180400%s0000" + payload;
                case UDP -> ports + "0010%s" + payload;
                default -> "%s0800" + payload;
            };
            return packet(
                    from,
                    client,
                    protocol,
                    protocol == GRE ? transport.formatted("0000") : summed(from, client, protocol, transport));
        }

        /** Returns the router's message to whoever has sent the packet that it quotes. */
        String error(String to, String quoted) {
            String message = tooBig + quoted;
            String whole = icmp == 1
                    ? message.formatted(complement(message.formatted("0000")))
                    : summed(router, to, icmp, message);
            return packet(router, to, icmp, whole);
        }

        private String summed(String from, String to, int protocol, String message) {
            String without = message.formatted("0000");
            return message.formatted(
                    complement(from + to + "%04x%04x".formatted(without.length() / 2, protocol) + without));
        }

        private String packet(String from, String to, int protocol, String payload) {
            String frame =
                    icmp == 1 ? Frames.ipv4(0, protocol, from, to, payload) : Frames.ipv6(protocol, from, to, payload);
            return frame.substring(28);
        }

        private static String complement(String hex) {
            return "%04x".formatted(0xffff - Frames.sum(hex));
        }

        String frame(String packet) {
            return Frames.MACS + (icmp == 1 ? "0800" : "86dd") + packet;
        }

        IpAddress memberAddress() {
            return IpAddress.ofBytes(bytes(member));
        }
    }

    /** Returns errors about packets of a VIP, one of each way. */
    static List<byte[]> errors() {
        return Stream.of(IpFamily.values())
                .map(Network::of)
                .flatMap(network -> Stream.of(TCP, UDP, GRE)
                        .map(protocol -> bytes(network.frame(
                                network.error(network.vip(), network.sent(network.vip(), protocol, 80))))))
                .toList();
    }

    private static Optional<byte[]> reported(Network network, byte[] frame) {
        return IcmpError.parse(frame).flatMap(error -> error.toSender(NODE, MEMBER, network.memberAddress(), 8080));
    }

    @ParameterizedTest(name = "{0}, protocol {1}")
    @CsvSource({"IPV4, 6", "IPV4, 17", "IPV4, 47", "IPV6, 6", "IPV6, 17", "IPV6, 47"})
    void errorToTheMemberQuotesItsOwnPacket(IpFamily family, int protocol) {
        Network network = Network.of(family);
        byte[] frame = bytes(network.frame(network.error(network.vip(), network.sent(network.vip(), protocol, 80))));
        IcmpError error = IcmpError.parse(frame).orElseThrow();
        assertEquals(protocol, error.protocol());
        assertEquals(IpAddress.ofBytes(bytes(network.vip())), error.sender());
        assertEquals(IpAddress.ofBytes(bytes(network.client())), error.receiver());

        byte[] reported = reported(network, frame).orElseThrow();
        assertChecksums(reported);
        assertEquals("020000001402" + "020000001401", hex(reported, 0, 12));
        byte[] expected =
                bytes(network.frame(network.error(network.member(), network.sent(network.member(), protocol, 8080))));
        int payload = family == IpFamily.IPV4 ? 34 : 54;
        assertEquals(hex(expected, payload, expected.length), hex(reported, payload, reported.length));
        assertEquals(63, reported[family == IpFamily.IPV4 ? 22 : 21]);
    }

    /** A member's error reaches the client from the VIP, and quotes the packet as the client sent it. */
    @ParameterizedTest(name = "{0}, protocol {1}")
    @CsvSource({"IPV4, 6", "IPV4, 17", "IPV4, 47", "IPV6, 6", "IPV6, 17", "IPV6, 47"})
    void errorToTheClientQuotesItsOwnPacket(IpFamily family, int protocol) {
        Network network = Network.of(family);
        Network translated = network.from(network.member(), network.member());
        Network wanted = network.from(network.vip(), network.vip());
        byte[] frame = bytes(
                network.frame(translated.error(network.router(), translated.sent(network.router(), protocol, 80))));
        IcmpError error = IcmpError.parse(frame).orElseThrow();
        assertEquals(network.memberAddress(), error.receiver());
        byte[] reported = error.onBehalfOf(NODE, MEMBER, IpAddress.ofBytes(bytes(network.vip())), CLIENT_PORT)
                .orElseThrow();
        assertChecksums(reported);
        byte[] expected =
                bytes(network.frame(wanted.error(network.router(), wanted.sent(network.router(), protocol, 80))));
        int header = family == IpFamily.IPV4 ? 26 : 22;
        assertEquals(hex(expected, header, expected.length), hex(reported, header, reported.length));
    }

    @Test
    void eightBytesOfThePacketAreEnough() {
        Network network = Network.of(IpFamily.IPV4);
        String quoted = network.sent(network.vip(), TCP, 80).substring(0, 2 * 28);
        byte[] reported = reported(network, bytes(network.frame(network.error(network.vip(), quoted))))
                .orElseThrow();
        assertChecksums(reported);
        assertEquals("1f90c35000000064", hex(reported, 62, reported.length));
    }

    @Test
    void trailingPaddingIsOmitted() {
        Network network = Network.of(IpFamily.IPV4);
        byte[] frame = errors().getFirst();
        assertEquals(
                HexFormat.of().formatHex(reported(network, frame).orElseThrow()),
                HexFormat.of()
                        .formatHex(reported(network, Arrays.copyOf(frame, frame.length + 6))
                                .orElseThrow()));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void errorAboutAForeignPacketIsIgnored(IpFamily family) {
        Network network = Network.of(family);
        byte[] frame = bytes(network.frame(network.error(network.vip(), network.sent(network.member(), TCP, 80))));
        assertTrue(IcmpError.parse(frame).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void corruptOrTruncatedErrorIsIgnored(IpFamily family) {
        Network network = Network.of(family);
        byte[] whole = bytes(network.frame(network.error(network.vip(), network.sent(network.vip(), TCP, 80))));
        for (int length = 0; length < whole.length; length++) {
            assertTrue(IcmpError.parse(Arrays.copyOf(whole, length)).isEmpty());
        }
        whole[whole.length - 1] ^= 1;
        assertTrue(IcmpError.parse(whole).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void errorWithAnExpiredTtlIsDropped(IpFamily family) {
        Network network = Network.of(family);
        String packet = network.error(network.vip(), network.sent(network.vip(), TCP, 80));
        byte[] frame = bytes(network.frame(packet));
        int at = family == IpFamily.IPV4 ? 22 : 21;
        if (family == IpFamily.IPV4) {
            // The header's checksum keeps its sum.
            frame[24] = (byte) (frame[24] + frame[at] - 1);
        }
        frame[at] = 1;
        assertTrue(reported(network, frame).isEmpty());
    }

    /** Reading such an address threw an exception, which closed the OpenFlow connection. */
    @Test
    void errorWithAnIpv4MappedAddressIsIgnored() {
        Network network = Network.of(IpFamily.IPV6);
        String mapped = "00000000000000000000ffff0a320001";
        Function<Network, Boolean> parsed =
                from -> IcmpError.parse(bytes(from.frame(from.error(from.vip(), from.sent(from.vip(), TCP, 80)))))
                        .isPresent();

        assertTrue(parsed.apply(network));
        assertFalse(parsed.apply(network.from(mapped, network.client())));
        assertFalse(parsed.apply(network.from(network.router(), mapped)));
    }
}
