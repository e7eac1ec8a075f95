package io.quorumlb.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WordOrderTest {
    @Test
    void agreesWithByteBufferInBothOrders() {
        var random = new Random(1);
        for (ByteOrder order : List.of(ByteOrder.LITTLE_ENDIAN, ByteOrder.BIG_ENDIAN)) {
            WordOrder words = WordOrder.of(order);
            for (int round = 0; round < 100; round++) {
                long number = random.nextLong();
                ByteBuffer memory = ByteBuffer.allocate(Long.BYTES).order(order).putLong(0, number);
                int word = memory.getInt(0);

                assertEquals(memory.getChar(0), words.first(word));
                assertEquals(memory.getChar(2), words.second(word));
                assertEquals(word, words.join(memory.getChar(0), memory.getChar(2)));
                assertEquals(ByteBuffer.wrap(memory.array()).getInt(), words.network(word));
                assertEquals(number, words.joinWords(word, memory.getInt(4)));
                assertEquals(word, words.firstWord(number));
                assertEquals(memory.getInt(4), words.secondWord(number));
            }
        }
    }
}
