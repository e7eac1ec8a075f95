package io.quorumlb.ovs.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import java.util.HexFormat;
import java.util.Optional;

/** Hexadecimal frames and an independent checksum implementation. */
final class Frames {
    static final String MACS = "020000000010" + "0200000000aa";

    private Frames() {}

    static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    static String hex(byte[] bytes, int from, int to) {
        return HexFormat.of().formatHex(bytes, from, to);
    }

    /** Adds up whole numbers, and takes the carries back in at the end only. */
    static int sum(String hex) {
        String even = hex.length() % 4 == 0 ? hex : hex + "00";
        int sum = 0;
        for (int at = 0; at < even.length(); at += 4) {
            sum += Integer.parseInt(even.substring(at, at + 4), 16);
        }
        return sum % 0xffff;
    }

    /** Returns the IPv4 packet in a frame, its header's checksum filled in. */
    static String ipv4(int fragment, int protocol, String from, String to, String payload) {
        String header = "4500%04x0001%04x40%02x%s%s%s"
                .formatted(20 + payload.length() / 2, fragment, protocol, "0000", from, to);
        String checksum = "%04x".formatted(0xffff - sum(header));
        return MACS + "0800" + header.substring(0, 20) + checksum + header.substring(24) + payload;
    }

    static String ipv6(int nextHeader, String from, String to, String payload) {
        return MACS + "86dd" + "60000000%04x%02x40".formatted(payload.length() / 2, nextHeader) + from + to + payload;
    }

    /** A header or a message together with its checksum adds up to all ones. */
    static void assertChecksums(byte[] frame) {
        boolean four = frame[12] == 8;
        int at = four ? 34 : 54;
        String addresses = four ? hex(frame, 26, 34) : hex(frame, 22, 54);
        int protocol = frame[four ? 23 : 20];
        if (four) {
            assertEquals(0, sum(hex(frame, 14, 34)), "of the header");
        }
        String pseudo = protocol == 1 ? "" : addresses + "%04x%04x".formatted(frame.length - at, protocol);
        assertEquals(0, sum(pseudo + hex(frame, at, frame.length)), "of the message");
    }

    /** Returns the answer to a question of that station. */
    static ArpFrame reply(MacAddress from, Ipv4Address sender, MacAddress to, Ipv4Address target) {
        return new ArpFrame(to, from, ArpFrame.Operation.REPLY, from, sender, to, target);
    }

    /** Returns a router's answer to a question of that station. */
    static NeighbourFrame reply(MacAddress from, Ipv6Address target, MacAddress to, Ipv6Address receiver) {
        return new NeighbourFrame.Advertisement(
                to, from, target, receiver, target, Optional.of(from), new NeighbourFrame.Flags(true, true, true));
    }

    /** Returns the question, to one station, whether it still has the target address. */
    static NeighbourFrame solicitation(MacAddress to, MacAddress from, Ipv6Address sender, Ipv6Address target) {
        return new NeighbourFrame.Solicitation(to, from, sender, target, target, Optional.of(from));
    }
}
