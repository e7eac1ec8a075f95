package io.quorumlb.lbctl.run;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** A UTF-8 stream that records why a write failed. A closed pipe is harmless, but a full disk is an error. */
public final class StandardOutput extends PrintStream {
    private final Noting to;

    /** Creates a stream that writes to the target when it is flushed or its buffer is full. */
    public StandardOutput(OutputStream to) {
        this(new Noting(to));
    }

    private StandardOutput(Noting to) {
        super(to, false, StandardCharsets.UTF_8);
        this.to = to;
    }

    /** Returns true if the reader closed the pipe, as {@code head} does. */
    public boolean readerHasLeft() {
        return to.reason.contains("Broken pipe");
    }

    private static final class Noting extends FilterOutputStream {
        private String reason = "";

        Noting(OutputStream to) {
            super(to);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                reason = String.valueOf(e.getMessage());
                throw e;
            }
        }
    }
}
