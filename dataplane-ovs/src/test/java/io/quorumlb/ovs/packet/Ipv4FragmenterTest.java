package io.quorumlb.ovs.packet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Ipv4FragmenterTest {
    private static final int PAYLOAD = 34;
    private static final int MORE = 0x2000;

    private static byte[] frame(int flags, int length) {
        byte[] frame = new byte[14 + length];
        new Random(length).nextBytes(frame);
        ByteBuffer header = ByteBuffer.wrap(frame)
                .putChar(12, (char) 0x0800)
                .put(14, (byte) 0x45)
                .putChar(16, (char) length)
                .putChar(20, (char) flags)
                .putChar(24, (char) 0);
        header.putChar(24, (char) InternetChecksum.of(Arrays.copyOfRange(frame, 14, PAYLOAD)));
        return frame;
    }

    @ParameterizedTest
    @CsvSource({"0, 1500", "0, 1451", "0, 9000", "0x2000, 1500", "0x20b9, 1500", "0x00b9, 1477"})
    void fragmentsCoverThePacketAndKeepItsPlaceInTheDatagram(int flags, int length) {
        byte[] frame = frame(flags, length);
        var joined = new ByteArrayOutputStream();
        for (byte[] fragment : Ipv4Fragmenter.split(frame, 1450)) {
            ByteBuffer header = ByteBuffer.wrap(fragment);
            assertTrue(header.getChar(16) <= 1450);
            assertEquals(fragment.length - 14, header.getChar(16));
            assertEquals(0, InternetChecksum.of(Arrays.copyOfRange(fragment, 14, PAYLOAD)));
            assertEquals(flags % MORE * 8 + joined.size(), header.getChar(20) % MORE * 8);
            joined.write(fragment, PAYLOAD, fragment.length - PAYLOAD);
            assertEquals(joined.size() == length - 20 ? flags & MORE : MORE, header.getChar(20) & MORE);
        }
        assertArrayEquals(Arrays.copyOfRange(frame, PAYLOAD, frame.length), joined.toByteArray());
    }

    @Test
    void forbiddenCorruptAndTruncatedPacketsAreNotFragmented() {
        byte[] valid = frame(0, 1500);
        for (int length = 0; length < valid.length; length++) {
            assertEquals(List.of(), Ipv4Fragmenter.split(Arrays.copyOf(valid, length), 1450));
        }
        assertEquals(List.of(), Ipv4Fragmenter.split(frame(0x4000, 1500), 1450));
        assertEquals(List.of(), Ipv4Fragmenter.split(frame(0x1fff, 1500), 1450));
        valid[22]++;
        assertEquals(List.of(), Ipv4Fragmenter.split(valid, 1450));
    }
}
