package io.quorumlb.linux;

import java.io.Serial;
import java.util.Objects;

/** A system call failed. */
public final class LinuxException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String call;
    private final int errno;

    /**
     * Creates the exception for a failed call.
     *
     * @param call name of the call, for example {@code socket}
     * @param errno error number, positive
     */
    public LinuxException(String call, int errno) {
        super(call + " failed: " + Errno.describe(errno));
        this.call = call;
        this.errno = errno;
    }

    /** Returns the name of the call. */
    public String call() {
        return call;
    }

    /** Returns the error number. */
    public int errno() {
        return errno;
    }

    /** Returns true if the interface does not exist (ENODEV). */
    public boolean noInterface() {
        return errno == Errno.ENODEV;
    }

    /** Returns true if the process lacks the permission (EPERM or EACCES). */
    public boolean notPermitted() {
        return errno == Errno.EPERM || errno == Errno.EACCES;
    }

    /** Returns true if the kernel lacks memory or would exceed a memory limit (ENOMEM). */
    public boolean outOfMemory() {
        return errno == Errno.ENOMEM;
    }

    /** Returns the reason, never null. */
    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
