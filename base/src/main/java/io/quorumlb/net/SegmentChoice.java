package io.quorumlb.net;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Selects the segment of a member that names none. Nodes and clients use the same rule.
 *
 * @param segments all segments; their prefixes do not overlap
 */
public record SegmentChoice(List<Candidate> segments) {
    private static final int LISTED_MAX = 5;

    /**
     * A segment.
     *
     * @param routed the address families for which it has a router
     * @param ownRouters true for a routed segment, in which each node has its own router
     */
    public record Candidate(String name, List<InterfacePrefix> prefixes, List<IpFamily> routed, boolean ownRouters) {
        private boolean contains(IpAddress address) {
            return prefixes.stream().anyMatch(prefix -> prefix.contains(address));
        }

        @Override
        public String toString() {
            return "%s (%s)"
                    .formatted(
                            name,
                            prefixes.stream().map(InterfacePrefix::toString).collect(Collectors.joining(", ")));
        }
    }

    /** Copies the list. */
    public SegmentChoice {
        segments = List.copyOf(segments);
    }

    /**
     * Returns the segment that contains the address, or else the one whose router leads to it; empty if none or several
     * fit.
     *
     * @param vips select among several segments with a router: the only one that contains any of them wins
     */
    public Optional<String> find(IpAddress member, List<IpAddress> vips) {
        return segments.stream()
                .filter(segment -> segment.contains(member))
                .findFirst()
                .or(() -> only(routed(member).stream()
                        .filter(segment -> vips.stream().anyMatch(segment::contains))
                        .toList()))
                .or(() -> only(routed(member)))
                .map(Candidate::name);
    }

    private List<Candidate> routed(IpAddress member) {
        return segments.stream()
                .filter(segment -> segment.routed().contains(member.family()))
                .toList();
    }

    private static Optional<Candidate> only(List<Candidate> candidates) {
        return candidates.size() == 1 ? Optional.of(candidates.getFirst()) : Optional.empty();
    }

    /**
     * Returns the reason why {@link #find} has no result, and the next step.
     */
    public String describeFailure(IpAddress member) {
        if (segments.isEmpty()) {
            return "the cluster has no segment for member %s yet: check 'lbctl cluster status', or run 'lbctl segment create'"
                    .formatted(member);
        }
        if (!routed(member).isEmpty()) {
            return "member %s is in no segment, and several segments have a router: select one of %s with the field segment or --segment"
                    .formatted(member, describe(routed(member)));
        }
        if (segments.stream().allMatch(Candidate::ownRouters)) {
            return "routed segment %s has no %s prefix for member %s: add one with 'lbctl segment set', and a gateway for each node"
                    .formatted(describe(segments), member.family().label(), member);
        }
        return ("member %s is outside %s, and no segment has an %s router: correct the address, or run"
                        + " 'lbctl segment set %s --router ADDRESS'")
                .formatted(
                        member,
                        describe(segments),
                        member.family().label(),
                        segments.size() == 1 ? segments.getFirst().name() : "SEGMENT");
    }

    private static String describe(List<Candidate> candidates) {
        return candidates.stream().limit(LISTED_MAX).map(Candidate::toString).collect(Collectors.joining(", "))
                + (candidates.size() > LISTED_MAX ? " and %d more".formatted(candidates.size() - LISTED_MAX) : "");
    }
}
