package io.quorumlb.linux.system;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;

/**
 * The kernel's {@code CLOCK_BOOTTIME}: monotonic, and unlike the JVM's clock it keeps running while the host is
 * suspended.
 */
public final class BootTime {
    private BootTime() {}

    /** Returns nanoseconds since an arbitrary origin; only differences are meaningful. */
    public static long nanos() {
        try {
            return Libc.clockGettime(Libc.CLOCK_BOOTTIME);
        } catch (LinuxException e) {
            throw new IllegalStateException("the kernel does not support CLOCK_BOOTTIME", e);
        }
    }
}
