package io.quorumlb.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ArrayOrderTest {
    @Test
    void agreesWithByteBufferInBothOrders() {
        var random = new Random(1);
        for (ByteOrder order : List.of(ByteOrder.LITTLE_ENDIAN, ByteOrder.BIG_ENDIAN)) {
            ArrayOrder numbers = ArrayOrder.of(order);
            for (int round = 0; round < 100; round++) {
                long value = random.nextLong();
                byte[] expected = ByteBuffer.allocate(15)
                        .order(order)
                        .putShort(1, (short) value)
                        .putInt(3, (int) value)
                        .putLong(7, value)
                        .array();
                byte[] written = new byte[expected.length];
                numbers.putLong(written, 7, value);
                numbers.putInt(written, 3, (int) value);
                numbers.putShort(written, 1, (int) value);
                assertArrayEquals(expected, written);
                assertEquals(value & 0xffff, numbers.getUnsignedShort(expected, 1));
                assertEquals((int) value, numbers.getInt(expected, 3));
                assertEquals(value, numbers.getLong(expected, 7));
            }
        }
    }
}
