package io.quorumlb.service;

import java.util.Locale;

/** The names that HAProxy, nginx and IPVS give their balancing methods. */
public final class BalanceNames {
    private BalanceNames() {}

    /**
     * Returns our name for a method, or else the text.
     *
     * @throws IllegalArgumentException with the alternative, for a method that is no value of this setting
     */
    public static String translate(String name) {
        return switch (name.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "")) {
            case "leastconn", "lc", "wlc" -> "least-connections";
            case "roundrobin", "staticrr", "rr", "wrr", "random" ->
                throw new IllegalArgumentException(
                        "unknown value '%s'; omit it: the default, hash, spreads connections by weight as round robin does"
                                .formatted(name));
            case "source", "iphash", "sh" ->
                throw new IllegalArgumentException(
                        "unknown value '%s'; to keep a client on one member, set the hash source-address or an affinity timeout"
                                .formatted(name));
            default -> name;
        };
    }
}
