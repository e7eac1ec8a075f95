package io.quorumlb.linux.conntrack;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;

/** A socket that is closed at most once. */
final class OwnedSocket implements AutoCloseable {
    /** Prepares a new socket. */
    @FunctionalInterface
    interface Setup {
        void apply(int socket) throws LinuxException;
    }

    private int descriptor;

    OwnedSocket(ConntrackSockets sockets, Setup setup) throws LinuxException {
        descriptor = sockets.open();
        try {
            setup.apply(descriptor);
        } catch (LinuxException failed) {
            Libc.close(descriptor);
            throw failed;
        }
    }

    /** Returns the file descriptor; -1, on which every call fails, once it is closed. */
    int descriptor() {
        return descriptor;
    }

    @Override
    public void close() {
        int open = descriptor;
        descriptor = -1;
        try {
            if (open >= 0) {
                Libc.close(open);
            }
        } catch (LinuxException _) {
            // Linux releases the descriptor even if close fails.
        }
    }
}
