package io.quorumlb.linux;

/** The kernel's clock that never steps and goes on while the machine sleeps, which that of the JVM does not. */
public final class BootTime {
    private BootTime() {}

    /** Returns nanoseconds since some moment before the machine's start; only differences count. */
    public static long nanos() {
        try {
            return Libc.clockGettime(Libc.CLOCK_BOOTTIME);
        } catch (LinuxException e) {
            throw new IllegalStateException("the kernel has no such clock", e);
        }
    }
}
