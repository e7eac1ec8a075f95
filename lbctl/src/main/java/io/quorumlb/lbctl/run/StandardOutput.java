package io.quorumlb.lbctl.run;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** A UTF-8 stream that records why a write failed. A closed pipe is harmless, but a full disk is an error. */
public final class StandardOutput extends PrintStream {
    private final ErrorRecordingStream target;

    /** Creates a stream that writes to the target when it is flushed or its buffer is full. */
    public StandardOutput(OutputStream target) {
        this(new ErrorRecordingStream(target));
    }

    private StandardOutput(ErrorRecordingStream target) {
        super(target, false, StandardCharsets.UTF_8);
        this.target = target;
    }

    /** Returns true if the reader closed the pipe, as {@code head} does. */
    public boolean isBrokenPipe() {
        return target.reason.contains("Broken pipe");
    }

    private static final class ErrorRecordingStream extends FilterOutputStream {
        private String reason = "";

        ErrorRecordingStream(OutputStream target) {
            super(target);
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
