package io.quorumlb.ovs.sourcenat.peer;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.connection.ConnectionEntry;

/**
 * A client entry as one controller describes it to another.
 *
 * @param pool the pool's ID
 * @param member the member's ID
 */
public record ClientCopy(int pool, IpAddress client, int member) {
    private static final int POOL_MAX = 0xffff;
    private static final int MEMBER_MAX = (1 << ConnectionEntry.MEMBER_BITS) - 1;

    /** Checks the ranges. */
    public ClientCopy {
        if (pool < 1 || pool > POOL_MAX || member < 1 || member > MEMBER_MAX) {
            throw new IllegalArgumentException(
                    "pool must be 1..%d and member 1..%d, got %d and %d".formatted(POOL_MAX, MEMBER_MAX, pool, member));
        }
    }
}
