package io.quorumlb.ovs.packet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Ipv6Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.testing.Captures;
import io.quorumlb.testing.Fuzz;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Any frame is either parsed or ignored, and a parsed frame survives a round trip. */
@Tag("slow")
class FrameFuzzTest {
    private static final MacAddress ONE = MacAddress.parse("02:00:00:00:0a:01");
    private static final MacAddress OTHER = MacAddress.parse("02:00:00:00:0a:02");

    static LongStream seeds() {
        return LongStream.range(0, 4);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void arp(long seed) {
        Ipv4Address sender = Ipv4Address.parse("10.20.0.1");
        Ipv4Address target = Ipv4Address.parse("10.20.0.2");
        List<byte[]> real = Stream.concat(
                        Captures.bytes("arp.hex").stream(),
                        Stream.of(
                                ArpFrame.request(ONE, sender, target).bytes(),
                                Frames.reply(ONE, sender, OTHER, target).bytes()))
                .toList();
        Fuzz.Tally tally = assertTimeoutPreemptively(
                Duration.ofMinutes(1), () -> Fuzz.run(seed, 100_000, real, FrameFuzzTest::isArp));
        assertTrue(tally.accepted() > 5_000 && tally.refused() > 5_000, tally::toString);
    }

    private static boolean isArp(byte[] bytes) {
        Optional<ArpFrame> read = ArpFrame.parse(bytes);
        read.ifPresent(frame -> assertEquals(read, ArpFrame.parse(frame.bytes())));
        return read.isPresent();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void neighbourDiscovery(long seed) {
        Ipv6Address sender = Ipv6Address.parse("fd00:20::1");
        Ipv6Address target = Ipv6Address.parse("fd00:20::2");
        List<byte[]> real = Stream.concat(
                        Captures.bytes("neighbour-discovery.hex").stream(),
                        Stream.of(
                                NeighbourFrame.solicitation(ONE, sender, target).bytes(),
                                Frames.reply(ONE, sender, OTHER, target).bytes()))
                .toList();
        Fuzz.Tally tally = assertTimeoutPreemptively(
                Duration.ofMinutes(1),
                () -> Fuzz.run(
                        seed,
                        100_000,
                        real,
                        bytes -> isNeighbourDiscovery(bytes) || isNeighbourDiscovery(mended(bytes))));
        assertTrue(tally.accepted() > 5_000 && tally.refused() > 5_000, tally::toString);
    }

    private static boolean isNeighbourDiscovery(byte[] bytes) {
        Optional<NeighbourFrame> read = NeighbourFrame.parse(bytes);
        read.ifPresent(frame -> assertEquals(read, NeighbourFrame.parse(frame.bytes())));
        return read.isPresent();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void rejection(long seed) {
        List<byte[]> real = RejectResponderTest.answered();
        Fuzz.Tally tally = assertTimeoutPreemptively(
                Duration.ofMinutes(1), () -> Fuzz.run(seed, 100_000, real, FrameFuzzTest::isRejected));
        assertTrue(tally.accepted() > 5_000 && tally.refused() > 5_000, tally::toString);
    }

    /** No answer is answered: two that refuse each other's packets would never end. */
    private static boolean isRejected(byte[] bytes) {
        Optional<byte[]> answer = RejectResponder.of(bytes);
        answer.ifPresent(frame -> {
            assertTrue(frame.length <= 14 + 1280);
            assertTrue(RejectResponder.of(frame).isEmpty());
        });
        return answer.isPresent();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void icmpError(long seed) {
        Fuzz.Tally tally = assertTimeoutPreemptively(
                Duration.ofMinutes(1),
                () -> Fuzz.run(
                        seed,
                        100_000,
                        IcmpErrorTest.errors(),
                        bytes -> isForwarded(bytes) || isForwarded(mended(bytes))));
        assertTrue(tally.accepted() > 5_000 && tally.refused() > 5_000, tally::toString);
    }

    @Test
    void sourceNatPacketIns() {
        List<byte[]> real = Stream.concat(IcmpErrorTest.errors().stream(), RejectResponderTest.answered().stream())
                .toList();
        Fuzz.Tally tally = assertTimeoutPreemptively(
                Duration.ofMinutes(1), () -> Fuzz.run(0, 50_000, real, FrameFuzzTest::isReleasedOrRepaired));
        assertTrue(tally.accepted() > 1_000 && tally.refused() > 1_000, tally::toString);
    }

    private static boolean isReleasedOrRepaired(byte[] bytes) {
        Optional<TransportFrame> released = TransportFrame.parse(bytes);
        released.ifPresent(frame -> assertEquals(released, TransportFrame.parse(frame.bytes())));
        Optional<byte[]> repaired = Icmpv6Repair.of(bytes);
        repaired.ifPresent(
                frame -> assertArrayEquals(frame, Icmpv6Repair.of(frame).orElseThrow()));
        return released.isPresent() || repaired.isPresent();
    }

    /** A translated error is still a valid error, and quotes the member's own packet. */
    private static boolean isForwarded(byte[] bytes) {
        return IcmpError.parse(bytes)
                .flatMap(error -> {
                    IpAddress member =
                            IpAddress.parse(error.sender() instanceof Ipv4Address ? "10.20.0.2" : "fd00:20::2");
                    Optional<byte[]> told = error.toSender(ONE, OTHER, member, 8080);
                    told.ifPresent(frame -> assertEquals(
                            Optional.of(member), IcmpError.parse(frame).map(IcmpError::sender)));
                    return told;
                })
                .isPresent();
    }

    /** Returns the frame with the checksum that it should have, so that what is behind the checksum is met. */
    private static byte[] mended(byte[] bytes) {
        byte[] mended = bytes.clone();
        int payload = mended.length < 62 ? 0 : ((mended[18] & 0xff) << 8) | (mended[19] & 0xff);
        if (payload < 24 || mended.length < 54 + payload) {
            return mended;
        }
        mended[56] = 0;
        mended[57] = 0;
        long sum = payload + 58L;
        for (int at = 22; at < 54 + payload; at++) {
            sum += at % 2 == 0 ? (mended[at] & 0xffL) << 8 : mended[at] & 0xffL;
        }
        while (sum >>> 16 != 0) {
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        mended[56] = (byte) (~sum >>> 8);
        mended[57] = (byte) ~sum;
        return mended;
    }
}
