package io.quorumlb.linux.conntrack;

import io.quorumlb.linux.LinuxException;
import io.quorumlb.linux.netlink.Netlink;

/** Opens netfilter sockets. A socket reaches the conntrack table of the network namespace in which it was opened. */
@FunctionalInterface
public interface ConntrackSockets {
    /** The network namespace of the calling thread. */
    ConntrackSockets LOCAL = Netlink::openNetfilter;

    /** Returns a new socket, which the caller closes. */
    int open() throws LinuxException;
}
