package io.quorumlb.client.manifest;

import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.SegmentChoice;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.service.NodeAddresses;
import java.util.List;
import java.util.stream.Stream;

/** Builds a {@link SegmentChoice} from segment messages. */
final class SegmentChoices {
    private SegmentChoices() {}

    /** Returns the choice among the segments that a node has returned. */
    static SegmentChoice of(List<Segment> segments) {
        return new SegmentChoice(
                segments.stream().map(SegmentChoices::candidate).toList());
    }

    private static SegmentChoice.Candidate candidate(Segment segment) {
        return new SegmentChoice.Candidate(
                segment.getName(),
                Stream.of(segment.getPrefix(), segment.getPrefix6())
                        .filter(prefix -> !prefix.isEmpty())
                        .map(InterfacePrefix::parse)
                        .toList(),
                Stream.of(IpFamily.values())
                        .filter(family -> NodeAddresses.hasRouter(segment, family))
                        .toList(),
                segment.getRouted());
    }
}
