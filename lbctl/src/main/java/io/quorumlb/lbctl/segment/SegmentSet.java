package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.option.HostPort;
import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.option.TakeOverOption;
import io.quorumlb.lbctl.output.NameList;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a segment in one revision. */
@Command(
        description =
                "Update a segment. Sets the address families, gateways, routers, source addresses and labels in one"
                        + " revision. Omitted options keep their current values.",
        footer = {
            "# Add IPv6 to an IPv4 segment",
            "lbctl segment set rack1 --prefix6 fd00:20::/64 --gateway n1=fd00:20::251",
            "# Give n1 more ports for source NAT",
            "lbctl segment set lan --add-source n1=192.0.2.61"
        })
public final class SegmentSet implements WriteCommand {
    private static final String NONE = SegmentAddresses.NONE;

    @Parameters(paramLabel = "SEGMENT", description = "Segment name.")
    private String name = "";

    @Option(
            names = "--gateway",
            paramLabel = "NODE=ADDRESS",
            description = "Gateway address of a node. Repeatable; the list replaces all current gateways."
                    + " With --prefix or --prefix6 it replaces only the gateways of the same address family.")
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

    @Option(
            names = "--router",
            paramLabel = "ADDRESS",
            description = "Router through which source NAT reaches members outside the prefix; 'none' removes the"
                    + " IPv4 router.")
    private Optional<String> router = Optional.empty();

    @Option(names = "--router6", paramLabel = "ADDRESS", description = "IPv6 router; 'none' removes it.")
    private Optional<String> router6 = Optional.empty();

    @Option(
            names = "--add-source",
            paramLabel = "NODE=ADDRESS",
            description = "Add an unused address of the segment as a source NAT address of a node. Repeatable.")
    private List<String> addedSources = new ArrayList<>();

    @Option(
            names = "--remove-source",
            paramLabel = "ADDRESS",
            description = "Remove an additional source NAT address, which breaks its connections. Repeatable.")
    private List<String> removedSources = new ArrayList<>();

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Mixin
    private final TakeOverOption takeOver = new TakeOverOption();

    @Override
    public ExitCode run(Session session) {
        session.takeOver(takeOver.addresses());
        // Validate the options before sending any request.
        var _ = update(Segment.getDefaultInstance());
        return new SegmentType().update(session, name, before -> {
            requireSources(before);
            return update(before);
        });
    }

    private void requireSources(Segment segment) {
        List<String> existing = segment.getSourceAddressesList().stream()
                .map(Gateway::getAddress)
                .toList();
        for (String removed : removedSources()) {
            if (!existing.contains(removed)) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "--remove-source: %s is not an additional source address of segment %s, which has %s"
                                .formatted(removed, name, existing.isEmpty() ? "none" : NameList.of(existing)));
            }
        }
    }

    /** Returns the addresses in their canonical form. Also accepts NODE=ADDRESS, the form of {@code --add-source}. */
    private List<String> removedSources() {
        return removedSources.stream()
                .map(text -> text.substring(text.indexOf('=') + 1))
                .map(text -> HostPort.address("--remove-source", text).toString())
                .toList();
    }

    private Segment update(Segment before) {
        Segment.Builder segment = before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
        prefix.ifPresent(text -> segment.setPrefix(text.equals(NONE) ? "" : text));
        prefix6.ifPresent(text -> segment.setPrefix6(text.equals(NONE) ? "" : text));
        if (prefix.equals(Optional.of(NONE))) {
            segment.clearRouter();
        }
        if (prefix6.equals(Optional.of(NONE))) {
            segment.clearRouter6();
        }
        SegmentAddresses.applyRouters(router, router6, segment);
        segment.clearSourceAddresses().addAllSourceAddresses(sources(before));
        List<Gateway> given = gateways.stream()
                .map(text -> SegmentAddresses.parse("--gateway", text))
                .toList();
        List<Gateway> kept = before.getGatewaysList().stream()
                .filter(gateway -> keeps(gateway, given))
                .toList();
        return segment.clearGateways()
                .addAllGateways(kept)
                .addAllGateways(given)
                .build();
    }

    private List<Gateway> sources(Segment before) {
        List<String> removed = removedSources();
        return Stream.concat(
                        before.getSourceAddressesList().stream()
                                .filter(source -> !removed.contains(source.getAddress()) && !losesFamily(source))
                                .map(source -> source.toBuilder().clearOwner().build()),
                        addedSources.stream().map(text -> SegmentAddresses.parse("--add-source", text)))
                .distinct()
                .toList();
    }

    private boolean losesFamily(Gateway existing) {
        return (isIpv6(existing) ? prefix6 : prefix).equals(Optional.of(NONE));
    }

    /**
     * Returns true if a gateway survives the update. Adding an address family must keep the other family's gateways,
     * which its members reply through.
     */
    private boolean keeps(Gateway existing, List<Gateway> given) {
        if (prefix.isEmpty() && prefix6.isEmpty()) {
            return given.isEmpty();
        }
        return !losesFamily(existing) && given.stream().noneMatch(gateway -> isIpv6(gateway) == isIpv6(existing));
    }

    private static boolean isIpv6(Gateway gateway) {
        return gateway.getAddress().contains(":");
    }
}
