package io.quorumlb.consensus.model;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.MacAddress;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * A backend server in a pool: an address and a port.
 *
 * @param id 1..16777215, assigned by the state machine and reused only after all other IDs
 * @param poolId the member's pool
 * @param segmentId the segment that contains the address, or whose router leads to it
 * @param name unique in the pool
 * @param key address and port, unique in the pool and among all pools that forward by NAT
 * @param weight the relative share of the pool's slots, 0..1000
 * @param admin the administrative state
 * @param ceiling the upper bound of the effective weight, 0..{@code weight}; below the weight during a ramp
 * @param maxConnections the soft limit of open connections; 0 for that of the pool
 * @param staticMac a fixed MAC address that overrides ARP/ND; empty to resolve the address
 * @param priority the rank among the candidates of a single-primary pool, 0..{@value #PRIORITY_MAX}; the highest wins
 * @param discovery the DNS state; empty for a static member
 * @param replacedAfter for a member that was retired in favour of replacements, the last member ID assigned before
 *     them; otherwise 0
 * @param meta labels and the revision of the last change
 */
@RecordBuilder
public record Member(
        int id,
        int poolId,
        int segmentId,
        String name,
        MemberKey key,
        int weight,
        AdminState admin,
        int ceiling,
        int maxConnections,
        Optional<MacAddress> staticMac,
        int priority,
        Optional<Discovery> discovery,
        int replacedAfter,
        ObjectMeta meta)
        implements ConfigObject, MemberBuilder.With {
    /** The highest connection limit. */
    public static final int CONNECTIONS_MAX = 10_000_000;

    /** The maximum of {@link #priority}. */
    public static final int PRIORITY_MAX = 1000;

    /** Validates the name, the weight, the priority, the ceiling and the connection limit. */
    public Member {
        ObjectName.require("member name", name);
        if (priority < 0 || priority > PRIORITY_MAX) {
            throw new IllegalArgumentException(
                    "priority %d of member '%s' is outside 0..%d".formatted(priority, name, PRIORITY_MAX));
        }
        if (weight < 0 || weight > TableMember.WEIGHT_MAX) {
            throw new IllegalArgumentException(
                    "weight %d of member '%s' is outside 0..%d".formatted(weight, name, TableMember.WEIGHT_MAX));
        }
        if (ceiling < 0 || ceiling > weight) {
            throw new IllegalArgumentException(
                    "ceiling %d of member '%s' is outside 0..%d (its weight)".formatted(ceiling, name, weight));
        }
        requireLimit("max_connections", maxConnections, "member", name);
    }

    static void requireLimit(String field, int limit, String kind, String name) {
        if (limit < 0 || limit > CONNECTIONS_MAX) {
            throw new IllegalArgumentException(
                    "%s %d of %s '%s' is outside 0..%d".formatted(field, limit, kind, name, CONNECTIONS_MAX));
        }
    }

    /** Creates a member with no ceiling, connection limit, static MAC address or labels. */
    public Member(int id, int poolId, int segmentId, String name, MemberKey key, int weight, AdminState admin) {
        this(
                id,
                poolId,
                segmentId,
                name,
                key,
                weight,
                admin,
                weight,
                0,
                Optional.empty(),
                0,
                Optional.empty(),
                0,
                ObjectMeta.NONE);
    }

    /** Returns true if the member is enabled and has a weight, so it receives traffic when healthy. */
    public boolean acceptsTraffic() {
        return effectiveAdmin() == AdminState.ENABLED && weight > 0;
    }

    /** Returns the administrative state, or drained if DNS keeps an enabled member out of traffic. */
    public AdminState effectiveAdmin() {
        return admin == AdminState.ENABLED && discovery.isPresent() && !is(Discovery.State.ACTIVE)
                ? AdminState.DRAINED
                : admin;
    }

    /** Returns true if the member was discovered and is in this state. */
    public boolean is(Discovery.State state) {
        return discovery.isPresent() && discovery.get().state() == state;
    }

    /** Returns true if the member was deleted and remains only in the base of the table. */
    public boolean retired() {
        return admin == AdminState.RETIRED;
    }

    /** Returns a copy with the given weight, and the ceiling reset to that weight. */
    @Override
    public Member withWeight(int newWeight) {
        return with().weight(newWeight).ceiling(newWeight).build();
    }

    /** Returns a copy with the given IDs, and the ceiling reset to the weight. */
    public Member withIds(int newId, int pool, int segment) {
        return with().id(newId).poolId(pool).segmentId(segment).ceiling(weight).build();
    }

    /** Returns true if the member may get traffic and probes. A deleted one does while it waits for its replacement. */
    public boolean mayServe() {
        return !retired() || replacedAfter() > 0;
    }
}
