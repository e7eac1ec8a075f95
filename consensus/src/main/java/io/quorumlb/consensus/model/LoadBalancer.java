package io.quorumlb.consensus.model;

import io.quorumlb.net.IpAddress;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A named group of VIPs. Only listeners that name the load balancer may listen on them.
 *
 * @param id 1..65535, assigned by the state machine
 * @param name unique among load balancers
 * @param vips one address, or one of each address family
 * @param state whether the nodes announce the VIPs
 * @param description free text, 0..{@value #DESCRIPTION_MAX} printable characters
 * @param overflow the other clusters that may send traffic for the VIPs
 * @param meta labels and the revision of the last change
 */
@RecordBuilder
public record LoadBalancer(
        int id,
        String name,
        SortedSet<IpAddress> vips,
        State state,
        String description,
        Overflow overflow,
        ObjectMeta meta)
        implements ConfigObject, LoadBalancerBuilder.With {
    /** Maximum description length in characters. */
    public static final int DESCRIPTION_MAX = 255;

    /** Whether clients can reach a load balancer. */
    public enum State {
        /** The nodes announce the VIPs that they can serve. */
        ENABLED,
        /** No node announces the VIPs. The switches keep forwarding packets that still arrive. */
        DISABLED
    }

    /** Validates the name, the addresses and the description. */
    public LoadBalancer {
        ObjectName.require("load balancer name", name);
        vips = Collections.unmodifiableSortedSet(new TreeSet<>(vips));
        long families = vips.stream().map(IpAddress::family).distinct().count();
        if (vips.isEmpty() || families < vips.size()) {
            throw new IllegalArgumentException(
                    "load balancer %s has VIPs %s: one address, or one per address family, expected"
                            .formatted(name, vips));
        }
        requireDescription(description);
    }

    /** Creates a load balancer that accepts no overflow. */
    public LoadBalancer(
            int id, String name, SortedSet<IpAddress> vips, State state, String description, ObjectMeta meta) {
        this(id, name, vips, state, description, Overflow.NONE, meta);
    }

    /** Returns true if the nodes accept tunnelled traffic for the VIPs. Disabling the load balancer ends that. */
    public boolean acceptsOverflow() {
        return state == State.ENABLED && !overflow.senders().isEmpty();
    }

    /**
     * Returns the description if it is valid.
     *
     * @throws IllegalArgumentException naming the length and the limit
     */
    public static String requireDescription(String description) {
        if (description.length() > DESCRIPTION_MAX || description.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "load balancer description of %d characters: 0..%d without control characters expected"
                            .formatted(description.length(), DESCRIPTION_MAX));
        }
        return description;
    }

    /** Returns the VIPs for display, for example {@code 10.99.0.10, fd00:99::10}. */
    public String addresses() {
        return vips.stream().map(IpAddress::toString).collect(Collectors.joining(", "));
    }
}
