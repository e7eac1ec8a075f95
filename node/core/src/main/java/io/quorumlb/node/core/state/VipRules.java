package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.IpPrefix;
import java.util.List;

/**
 * The configured restrictions on VIP addresses.
 *
 * @param prefixes the allowed prefixes; empty allows any address
 */
public record VipRules(List<IpPrefix> prefixes) {
    /** Allows any address. */
    public static final VipRules NONE = new VipRules(List.of());

    public VipRules {
        prefixes = List.copyOf(prefixes);
    }
}
