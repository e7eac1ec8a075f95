package io.quorumlb.consensus.pool;

import io.quorumlb.consensus.model.AdminState;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration of a pool's members at the time when a generation was committed.
 *
 * @param members by ID, including retired ones; empty if the pool had none or an older version committed the generation
 */
public record PoolSettings(SortedMap<Integer, MemberSettings> members) {
    /** No settings are known. */
    public static final PoolSettings NONE = new PoolSettings(new TreeMap<>());

    /**
     * The settings of one member.
     *
     * @param admin the administrative state
     * @param ceiling the upper bound of the effective weight
     */
    public record MemberSettings(int weight, AdminState admin, int ceiling) {}

    public PoolSettings {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    /** Returns true if the member was retired or absent. */
    public boolean isDeleted(int member) {
        MemberSettings configured = members.get(member);
        return configured == null || configured.admin() == AdminState.RETIRED;
    }

    /** Returns true if an operator had taken the member out of traffic without deleting it. */
    public boolean isDrained(int member) {
        MemberSettings configured = members.get(member);
        return configured != null
                && configured.admin() != AdminState.RETIRED
                && (configured.admin() != AdminState.ENABLED || configured.weight() == 0 || configured.ceiling() == 0);
    }
}
