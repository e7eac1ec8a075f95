package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.PacketWay;
import io.quorumlb.proto.v1.SlotSource;
import io.quorumlb.proto.v1.TracePacketRequest;
import io.quorumlb.proto.v1.TracePacketResponse;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Traces one client packet through every node. */
@Command(
        description = {
            "Trace a client packet to its listener, slot and member.",
            "Each node queries its switch and compares the result with its tables. The slot is either 'traced' by the"
                    + " switch or, if the datapath hash selects it, taken from a real packet that is 'sent' and then discarded.",
            "Exits with 1 if two nodes disagree, or a switch disagrees with its node."
        },
        footer = {
            "# Find the member that serves a TCP client",
            "lbctl trace tcp 10.40.0.9:51000 10.99.0.10:80",
            "# Trace a UDP packet over IPv6",
            "lbctl trace udp [fd00:40::9]:51000 [fd00:99::10]:53"
        })
public final class Trace implements SessionCommand {
    @Parameters(index = "0", paramLabel = "PROTOCOL", description = "Protocol: tcp, udp, sctp or a number, 1..255.")
    private String protocol = "";

    @Parameters(index = "1", paramLabel = "CLIENT[:PORT]", description = "Source address and port.")
    private String client = "";

    @Parameters(index = "2", paramLabel = "VIP[:PORT]", description = "Destination address and port.")
    private String vip = "";

    @Override
    public ExitCode run(Session session) {
        var request = TracePacketRequest.newBuilder()
                .setPacket(TraceArguments.parse(protocol, client, vip))
                .build();
        return exitCode(session.show(stub -> stub.tracePacket(request), Trace::view));
    }

    private static ExitCode exitCode(TracePacketResponse response) {
        if (response.getDisagreementsCount() > 0) {
            return ExitCode.FAILURE;
        }
        boolean all = response.getTracesCount() > 0
                && response.getTracesList().stream().allMatch(NodeTrace::hasFound);
        return all ? ExitCode.SUCCESS : ExitCode.UNKNOWN;
    }

    private static void view(TracePacketResponse response, Page page) {
        Table table = new Table(
                        "NODE", "LISTENER", "POOL", ">GENERATION", ">SLOT", "BY", "MEMBER", "SEGMENT", "MAC", "DROPPED")
                .wideOnly("GENERATION", "SEGMENT", "DROPPED");
        response.getTracesList().forEach(trace -> addRow(trace, table));
        page.table(table);
        showContext(response, page);
        response.getTracesList().stream()
                .filter(trace -> !trace.hasFound())
                .forEach(trace -> page.line(new Cell(
                        "node %s could not query its switch: %s".formatted(trace.getNode(), trace.getTrouble()),
                        Cell.Tone.WARNING)));
        response.getDisagreementsList().forEach(message -> page.line(new Cell("DISAGREE " + message, Cell.Tone.BAD)));
    }

    /** Prints the VIP's owner and the pool's mode, once for all nodes that agree, and each node's source addresses. */
    private static void showContext(TracePacketResponse response, Page page) {
        if (response.getTracesList().stream().anyMatch(NodeTrace::getFragments)) {
            page.line("fragments: reassembled by the controller, then forwarded in the same way");
        }
        response.getTracesList().stream()
                .map(NodeTrace::getSourceFilter)
                .filter(result -> !result.isEmpty())
                .distinct()
                .forEach(page::line);
        response.getTracesList().stream()
                .map(NodeTrace::getVipOwner)
                .filter(owner -> !owner.isEmpty())
                .distinct()
                .forEach(owner -> page.line(
                        "%s owns the VIP and receives the packet; the other rows apply after a move".formatted(owner)));
        response.getTracesList().stream()
                .filter(trace -> !trace.getDnsName().isEmpty())
                .map(trace -> "member %s comes from DNS name %s".formatted(trace.getMember(), trace.getDnsName()))
                .distinct()
                .forEach(page::line);
        response.getTracesList().stream()
                .map(Trace::describeForwarding)
                .flatMap(Optional::stream)
                .distinct()
                .forEach(page::line);
        response.getTracesList().stream()
                .filter(trace -> trace.getSourceAddressesCount() > 0)
                .forEach(trace -> page.line("%s translates the source to %s"
                        .formatted(trace.getNode(), String.join(" or ", trace.getSourceAddressesList()))));
    }

    private static Optional<String> describeForwarding(NodeTrace trace) {
        return switch (trace.getForwarding()) {
            case FORWARDING_SOURCE_NAT ->
                Optional.of("forwarding source-nat: the member sees a source address of the forwarding node"
                        + (trace.getRouter().isEmpty() ? "" : ", and MAC is that of router " + trace.getRouter()));
            case FORWARDING_TUNNEL ->
                Optional.of(
                        "forwarding tunnel: the packet goes unchanged through %s%s, and the reply bypasses the nodes"
                                .formatted(
                                        ForwardingText.tunnel(trace.getTunnel()).describe(),
                                        trace.getRouter().isEmpty() ? "" : " via router " + trace.getRouter()));
            case FORWARDING_DIRECT ->
                Optional.of("forwarding direct: addresses and ports are unchanged, and the reply bypasses the nodes");
            case FORWARDING_NAT, FORWARDING_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    private static void addRow(NodeTrace trace, Table table) {
        PacketWay path = trace.hasFound() ? trace.getFound() : trace.getPredicted();
        table.row(
                Cell.of(trace.getNode()),
                Cell.of(trace.getListener()),
                Cell.of(trace.getPool()),
                Cell.of(trace.getGeneration() == 0 ? "" : Long.toUnsignedString(trace.getGeneration())),
                Cell.of(path.hasSlot() ? Integer.toString(path.getSlot()) : ""),
                Cell.of(path.hasSlot() ? EnumNames.lower(SlotSource.class, path.getSourceValue()) : ""),
                Cell.of(trace.getMember()),
                Cell.of(trace.getSegment()),
                Cell.of(path.getMac()),
                Cell.of(path.getDrop()));
        if (!path.getDrop().isEmpty()) {
            table.note("%s: %s".formatted(trace.getNode(), path.getDrop()), Cell.Tone.WARNING);
        }
    }
}
