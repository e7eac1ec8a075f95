package io.quorumlb.lbctl.segment;

import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.Gateway;
import io.quorumlb.proto.v1.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a segment in one revision. */
@Command(
        description =
                "Update a segment. Sets the address families, gateways and labels in one revision. Omitted options keep their current values.",
        footer = {
            "# Add IPv6 to an IPv4 segment",
            "lbctl segment set rack1 --prefix6 fd00:20::/64 --gateway n1=fd00:20::251"
        })
public final class SegmentSet implements SessionCommand {
    private static final String NONE = "none";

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

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Override
    public ExitCode run(Session session) {
        // Validate the options before sending any request.
        var _ = update(Segment.getDefaultInstance());
        return new SegmentType().update(session, name, this::update);
    }

    private Segment update(Segment before) {
        Segment.Builder segment = before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));
        prefix.ifPresent(text -> segment.setPrefix(text.equals(NONE) ? "" : text));
        prefix6.ifPresent(text -> segment.setPrefix6(text.equals(NONE) ? "" : text));
        List<Gateway> given = gateways.stream().map(SegmentCreate::parseGateway).toList();
        List<Gateway> kept = before.getGatewaysList().stream()
                .filter(gateway -> keeps(gateway, given))
                .toList();
        return segment.clearGateways()
                .addAllGateways(kept)
                .addAllGateways(given)
                .build();
    }

    /**
     * Returns true if a gateway survives the update. Adding an address family must keep the other family's gateways,
     * which its members reply through.
     */
    private boolean keeps(Gateway existing, List<Gateway> given) {
        if (prefix.isEmpty() && prefix6.isEmpty()) {
            return given.isEmpty();
        }
        boolean removed = (isIpv6(existing) ? prefix6 : prefix).equals(Optional.of(NONE));
        return !removed && given.stream().noneMatch(gateway -> isIpv6(gateway) == isIpv6(existing));
    }

    private static boolean isIpv6(Gateway gateway) {
        return gateway.getAddress().contains(":");
    }
}
