package io.quorumlb.node.probe;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** The raw bytes of a TCP connection. */
final class PlainStream implements ProbeStream {
    /** The maximum number of bytes that a node reads from a member in one probe. */
    private static final int READ_MAX = 256 * 1024;

    private final Socket socket;
    private Deadline deadline;
    private int read;
    private boolean timedOut;
    private boolean ended;

    PlainStream(Socket socket, Deadline deadline) {
        this.socket = socket;
        this.deadline = deadline;
    }

    /** Returns true if a read has failed because the member was too slow or sent too much. */
    boolean isExhausted() {
        return timedOut || read >= READ_MAX;
    }

    /** Returns true if the member has closed its side. */
    boolean hasEnded() {
        return ended;
    }

    /** Replaces the deadline of later reads. */
    void extend(Deadline next) {
        deadline = next;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    @Override
    public int read(byte[] into) throws IOException {
        if (read >= READ_MAX) {
            throw new ProbeFailure("response is incomplete after %d KiB".formatted(READ_MAX / 1024));
        }
        try {
            socket.setSoTimeout(deadline.remainingMillis());
            int length = socket.getInputStream().read(into);
            read += Math.max(0, length);
            ended = length < 0;
            return length;
        } catch (SocketTimeoutException _) {
            timedOut = true;
            throw new ProbeFailure(
                    ProbeFailure.Kind.TIMEOUT,
                    "no response within %d ms".formatted(deadline.limit().toMillis()));
        }
    }
}
