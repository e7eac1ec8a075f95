package io.quorumlb.consensus.model;

import io.quorumlb.maglev.MemberKey;

/**
 * The DNS state of a member that comes from its pool's {@link DnsSource}. It is separate from the administrative state,
 * so an operator's drain survives every change in DNS.
 *
 * @param priority the SRV priority; the lowest value is preferred, and address records have 0
 */
public record Discovery(State state, int priority) {
    /** Whether DNS lets the member take traffic. */
    public enum State {
        /** Takes traffic while it is healthy. */
        ACTIVE,
        /** Drained while members with a preferred priority serve. */
        STANDBY,
        /** No longer in DNS: drained, and deleted at its deadline. */
        REMOVED
    }

    /** Returns the name of the discovered member with this address and port, for example {@code dns-10.20.0.2-80}. */
    public static String memberName(MemberKey key) {
        return "dns-%s-%d".formatted(key.address().toString().replace(':', '.'), key.port());
    }
}
