package io.quorumlb.linux;

/**
 * Names of the error numbers that the system calls in this package can return (asm-generic/errno.h, the same on x86 and
 * ARM).
 */
public final class Errno {
    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int EINTR = 4;
    public static final int EAGAIN = 11;
    public static final int ENOMEM = 12;
    public static final int EACCES = 13;
    public static final int EBUSY = 16;
    public static final int EEXIST = 17;
    public static final int ENODEV = 19;
    public static final int EINVAL = 22;
    public static final int ENFILE = 23;
    public static final int EPROTO = 71;
    public static final int EOPNOTSUPP = 95;
    public static final int EAFNOSUPPORT = 97;
    public static final int EADDRINUSE = 98;
    public static final int EADDRNOTAVAIL = 99;
    public static final int ENOBUFS = 105;

    private Errno() {}

    static String describe(int errno) {
        String name = switch (errno) {
            case EPERM -> "EPERM, not permitted";
            case ENOENT -> "ENOENT, no such object or kernel module";
            case EINTR -> "EINTR, interrupted";
            case 6 -> "ENXIO, the interface is gone";
            case EAGAIN -> "EAGAIN, timed out";
            case ENOMEM -> "ENOMEM, out of memory";
            case EACCES -> "EACCES, permission denied";
            case EBUSY -> "EBUSY, busy";
            case EEXIST -> "EEXIST, already exists";
            case ENODEV -> "ENODEV, no such interface";
            case EINVAL -> "EINVAL, invalid argument";
            case ENFILE -> "ENFILE, too many open files in the system";
            case 24 -> "EMFILE, too many open files in this process";
            case EPROTO -> "EPROTO, malformed response";
            case 93 -> "EPROTONOSUPPORT, protocol not supported";
            case EOPNOTSUPP -> "EOPNOTSUPP, operation not supported";
            case EAFNOSUPPORT -> "EAFNOSUPPORT, address family not supported";
            case 100 -> "ENETDOWN, the interface is down";
            case EADDRNOTAVAIL -> "EADDRNOTAVAIL, the host lacks the address";
            case 101 -> "ENETUNREACH, no route";
            case ENOBUFS -> "ENOBUFS, no buffer space";
            default -> "see errno(3)";
        };
        return "errno " + errno + " (" + name + ")";
    }
}
