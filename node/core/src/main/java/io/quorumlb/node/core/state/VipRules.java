package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.IpPrefix;
import java.util.List;

/**
 * What the configuration says of addresses that may become VIPs.
 *
 * @param prefixes networks that VIPs come from; empty if they may come from anywhere
 */
public record VipRules(List<IpPrefix> prefixes) {
    /** Says nothing. */
    public static final VipRules NONE = new VipRules(List.of());

    /** Copies the list. */
    public VipRules {
        prefixes = List.copyOf(prefixes);
    }
}
