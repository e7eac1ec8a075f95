package io.quorumlb.ovs.install;

/**
 * The cookie bits that mark a flow as ours. Groups have no cookie, so our group IDs look like the upper half of our
 * cookies.
 *
 * @param value bits that our cookies carry under the mask
 * @param mask bits to compare, not zero
 */
public record CookieOwner(long value, long mask) {
    /** Checks that the value lies within the mask. */
    public CookieOwner {
        if (mask == 0 || (value & ~mask) != 0) {
            throw new IllegalArgumentException("cookie owner value 0x" + Long.toHexString(value)
                    + " must lie within a non-zero mask, got mask 0x" + Long.toHexString(mask));
        }
    }

    /** Returns whether a group with this ID is ours. */
    public boolean ownsGroup(int group) {
        return owns((long) group << Integer.SIZE);
    }

    /** Returns whether a meter with this ID is ours. Meters share the ID range of groups. */
    public boolean ownsMeter(int meter) {
        return ownsGroup(meter);
    }

    /** Returns whether a flow with this cookie is ours. */
    public boolean owns(long cookie) {
        return (cookie & mask) == value;
    }
}
