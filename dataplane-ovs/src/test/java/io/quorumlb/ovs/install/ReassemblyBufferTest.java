package io.quorumlb.ovs.install;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.packet.IpFragment;
import io.quorumlb.ovs.testbed.TestFragments;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests reassembly with reordered, repeated, overlapping, late, stray and damaged fragments. */
class ReassemblyBufferTest {
    private final ReassemblyBuffer<String> buffer = new ReassemblyBuffer<>();

    private static List<IpFragment> parts(IpFamily family, int bytes, int id) {
        return TestFragments.fromClient(family, 1, id, bytes).stream()
                .map(frame -> IpFragment.parse(frame).orElseThrow())
                .toList();
    }

    private boolean completes(IpFragment fragment, long nowNanos) {
        return buffer.add(fragment, "", nowNanos).isPresent();
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void anyOrderWithRepeatsGivesTheSamePacket(IpFamily family) {
        var random = new Random(1);
        for (int id = 1; id < 50; id++) {
            int bytes = random.nextInt(1300, ReassemblyBuffer.PAYLOAD_MAX - 8);
            List<IpFragment> parts = new ArrayList<>(parts(family, bytes, id));
            Collections.shuffle(parts, random);
            parts.addFirst(parts.getFirst());
            var complete = parts.stream()
                    .flatMap(part -> buffer.add(part, "at " + part.offset(), 0).stream())
                    .toList();
            assertEquals(
                    List.of("at 0"),
                    complete.stream().map(ReassemblyBuffer.Complete::arrival).toList());
            assertArrayEquals(
                    TestFragments.fromClient(family, 1, id, bytes).toArray(),
                    IpFragment.split(IpFragment.join(complete.getFirst().parts()), id)
                            .toArray());
        }
        assertEquals(0, buffer.takeFailures(100));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void largeFragmentIsCutIntoSmallOnesOfTheSamePacket(IpFamily family) {
        List<byte[]> frames = TestFragments.fromClient(family, 1, 1, 5000);
        IpFragment third = IpFragment.parse(frames.get(2)).orElseThrow();
        ByteBuffer large = ByteBuffer.allocate(frames.get(1).length + third.length())
                .put(frames.get(1))
                .put(frames.get(2), frames.get(2).length - third.length(), third.length());
        int lengthAt = family == IpFamily.IPV4 ? 16 : 18;
        large.putShort(lengthAt, (short) (large.getShort(lengthAt) + third.length()));
        if (family == IpFamily.IPV4) {
            // The header checksum falls by as much as the length grows (RFC 1624).
            large.putShort(24, (short) Math.floorMod(Short.toUnsignedInt(large.getShort(24)) - third.length(), 0xffff));
        }

        List<byte[]> cut = IpFragment.parse(large.array()).orElseThrow().split();

        assertArrayEquals(frames.subList(1, 3).toArray(), cut.toArray());
    }

    @Test
    void overlappingLateAndOversizedPacketsAreDiscardedAndCounted() {
        List<IpFragment> overlapped = new ArrayList<>(parts(IpFamily.IPV6, 3000, 1));
        overlapped.add(2, parts(IpFamily.IPV6, 2000, 1).getLast());
        assertTrue(overlapped.stream().noneMatch(part -> completes(part, 0)));
        assertTrue(parts(IpFamily.IPV4, 65_000, 2).stream().noneMatch(part -> completes(part, 0)));
        List<IpFragment> late = parts(IpFamily.IPV4, 2000, 3);
        assertFalse(completes(late.getFirst(), 0));
        assertFalse(completes(late.getLast(), ReassemblyBuffer.TIMEOUT.toNanos() + 1));
        assertEquals(3, buffer.takeFailures(100));
    }

    @Test
    void fullBufferDiscardsTheOldestAndStillCompletesNewPackets() {
        for (int id = 1; id <= ReassemblyBuffer.BYTES_MAX / 1000; id++) {
            assertFalse(completes(parts(IpFamily.IPV6, 2000, id).getFirst(), 0));
        }
        assertFalse(completes(parts(IpFamily.IPV6, 2000, 1).getLast(), 0));
        assertTrue(parts(IpFamily.IPV4, 3000, 1).stream().anyMatch(part -> completes(part, 0)));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void damagedFramesNeverThrow(IpFamily family) {
        var random = new Random(2);
        int whole = 0;
        for (int id = 1; id < 3000; id++) {
            for (byte[] frame : TestFragments.fromClient(family, 1, id, 1400)) {
                frame[random.nextInt(70)] = (byte) random.nextInt();
                whole += IpFragment.parse(random.nextInt(4) == 0 ? Arrays.copyOf(frame, random.nextInt(80)) : frame)
                                .flatMap(part -> buffer.add(part, "", 0))
                                .flatMap(packet -> IpFragment.endpoints(IpFragment.join(packet.parts())))
                                .isPresent()
                        ? 1
                        : 0;
            }
        }
        assertTrue(whole > 0 && whole < 2000, "complete packets: " + whole);
    }
}
