package io.quorumlb.consensus.discovery;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.MemberKey;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Scales SRV weights to member weights. The heaviest target of each priority gets the default weight of a member, so
 * equal SRV weights give the same table whatever their value, and static members keep a comparable share.
 */
final class SrvWeights {
    private static final int FULL = 100;

    private final SortedMap<Integer, Integer> heaviest = new TreeMap<>();

    /** The smallest weight that is worth a slot, even if every other target had the full weight. */
    private final int floor;

    SrvWeights(Model model, Pool pool, SortedMap<MemberKey, DnsTarget> listed) {
        listed.values().forEach(target -> heaviest.merge(target.priority(), target.weight(), Math::max));
        long others = model.membersOf(pool.id()).stream()
                .filter(member -> member.discovery().isEmpty() || !listed.containsKey(member.key()))
                .mapToLong(Member::weight)
                .sum();
        floor = Math.clamp(Math.ceilDiv(others + (long) FULL * listed.size(), pool.slots()), 1, FULL);
    }

    /** Returns 1..100. Weight 0 next to larger ones means a very small share (RFC 2782). */
    int of(DnsTarget target) {
        int max = heaviest.getOrDefault(target.priority(), 0);
        return max == 0 ? FULL : Math.max(floor, (FULL * target.weight() + max / 2) / max);
    }
}
