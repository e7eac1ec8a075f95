package io.quorumlb.lbctl.cluster;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.MaintenanceText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.RedundancyText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.DiagnoseRequest;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Finding;
import io.quorumlb.proto.v1.FindingSeverity;
import picocli.CommandLine.Command;

/** Diagnoses the nodes and their hosts, and suggests fixes. */
@Command(
        description = {
            "Diagnose the nodes and their hosts, and suggest fixes.",
            "Each node checks its offloads, nftables guard, IP forwarding, clock, disk, BIRD and switch."
                    + " The results are then compared across nodes.",
            "Prints 'healthy' and exits with 0 if there are no findings. Exits with 1 if there are findings, and"
                    + " with 2 if there are none but a node could not be checked."
        },
        footer = "lbctl doctor")
public final class Doctor implements SessionCommand {
    @Override
    public ExitCode run(Session session) {
        var request = DiagnoseRequest.getDefaultInstance();
        return exitCode(session.show(stub -> stub.diagnose(request), Doctor::view));
    }

    private static ExitCode exitCode(DiagnoseResponse response) {
        if (response.getFindingsCount() > 0) {
            return ExitCode.FAILURE;
        }
        return response.getUnexaminedCount() > 0 ? ExitCode.UNKNOWN : ExitCode.SUCCESS;
    }

    private static void view(DiagnoseResponse response, Page page) {
        String group = "";
        boolean first = true;
        for (Finding finding : response.getFindingsList()) {
            if (first || !finding.getNode().equals(group)) {
                group = finding.getNode();
                page.line(new Cell(group.isEmpty() ? "cluster" : group, Cell.Tone.HEADING));
            }
            first = false;
            page.line(
                    new Cell("  ", Cell.Tone.PLAIN),
                    severity(finding),
                    new Cell(" %s: %s".formatted(finding.getCode(), finding.getProblem()), Cell.Tone.PLAIN));
            page.line("    " + finding.getRemedy());
        }
        response.getUnexaminedList()
                .forEach(node -> page.line(new Cell(
                        "node %s was not checked: %s".formatted(node.getNode(), node.getReason()), Cell.Tone.WARNING)));
        response.getNotesList().forEach(note -> page.line("note: %s: %s".formatted(note.getNode(), note.getText())));
        MaintenanceText.show(response.getMaintenanceList(), page);
        if (response.hasRedundancy()) {
            RedundancyText.show(response.getRedundancy(), page);
        }
        if (exitCode(response) == ExitCode.SUCCESS) {
            page.line(new Cell("healthy", Cell.Tone.GOOD));
        }
    }

    private static Cell severity(Finding finding) {
        return finding.getSeverity() == FindingSeverity.FINDING_SEVERITY_ERROR
                ? new Cell("ERROR", Cell.Tone.BAD)
                : new Cell("WARNING", Cell.Tone.WARNING);
    }
}
