package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.net.IpFamily;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options of {@code lbnode init} and {@code join} for a routed network.
 *
 * @param prefixes the segment's prefixes, IPv4 first; empty if they were not given
 * @param nodeAs this node's AS number
 */
record RoutedOptions(List<IpPrefix> prefixes, Optional<Long> nodeAs) {
    static final String ROUTED = "--routed";
    static final String NODE_AS = "--node-as";
    static final long DEFAULT_AS = 65_001;
    static final String NODE_AS_HELP =
            "On a routed network: this node's AS number in BIRD's configuration. Default: " + DEFAULT_AS + ".";
    private static final long AS_MAX = 0xffff_fffeL;

    static RoutedOptions parse(Optional<String> prefixes, Optional<String> nodeAs) {
        return new RoutedOptions(
                prefixes.map(RoutedOptions::parsePrefixes).orElse(List.of()), nodeAs.map(RoutedOptions::parseAs));
    }

    private static List<IpPrefix> parsePrefixes(String text) {
        try {
            List<IpPrefix> prefixes = Stream.of(text.split(",", -1))
                    .map(IpPrefix::parse)
                    .sorted(Comparator.comparing(IpPrefix::family))
                    .toList();
            List<IpFamily> families = prefixes.stream().map(IpPrefix::family).toList();
            if (!families.equals(List.of(IpFamily.IPV4)) && !families.equals(List.of(IpFamily.values()))) {
                throw new IllegalArgumentException(
                        "expected one IPv4 prefix and at most one IPv6 prefix, but got '%s'".formatted(text));
            }
            return prefixes;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("%s: %s".formatted(ROUTED, e.getMessage()), e);
        }
    }

    private static long parseAs(String text) {
        if (!text.matches("[1-9][0-9]{0,9}") || Long.parseLong(text) > AS_MAX) {
            throw new IllegalArgumentException(
                    "%s: '%s' is not an AS number; expected 1..%d".formatted(NODE_AS, text, AS_MAX));
        }
        return Long.parseLong(text);
    }

    /** Fails if an option was given, because the network is of another kind. */
    void requireAbsent() {
        if (!prefixes.isEmpty() || nodeAs.isPresent()) {
            throw new IllegalArgumentException(
                    "%s is for hosts with one interface on a routed network, and cannot be combined with --unused, --uplink or --segment"
                            .formatted(prefixes.isEmpty() ? NODE_AS : ROUTED));
        }
    }
}
