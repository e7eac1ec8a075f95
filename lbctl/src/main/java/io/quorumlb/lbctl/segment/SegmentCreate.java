package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.option.LabelOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a segment. */
@Command(
        description = "Create a segment.",
        footer = {
            "# Create a segment with one gateway address per node",
            "lbctl segment create rack1 10.20.0.0/24 --gateway n1=10.20.0.251 --gateway n2=10.20.0.252"
        })
public final class SegmentCreate implements WriteCommand {
    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Segment name: 1..63 characters from A-Z, a-z, 0-9, '.', '_' and '-'.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "PREFIX",
            description = "Network prefix, for example 10.20.0.0/24 or fd00:20::/64.")
    private String prefix = "";

    @Option(names = "--prefix6", paramLabel = "PREFIX", description = "IPv6 prefix, in addition to an IPv4 prefix.")
    private Optional<String> prefix6 = Optional.empty();

    @Option(
            names = "--gateway",
            paramLabel = "NODE=ADDRESS",
            description = "Gateway address of a node in this segment, one per node and address family. Repeatable.")
    private List<String> gateways = new ArrayList<>();

    @Option(
            names = "--source",
            paramLabel = "NODE=ADDRESS",
            description = "Source NAT address of a node, in addition to its gateway address. Repeatable.")
    private List<String> sources = new ArrayList<>();

    @Option(
            names = "--router",
            paramLabel = "ADDRESS",
            description = "Router through which source NAT reaches members outside the prefix.")
    private Optional<String> router = Optional.empty();

    @Option(names = "--router6", paramLabel = "ADDRESS", description = "IPv6 router, in addition to an IPv4 router.")
    private Optional<String> router6 = Optional.empty();

    @Option(
            names = "--routed",
            description =
                    "The nodes share no layer 2 network. PREFIX then has only their gateway and source addresses, which BGP announces.")
    private boolean routed;

    @Mixin
    private final LabelOptions labels = new LabelOptions();

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        wait.check();
        Segment.Builder segment =
                Segment.newBuilder().setName(name).setRouted(routed).putAllLabels(labels.labels());
        if (prefix.contains(":") && prefix6.isEmpty()) {
            segment.setPrefix6(prefix);
        } else {
            segment.setPrefix(prefix);
        }
        prefix6.ifPresent(segment::setPrefix6);
        gateways.forEach(gateway -> segment.addGateways(SegmentAddresses.parse("--gateway", gateway)));
        sources.forEach(source -> segment.addSourceAddresses(SegmentAddresses.parse("--source", source)));
        SegmentAddresses.applyRouters(router, router6, segment);
        var request = CreateSegmentRequest.newBuilder().setSegment(segment).build();
        return session.write(
                stub -> stub.createSegment(request),
                (response, page) -> page.line("segment %s created with id %d, revision %d"
                        .formatted(name, response.getId(), response.getRevision())));
    }
}
