package io.quorumlb.linux;

/**
 * Names of the error numbers that the system calls in this package can return (asm-generic/errno.h, the same on x86 and
 * ARM).
 */
final class Errno {
    static final int EPERM = 1;
    static final int ENOENT = 2;
    static final int EINTR = 4;
    static final int EAGAIN = 11;
    static final int ENOMEM = 12;
    static final int EACCES = 13;
    static final int EBUSY = 16;
    static final int EEXIST = 17;
    static final int ENODEV = 19;
    static final int EPROTO = 71;
    static final int EOPNOTSUPP = 95;
    static final int EADDRINUSE = 98;
    static final int EADDRNOTAVAIL = 99;
    static final int ENOBUFS = 105;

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
            case 22 -> "EINVAL, invalid argument";
            case 23 -> "ENFILE, too many open files in the system";
            case 24 -> "EMFILE, too many open files in this process";
            case EPROTO -> "EPROTO, malformed response";
            case 93 -> "EPROTONOSUPPORT, protocol not supported";
            case EOPNOTSUPP -> "EOPNOTSUPP, operation not supported";
            case 97 -> "EAFNOSUPPORT, address family not supported";
            case 100 -> "ENETDOWN, the interface is down";
            case EADDRNOTAVAIL -> "EADDRNOTAVAIL, the host lacks the address";
            case 101 -> "ENETUNREACH, no route";
            case ENOBUFS -> "ENOBUFS, no buffer space";
            default -> "see errno(3)";
        };
        return "errno " + errno + " (" + name + ")";
    }
}
