package io.quorumlb.consensus.model;

import io.quorumlb.net.InvalidFieldException;
import java.time.Duration;

/** The timeouts of a {@link Pool}, with their limits. The datapath counts them in whole seconds. */
public enum PoolTimeout {
    TCP_IDLE("tcp_idle_timeout", 10, Duration.ofHours(24)),
    UDP_IDLE("udp_idle_timeout", 10, Duration.ofHours(24)),
    /** Limited by the 16 bits of an OpenFlow idle timeout. */
    AFFINITY("affinity_timeout", 1, Duration.ofHours(18)),
    /** At the upper limit, the leader's margin still covers clock rates that differ by 5 %. */
    LEASE("lease", 2, Duration.ofSeconds(30)),
    HOST("host_timeout", 1, Duration.ofHours(1));

    /** The default of {@link Pool#tcpIdleTimeout}. */
    public static final Duration TCP_IDLE_DEFAULT = Duration.ofHours(1);

    /** The default of {@link Pool#udpIdleTimeout}. */
    public static final Duration UDP_IDLE_DEFAULT = Duration.ofSeconds(60);

    /** The default of {@link Pool#lease}, and the only length in release 1.0.0. */
    public static final Duration LEASE_DEFAULT = Duration.ofSeconds(3);

    /** The default of {@link Pool#hostTimeout}. TCP survives a server that is frozen for a snapshot or a migration. */
    public static final Duration HOST_DEFAULT = Duration.ofSeconds(30);

    /** The same for a single-primary pool, whose clients must not wait for a dead primary. */
    public static final Duration PRIMARY_HOST_DEFAULT = Duration.ofSeconds(2);

    private final String field;
    private final int minSeconds;
    private final Duration max;

    PoolTimeout(String field, int minSeconds, Duration max) {
        this.field = field;
        this.minSeconds = minSeconds;
        this.max = max;
    }

    /**
     * Returns the value.
     *
     * @throws IllegalArgumentException if it is outside the limits or not a whole number of seconds
     */
    public Duration require(Duration value) {
        boolean whole = value.toNanosPart() == 0;
        if (!whole || value.toSeconds() < minSeconds || value.compareTo(max) > 0) {
            String text = whole ? value.toSeconds() + "s" : value.toMillis() + "ms";
            throw new InvalidFieldException(
                    field,
                    "%s %s is invalid: use whole seconds in %ds..%s, or 0 %s"
                            .formatted(
                                    field,
                                    text,
                                    minSeconds,
                                    max.toHours() > 0 ? max.toHours() + "h" : max.toSeconds() + "s",
                                    this == AFFINITY ? "to turn it off" : "for the default"));
        }
        return value;
    }
}
