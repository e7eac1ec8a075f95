package io.quorumlb.lbctl.object;

import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.proto.v1.Segment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the segment for a member's address, so that the user need not name it. */
public final class SegmentFinder {
    private final List<Segment> segments;

    private SegmentFinder(List<Segment> segments) {
        this.segments = segments;
    }

    /** Reads the cluster's segments. */
    public static SegmentFinder read(Session session) {
        return new SegmentFinder(session.read(ObjectPages.segments()).getSegmentsList());
    }

    /**
     * Returns the name of the segment that contains the address, or else of the segment whose router leads to it.
     *
     * @param vip selects among several segments with a router: the one that contains it wins
     * @throws CommandFailure if no segment fits, or several do
     */
    public String find(IpAddress member, Optional<IpAddress> vip) {
        List<Segment> routed = segments.stream()
                .filter(segment ->
                        !(member.family() == IpFamily.IPV4 ? segment.getRouter() : segment.getRouter6()).isEmpty())
                .toList();
        return containing(segments, member)
                .or(() -> vip.flatMap(address -> containing(routed, address)))
                .or(() -> routed.size() == 1 ? Optional.of(routed.getFirst()) : Optional.empty())
                .orElseThrow(() -> new CommandFailure(ExitCode.FAILURE, describeFailure(member, routed)))
                .getName();
    }

    private static Optional<Segment> containing(List<Segment> candidates, IpAddress address) {
        return candidates.stream()
                .filter(segment ->
                        prefixes(segment).map(InterfacePrefix::parse).anyMatch(prefix -> prefix.contains(address)))
                .findFirst();
    }

    private static Stream<String> prefixes(Segment segment) {
        return Stream.of(segment.getPrefix(), segment.getPrefix6()).filter(prefix -> !prefix.isEmpty());
    }

    private String describeFailure(IpAddress member, List<Segment> routed) {
        if (segments.isEmpty()) {
            return "the cluster has no segment for member %s yet: check 'lbctl cluster status', or run 'lbctl segment create'"
                    .formatted(member);
        }
        if (!routed.isEmpty()) {
            return "member %s is in no segment, and several segments have a router: select one of %s with --segment"
                    .formatted(member, describe(routed));
        }
        return ("member %s is outside %s, and no segment has an %s router: correct the address, or run"
                        + " 'lbctl segment set %s --router ADDRESS'")
                .formatted(
                        member,
                        describe(segments),
                        member.family().label(),
                        segments.size() == 1 ? segments.getFirst().getName() : "SEGMENT");
    }

    private static String describe(List<Segment> segments) {
        return NameList.of(segments.stream()
                .map(segment ->
                        "%s (%s)".formatted(segment.getName(), prefixes(segment).collect(Collectors.joining(", "))))
                .toList());
    }
}
