package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.option.LabelChange;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes what can be changed of a segment, as one change. */
@Command(description = "Change a segment: address families, gateways, labels. What is not given stays.")
public final class SegmentSet implements SessionCommand {
    private static final String NONE = "none";

    @Parameters(paramLabel = "NAME", description = "Name of the segment.")
    private String name = "";

    @Option(
            names = "--gateway",
            paramLabel = "NODE=ADDRESS",
            description = "Address that the node answers for in the segment; those given take the place of all it has."
                    + " With --prefix or --prefix6 they replace only the gateways of their own address family.")
    private List<String> gateways = new ArrayList<>();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Add an IPv4 network to an IPv6-only segment; 'none' removes it with its gateways.")
    private Optional<String> prefix = Optional.empty();

    @Option(
            names = "--prefix6",
            paramLabel = "PREFIX",
            description = "Add an IPv6 network to an IPv4-only segment; 'none' removes it with its gateways.")
    private Optional<String> prefix6 = Optional.empty();

    @Mixin
    private final LabelChange labels = new LabelChange();

    @Override
    public ExitCode run(Session session) {
        // An option that cannot be read is said before anybody is asked.
        var _ = changed(Segment.getDefaultInstance());
        var request = ListSegmentsRequest.newBuilder().setName(name).build();
        return session.change(
                stub -> stub.listSegments(request),
                ListSegmentsResponse::getRevision,
                (present, site) -> present.getSegmentsList().forEach(before -> site.addSegments(changed(before))));
    }

    private Segment changed(Segment before) {
        Segment.Builder segment = before.toBuilder().clearLabels().putAllLabels(labels.of(before.getLabelsMap()));
        prefix.ifPresent(text -> segment.setPrefix(text.equals(NONE) ? "" : text));
        prefix6.ifPresent(text -> segment.setPrefix6(text.equals(NONE) ? "" : text));
        List<Gateway> given = gateways.stream().map(SegmentCreate::gateway).toList();
        List<Gateway> kept = before.getGatewaysList().stream()
                .filter(gateway -> keeps(gateway, given))
                .toList();
        return segment.clearGateways()
                .addAllGateways(kept)
                .addAllGateways(given)
                .build();
    }

    /** Adding a family must not drop the gateways that the members of the other family reply through. */
    private boolean keeps(Gateway present, List<Gateway> given) {
        if (prefix.isEmpty() && prefix6.isEmpty()) {
            return given.isEmpty();
        }
        boolean removed = (isIpv6(present) ? prefix6 : prefix).equals(Optional.of(NONE));
        return !removed && given.stream().noneMatch(gateway -> isIpv6(gateway) == isIpv6(present));
    }

    private static boolean isIpv6(Gateway gateway) {
        return gateway.getAddress().contains(":");
    }
}
