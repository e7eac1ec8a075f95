package io.quorumlb.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** The bytes that a file's readers accept after its content. A padded file keeps all the blocks of its spare file. */
public enum Padding {
    /** The file ends with its content. */
    NONE,
    /** Zeros. */
    ZEROS,
    /** Field 2047 of a protobuf message. */
    PROTOBUF;

    private static final short TAG = (short) 0xfa7f;
    private static final int LENGTH_BYTES = 5;

    /** Turns the zeros after the channel's position into padding. */
    void apply(FileChannel channel) throws IOException {
        long end = channel.position();
        long length = channel.size() - end - Short.BYTES - LENGTH_BYTES;
        if (this == PROTOBUF && length >= 0) {
            ByteBuffer header = ByteBuffer.allocate(Short.BYTES + LENGTH_BYTES).putShort(TAG);
            for (int i = 0; i < LENGTH_BYTES; i++) {
                header.put((byte) (((length >> (7 * i)) & 0x7f) | (i < LENGTH_BYTES - 1 ? 0x80 : 0)));
            }
            channel.write(header.flip(), end);
        } else if (this != ZEROS) {
            channel.truncate(end);
        }
    }
}
