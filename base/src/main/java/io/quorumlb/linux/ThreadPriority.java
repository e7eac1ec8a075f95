package io.quorumlb.linux;

/** How much a thread gets of a processor that others want as well. */
public final class ThreadPriority {
    /** A tenth of what a usual thread gets. */
    private static final int NICE = 10;

    private ThreadPriority() {}

    /** Gives the calling thread less, for good; it must be one of the system's. Threads that it starts inherit that. */
    public static void lower() throws LinuxException {
        Libc.setpriority(NICE);
    }
}
