package io.quorumlb.node.limits;

import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * The state of a kernel limit.
 *
 * @param value the limit, positive
 * @param used the amount in use, or needed by the configuration; empty if the limit only affects speed, or has a
 *     report of its own
 * @param desired the value that the node sets if it may; 0 for a limit that it only watches
 */
public record LimitStatus(KernelLimit limit, long value, OptionalLong used, long desired) {
    /** The usage from which a limit is reported. */
    public static final double NEARLY_FULL = 0.8;

    /** Returns the used share of the limit, which is above 1 if the configuration does not fit. */
    public OptionalDouble usage() {
        return used.stream().mapToDouble(amount -> (double) amount / value).findFirst();
    }

    public boolean nearlyFull() {
        return usage().orElse(0) >= NEARLY_FULL;
    }

    /** Describes the usage, and the command that raises a sysctl to the desired value. */
    public String describe() {
        String usage = used.isPresent()
                ? "%d %s are needed, and the limit is %d (%s)"
                        .formatted(used.getAsLong(), limit.unit(), value, limit.setting())
                : "the limit of %s is %d".formatted(limit.unit(), value);
        return desired <= value
                ? usage
                : "%s; this node cannot raise it, so run 'sysctl -w %s=%d' on the host"
                        .formatted(usage, limit.setting(), desired);
    }
}
