package io.quorumlb.consensus.raft;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The parsed layout of a Raft log segment. Ratis writes a header and then, for each entry, its length, the entry and a
 * checksum. Segments are preallocated with zeros.
 *
 * @param entries the consecutive complete entries, without length and checksum
 * @param end the offset after the last of them
 * @param written the offset after the last byte that is not zero
 * @param tail the kind of data at {@code end}
 */
record SegmentContent(List<ByteBuffer> entries, int end, int written, Tail tail) {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = Integer.BYTES;
    private static final int VARINT_BYTES_MAX = 9;
    private static final int SECTOR_BYTES = 512;
    private static final int TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;
    private static final int INDEX_TAG = LogEntryProto.INDEX_FIELD_NUMBER << 3;

    /** The data after the last complete entry. */
    enum Tail {
        /** Only zeros. */
        NOTHING,
        /** One torn entry: its end, or a whole sector of it, was never written. */
        UNFINISHED,
        /** Anything else. */
        DAMAGED
    }

    static SegmentContent read(ByteBuffer bytes) {
        int written = bytes.limit();
        while (written > 0 && bytes.get(written - 1) == 0) {
            written--;
        }
        List<ByteBuffer> entries = new ArrayList<>();
        for (int i = 0; i < Math.min(written, HEADER.length); i++) {
            if (bytes.get(i) != HEADER[i]) {
                return new SegmentContent(entries, i, written, Tail.DAMAGED);
            }
        }
        int at = HEADER.length;
        while (at < written) {
            ByteBuffer rest = bytes.slice(at, bytes.limit() - at);
            Optional<ByteBuffer> entry = takeEntry(rest);
            if (entry.isEmpty()) {
                Tail tail = isTorn(bytes.slice(at, written - at), at) ? Tail.UNFINISHED : Tail.DAMAGED;
                return new SegmentContent(entries, at, written, tail);
            }
            entries.add(entry.get());
            at += rest.position();
        }
        return new SegmentContent(entries, at, written, Tail.NOTHING);
    }

    /** Returns the term of the last complete entry; 0 if there is none. */
    long lastTerm() throws IOException {
        return entries.isEmpty()
                ? 0
                : LogEntryProto.parseFrom(entries.getLast()).getTerm();
    }

    /** Consumes the first entry; empty if it is incomplete or its checksum is wrong. */
    private static Optional<ByteBuffer> takeEntry(ByteBuffer bytes) {
        try {
            long length = takeVarint(bytes);
            if (length > bytes.remaining()) {
                return Optional.empty();
            }
            ByteBuffer entry = bytes.slice(bytes.position(), (int) length);
            int end = bytes.position() + entry.limit();
            return bytes.position(end).getInt() == checksum(bytes, end) ? Optional.of(entry) : Optional.empty();
        } catch (BufferUnderflowException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns true if the bytes are part of one entry. A damaged length can reach past all later entries, so it must
     * agree with the entry's own fields: the term, the index, and the length of the body.
     */
    private static boolean isTorn(ByteBuffer tail, int offset) {
        try {
            long end = takeVarint(tail) + tail.position();
            if (tail.limit() > end + CHECKSUM_BYTES) {
                return false;
            }
            int tag = tail.get();
            for (int optional : new int[] {TERM_TAG, INDEX_TAG}) {
                if (tag == optional) {
                    takeVarint(tail);
                    tag = tail.get();
                }
            }
            return takeVarint(tail) + tail.position() == end
                    && (tail.limit() <= end || endsInsideChecksum(tail, (int) end) || lacksSector(tail, offset));
        } catch (BufferUnderflowException _) {
            // The bytes end within the first fields.
            return true;
        }
    }

    private static boolean endsInsideChecksum(ByteBuffer tail, int end) {
        int present = tail.limit() - end;
        return ByteBuffer.allocate(CHECKSUM_BYTES)
                .putInt(checksum(tail, end))
                .slice(0, present)
                .equals(tail.slice(end, present));
    }

    /** A disk may store the sectors of one write in any order. */
    private static boolean lacksSector(ByteBuffer tail, int offset) {
        ByteBuffer zeros = ByteBuffer.allocate(SECTOR_BYTES);
        for (int at = Math.floorMod(-offset, SECTOR_BYTES); at + SECTOR_BYTES <= tail.limit(); at += SECTOR_BYTES) {
            if (tail.slice(at, SECTOR_BYTES).equals(zeros)) {
                return true;
            }
        }
        return false;
    }

    /** Consumes a varint: seven bits per byte, lowest first, with the high bit as continuation flag. Never negative. */
    private static long takeVarint(ByteBuffer bytes) {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            byte next = bytes.get();
            value |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                break;
            }
        }
        return value;
    }

    private static int checksum(ByteBuffer bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(0, length));
        return (int) checksum.getValue();
    }
}
