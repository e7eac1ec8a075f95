package io.quorumlb.node.core.discovery.state;

import io.quorumlb.consensus.discovery.DnsListing;
import io.quorumlb.consensus.discovery.DnsTarget;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The leader's state for one pool's DNS name. A new leader starts without it, which can only delay a removal.
 *
 * @param askedAt the start of the query in flight, which identifies its result
 * @param queryAt the time of the next query, or at which the one in flight counts as failed
 * @param listing empty before the first result
 * @param missingSince the known addresses that the last response lacked, each with the first such response in a row
 * @param planAt the earliest time of the next plan
 * @param settled the inputs of the last plan, if it found nothing to do
 */
@RecordBuilder
public record NameWatch(
        DnsSource source,
        Optional<MonotonicTime> askedAt,
        MonotonicTime queryAt,
        Optional<DnsListing> listing,
        SortedMap<MemberKey, MonotonicTime> missingSince,
        MonotonicTime planAt,
        Optional<PlanInputs> settled)
        implements NameWatchBuilder.With {

    /**
     * Everything that a plan depends on.
     *
     * @param generations those of the pool and its linked pools
     */
    public record PlanInputs(
            long revision,
            List<Long> generations,
            String problem,
            DnsListing listing,
            SortedMap<Integer, Health> health) {}

    public NameWatch {
        missingSince = Collections.unmodifiableSortedMap(new TreeMap<>(missingSince));
    }

    /** Returns the state of a name whose first query is due. */
    public static NameWatch initial(DnsSource source, MonotonicTime now) {
        return new NameWatch(source, Optional.empty(), now, Optional.empty(), new TreeMap<>(), now, Optional.empty());
    }

    /**
     * Returns the state after a query. A failure or a partial result restarts the hold time of every address.
     *
     * @param members the addresses of the pool's discovered members that are not removed yet
     */
    public NameWatch after(DnsResult result, SortedSet<MemberKey> members, MonotonicTime now) {
        NameWatch idle = with().askedAt(Optional.empty())
                .queryAt(now.plus(source.ttlMin()))
                .build();
        return switch (result) {
            case DnsResult.Resolved resolved -> idle.merge(resolved, members, now);
            case DnsResult.Partial(var targets, String reason) ->
                idle.with()
                        .listing(Optional.of(new DnsListing(
                                listedWith(targets, members),
                                new TreeSet<>(),
                                reason + "; addresses may be missing, so no member is drained")))
                        .missingSince(new TreeMap<>())
                        .build();
            case DnsResult.Failed(String reason) ->
                idle.with()
                        .listing(Optional.of(DnsListing.unknown(reason + "; the members stay as they are")))
                        .missingSince(new TreeMap<>())
                        .build();
        };
    }

    private SortedMap<MemberKey, DnsTarget> listedWith(
            SortedMap<MemberKey, DnsTarget> targets, SortedSet<MemberKey> members) {
        SortedMap<MemberKey, DnsTarget> listed = new TreeMap<>();
        listing.ifPresent(earlier -> listed.putAll(earlier.listed()));
        listed.keySet().retainAll(members);
        listed.putAll(targets);
        return listed;
    }

    /** Some servers return a different subset each time, so an address stays listed for the hold time. */
    private NameWatch merge(DnsResult.Resolved response, SortedSet<MemberKey> members, MonotonicTime now) {
        SortedMap<MemberKey, DnsTarget> listed = listedWith(response.targets(), members);
        SortedMap<MemberKey, MonotonicTime> missing = new TreeMap<>();
        SortedSet<MemberKey> gone = new TreeSet<>();
        for (MemberKey key : members) {
            if (!response.targets().containsKey(key)) {
                MonotonicTime since = missingSince.getOrDefault(key, now);
                missing.put(key, since);
                if (now.reached(since.plus(source.hold()))) {
                    gone.add(key);
                    listed.remove(key);
                }
            }
        }
        return with().listing(Optional.of(new DnsListing(listed, gone, response.warning())))
                .missingSince(missing)
                .queryAt(missing.isEmpty() ? now.plus(source.refreshAfter(response.ttl())) : queryAt)
                .build();
    }
}
