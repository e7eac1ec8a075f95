package io.quorumlb.node.core.discovery.state;

import io.quorumlb.consensus.discovery.DnsTarget;
import io.quorumlb.maglev.MemberKey;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The result of resolving a pool's DNS name. */
public sealed interface DnsResult {
    /**
     * The name has addresses.
     *
     * @param targets not empty
     * @param ttl the shortest TTL of the records that led to them
     * @param warning describes the records that were skipped; empty if there are none
     */
    record Resolved(SortedMap<MemberKey, DnsTarget> targets, Duration ttl, String warning) implements DnsResult {
        public Resolved {
            targets = Collections.unmodifiableSortedMap(new TreeMap<>(targets));
        }
    }

    /**
     * The name has these addresses, and possibly others that the server left out.
     *
     * @param targets not empty
     */
    record Partial(SortedMap<MemberKey, DnsTarget> targets, String reason) implements DnsResult {
        public Partial {
            targets = Collections.unmodifiableSortedMap(new TreeMap<>(targets));
        }
    }

    /** The query failed, or the name has no usable records. The same failure always has the same reason. */
    record Failed(String reason) implements DnsResult {}
}
