package io.quorumlb.lbctl.output;

import io.quorumlb.proto.v1.Pool;

/** Resolves the timeouts of a pool, which the API leaves unset at their defaults. */
public final class PoolTimeouts {
    public static final int TCP_IDLE_DEFAULT_MILLIS = 3_600_000;
    public static final int UDP_IDLE_DEFAULT_MILLIS = 60_000;

    /** The length of a single-primary pool's lease. */
    public static final int LEASE_DEFAULT_MILLIS = 3000;

    private static final int HOST_DEFAULT_MILLIS = 30_000;
    private static final int PRIMARY_HOST_DEFAULT_MILLIS = 2000;

    private PoolTimeouts() {}

    /** Returns the TCP idle timeout in effect. */
    public static int tcpIdleMillis(Pool pool) {
        return pool.getTcpIdleTimeoutMillis() == 0 ? TCP_IDLE_DEFAULT_MILLIS : pool.getTcpIdleTimeoutMillis();
    }

    /** Returns the host timeout in effect. */
    public static int hostMillis(Pool pool) {
        int otherwise = pool.getSinglePrimary() ? PRIMARY_HOST_DEFAULT_MILLIS : HOST_DEFAULT_MILLIS;
        return pool.getHostTimeoutMillis() == 0 ? otherwise : pool.getHostTimeoutMillis();
    }

    /** Returns the UDP idle timeout in effect. */
    public static int udpIdleMillis(Pool pool) {
        return pool.getUdpIdleTimeoutMillis() == 0 ? UDP_IDLE_DEFAULT_MILLIS : pool.getUdpIdleTimeoutMillis();
    }
}
