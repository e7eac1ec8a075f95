package io.quorumlb.testing;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** Damages a file one bit at a time. */
public final class BitFlips {
    private BitFlips() {}

    /** Checks the result of damage in the byte at an offset. */
    public interface Check {
        void run(int offset) throws Exception;
    }

    /** Runs the check for every bit of the file, and restores the file. */
    public static void forEach(Path file, Check check) throws IOException {
        byte[] original = Files.readAllBytes(file);
        assertNotEquals(0, original.length, file::toString);
        for (int bit = 0; bit < original.length * Byte.SIZE; bit++) {
            overwrite(file, flipped(original, bit));
            try {
                check.run(bit / Byte.SIZE);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("bit %d of %s: %s".formatted(bit, file, e), e);
            }
        }
        overwrite(file, original);
    }

    /** Returns a copy with one bit inverted. */
    public static byte[] flipped(byte[] bytes, int bit) {
        byte[] copy = bytes.clone();
        copy[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        return copy;
    }

    /** Does not empty the file first, after which ext4 would flush it. */
    private static void overwrite(Path file, byte[] bytes) throws IOException {
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(bytes);
            out.setLength(bytes.length);
        }
    }
}
