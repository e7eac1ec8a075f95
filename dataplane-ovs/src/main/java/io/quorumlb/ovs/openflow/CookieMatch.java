package io.quorumlb.ovs.openflow;

/**
 * A filter on flow cookies.
 *
 * @param value required bits under the mask
 * @param mask bits to compare; 0 matches every flow
 */
public record CookieMatch(long value, long mask) {
    /** Matches every flow, ours or foreign. */
    public static final CookieMatch ANY = new CookieMatch(0, 0);
}
