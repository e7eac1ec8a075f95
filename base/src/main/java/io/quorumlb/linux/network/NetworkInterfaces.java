package io.quorumlb.linux.network;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;

/** Network interfaces of this network namespace. */
public final class NetworkInterfaces {
    private NetworkInterfaces() {}

    /**
     * Returns the index of an interface.
     *
     * @param name interface name, for example {@code hcif-p2}
     * @throws LinuxException if there is no such interface
     */
    public static int index(String name) throws LinuxException {
        return Libc.ifNametoindex(name);
    }
}
