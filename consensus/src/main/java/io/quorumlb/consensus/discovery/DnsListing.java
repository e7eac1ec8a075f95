package io.quorumlb.consensus.discovery;

import io.quorumlb.maglev.MemberKey;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The leader's knowledge of a DNS name. A member that is neither listed nor gone stays as it is.
 *
 * @param listed the addresses of the recent responses
 * @param gone the addresses that all responses have lacked for the source's hold time
 * @param problem the error or warning of the last query; empty if it had none
 */
public record DnsListing(SortedMap<MemberKey, DnsTarget> listed, SortedSet<MemberKey> gone, String problem) {
    public DnsListing {
        listed = Collections.unmodifiableSortedMap(new TreeMap<>(listed));
        gone = Collections.unmodifiableSortedSet(new TreeSet<>(gone));
    }

    /** Returns the listing of a name whose records are unknown. */
    public static DnsListing unknown(String problem) {
        return new DnsListing(new TreeMap<>(), new TreeSet<>(), problem);
    }
}
