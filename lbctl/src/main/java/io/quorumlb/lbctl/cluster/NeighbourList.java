package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListNeighboursRequest;
import io.quorumlb.proto.v1.ListNeighboursResponse;
import io.quorumlb.proto.v1.Neighbour;
import io.quorumlb.proto.v1.NeighbourSource;
import io.quorumlb.proto.v1.NeighbourState;
import picocli.CommandLine.Command;

/** Lists the MAC addresses that a node uses for members and next hops. */
@Command(
        description =
                "List the MAC addresses of members and next hops. Shows the responding node's table; select the node with --endpoints.",
        footer = {"# Show the neighbours of one node", "lbctl neigh list --endpoints 192.0.2.12:7403"})
public final class NeighbourList implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var request = ListNeighboursRequest.getDefaultInstance();
        session.show(stub -> stub.listNeighbours(request), NeighbourList::view);
        return ExitCode.SUCCESS;
    }

    private static void view(ListNeighboursResponse response, Page page) {
        Table table = new Table(
                        "NODE",
                        "INTERFACE",
                        "ADDRESS",
                        "MAC",
                        "SOURCE",
                        ">SINCE",
                        ">HEARD",
                        "STATE",
                        "OTHER MAC",
                        "MEMBERS")
                .wideOnly("SOURCE", "SINCE", "HEARD", "OTHER MAC")
                .truncate("MEMBERS");
        response.getNeighboursList()
                .forEach(neighbour -> table.row(
                        Cell.of(response.getAnsweredBy()),
                        Cell.of(neighbour.getInterface()),
                        Cell.of(neighbour.getAddress()),
                        Cell.of(neighbour.getMac()),
                        Cell.of(source(neighbour)),
                        Cell.of(neighbour.getMac().isEmpty() ? "" : DurationText.ofMillis(neighbour.getSinceMillis())),
                        Cell.of(
                                neighbour.hasConfirmedMillis()
                                        ? DurationText.ofMillis(neighbour.getConfirmedMillis())
                                        : ""),
                        state(neighbour),
                        Cell.of(neighbour.getOtherMac()),
                        Cell.of(String.join(", ", neighbour.getMembersList()))));
        response.getNeighboursList().stream()
                .filter(neighbour -> !neighbour.getOtherMac().isEmpty())
                .forEach(neighbour -> table.note(
                        "%s was also seen at MAC address %s".formatted(neighbour.getAddress(), neighbour.getOtherMac()),
                        Cell.Tone.WARNING));
        page.table(table);
    }

    private static String source(Neighbour neighbour) {
        return neighbour.getSourceValue() == 0
                ? ""
                : EnumNames.lower(NeighbourSource.class, neighbour.getSourceValue());
    }

    private static Cell state(Neighbour neighbour) {
        Cell.Tone tone = switch (neighbour.getState()) {
            case NEIGHBOUR_STATE_REACHABLE -> Cell.Tone.GOOD;
            case NEIGHBOUR_STATE_SILENT -> Cell.Tone.WARNING;
            default -> Cell.Tone.BAD;
        };
        return Cell.of(EnumNames.upper(NeighbourState.class, neighbour.getStateValue()))
                .withTone(tone);
    }
}
