package io.quorumlb.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * A CRC-32C at the end of a small file, in a form that the file's other readers skip.
 *
 * <p>The checksum is optional. A writer that does not know it, such as an earlier release, replaces the whole
 * file and so never leaves a stale one.
 */
public enum FileChecksum {
    /** The comment line {@code #crc32c=1a2b3c4d}. */
    TEXT(""),
    /** That line as field 2047 of a protobuf message: the prefix is the tag and the length. */
    PROTOBUF("fa7f11");

    private static final String MARKER = "#crc32c=";
    private static final int LINE_BYTES = 17;

    private final String prefixHex;

    FileChecksum(String prefixHex) {
        this.prefixHex = prefixHex;
    }

    /** Returns the content followed by its checksum. */
    public byte[] add(byte[] content) {
        var crc = new CRC32C();
        crc.update(content);
        String line = MARKER + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
        return ByteBuffer.allocate(content.length + size())
                .put(content)
                .put(HexFormat.of().parseHex(prefixHex))
                .put(line.getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    /**
     * Returns a file's content without its checksum.
     *
     * @throws DamagedFileException if the file has a checksum that does not match
     */
    public byte[] read(Path file) throws IOException {
        return content(file, Files.readAllBytes(file));
    }

    /**
     * Appends the checksum to a file that has content but no complete checksum. Another thread may replace the file by
     * a rename meanwhile, because one descriptor reads and writes. Forces nothing: a lost checksum is no damage.
     *
     * @throws DamagedFileException if the file has a checksum that does not match
     */
    public void appendTo(Path file) throws IOException {
        // A reserve must not reuse the replaced file while it is open here.
        synchronized (ReservedFiles.reserveOf(file).map(Object.class::cast).orElse(file)) {
            append(file);
        }
    }

    private void append(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            byte[] stored = Channels.newInputStream(channel).readAllBytes();
            byte[] content = content(file, stored);
            byte[] complete = add(content);
            if (content.length > 0 && !Arrays.equals(stored, complete)) {
                channel.write(ByteBuffer.wrap(complete, content.length, size()), content.length);
            }
        }
    }

    private int size() {
        return prefixHex.length() / 2 + LINE_BYTES;
    }

    private byte[] content(Path file, byte[] stored) throws DamagedFileException {
        // A crash during the append leaves the beginning of the checksum, possibly followed by zeros.
        int written = stored.length;
        while (written > 0 && stored[written - 1] == 0) {
            written--;
        }
        for (int end = Math.max(1, stored.length - size()); end < written; end++) {
            byte[] content = Arrays.copyOf(stored, end);
            if (Arrays.equals(stored, end, written, add(content), end, written)) {
                return content;
            }
        }
        if (new String(stored, StandardCharsets.ISO_8859_1).startsWith(MARKER, stored.length - LINE_BYTES)) {
            throw new DamagedFileException(
                    "%s is damaged: checksum mismatch in bytes 0 to %d".formatted(file, stored.length - 1));
        }
        return written > 0 && stored.length - written <= size() ? Arrays.copyOf(stored, written) : stored;
    }
}
