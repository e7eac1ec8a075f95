package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The parsed layout of a Raft log segment. Ratis writes a header and then, for each entry, its length, the entry and a
 * checksum. Segments are preallocated with zeros.
 *
 * @param entries the number of consecutive complete entries
 * @param last the offset of the last complete entry
 * @param end the offset after that entry
 * @param tail the kind of data at that offset
 */
record SegmentContent(int entries, int last, int end, Tail tail) {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = Integer.BYTES;
    private static final int LENGTH_BYTES_MAX = 5;

    /** The data after the last complete entry. */
    enum Tail {
        /** Only zeros. */
        NOTHING,
        /** A torn entry: at least its last byte was never written. */
        UNFINISHED,
        /** An entry that was written completely and corrupted later. */
        DAMAGED
    }

    static SegmentContent read(ByteBuffer bytes) {
        int written = bytes.limit();
        while (written > 0 && bytes.get(written - 1) == 0) {
            written--;
        }
        for (int i = 0; i < Math.min(written, HEADER.length); i++) {
            if (bytes.get(i) != HEADER[i]) {
                return new SegmentContent(0, 0, 0, Tail.DAMAGED);
            }
        }
        int at = HEADER.length;
        int last = at;
        int entries = 0;
        while (at < written) {
            int lengthBytes = lengthBytes(bytes, at);
            long end = at + lengthBytes + (long) length(bytes, at, lengthBytes) + CHECKSUM_BYTES;
            if (end > bytes.limit() || !hasValidChecksum(bytes, at, (int) end)) {
                return new SegmentContent(entries, last, at, written < end ? Tail.UNFINISHED : Tail.DAMAGED);
            }
            last = at;
            at = (int) end;
            entries++;
        }
        return new SegmentContent(entries, last, at, Tail.NOTHING);
    }

    /** Returns the term of the last complete entry; 0 if there is none. */
    long lastTerm(ByteBuffer bytes) throws IOException {
        if (entries == 0) {
            return 0;
        }
        int begin = last + lengthBytes(bytes, last);
        return LogEntryProto.parseFrom(bytes.slice(begin, end - CHECKSUM_BYTES - begin))
                .getTerm();
    }

    /** Returns the size of a varint: seven bits per byte, lowest first, with the high bit as continuation flag. */
    private static int lengthBytes(ByteBuffer bytes, int at) {
        int count = 1;
        while (count < LENGTH_BYTES_MAX && at + count < bytes.limit() && bytes.get(at + count - 1) < 0) {
            count++;
        }
        return count;
    }

    private static int length(ByteBuffer bytes, int at, int lengthBytes) {
        int length = 0;
        for (int i = 0; i < lengthBytes; i++) {
            length |= (bytes.get(at + i) & 0x7f) << (7 * i);
        }
        return length & Integer.MAX_VALUE;
    }

    private static boolean hasValidChecksum(ByteBuffer bytes, int at, int end) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(at, end - CHECKSUM_BYTES - at));
        return (int) checksum.getValue() == bytes.getInt(end - CHECKSUM_BYTES);
    }
}
