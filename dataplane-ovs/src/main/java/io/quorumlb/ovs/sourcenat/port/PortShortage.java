package io.quorumlb.ovs.sourcenat.port;

/**
 * The highest recent use of a destination's source ports, which the node cannot relieve.
 *
 * @param used the estimated number of ports that no new connection could take
 * @param ports the number of ports of all source addresses
 * @param remedy the change, besides more source addresses, that would help
 */
public record PortShortage(Destination destination, long used, long ports, Remedy remedy) {
    /** The cause of a shortage, by its remedy. */
    public enum Remedy {
        /** Closed TCP connections hold the ports, and this kernel cannot evict them. */
        NEWER_KERNEL,
        /** The same on the userspace datapath, or DNS or NTP flows there. */
        KERNEL_DATAPATH,
        /** Idle UDP flows hold the ports. */
        SHORTER_UDP_TIMEOUT,
        /** The ports are in use. */
        MORE_MEMBERS
    }

    public double ratio() {
        return (double) used / ports;
    }
}
