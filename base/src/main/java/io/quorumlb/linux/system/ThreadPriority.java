package io.quorumlb.linux.system;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;

/** Lowers the CPU scheduling priority of threads. */
public final class ThreadPriority {
    /** Gives about a tenth of a normal thread's CPU share. */
    private static final int NICE = 10;

    private ThreadPriority() {}

    /**
     * Permanently lowers the priority of the calling thread, which must be a platform thread. Threads that it starts
     * inherit the priority.
     */
    public static void lower() throws LinuxException {
        Libc.setpriority(NICE);
    }
}
