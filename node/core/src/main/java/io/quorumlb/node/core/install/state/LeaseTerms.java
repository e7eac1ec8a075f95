package io.quorumlb.node.core.install.state;

import io.quorumlb.net.LeaseUpdate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of one renewal of the lease.
 *
 * @param generations the generation of each leased pool that the grants follow, by pool ID
 * @param lengths the length of each such pool's lease, by pool ID
 */
public record LeaseTerms(
        SortedMap<Integer, Long> generations, SortedMap<Integer, Duration> lengths, List<LeaseUpdate.Grant> grants) {
    public static final LeaseTerms NONE = new LeaseTerms(new TreeMap<>(), new TreeMap<>(), List.of());

    public LeaseTerms {
        generations = Collections.unmodifiableSortedMap(new TreeMap<>(generations));
        lengths = Collections.unmodifiableSortedMap(new TreeMap<>(lengths));
        grants = List.copyOf(grants);
    }
}
