package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.output.View;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.MissingProof;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.util.stream.Collectors;

/**
 * Shows which nodes have verified a generation, and why the others have not.
 *
 * @param target what was awaited
 */
record VerificationView(InstallTarget target) implements View<WaitForGenerationResponse> {
    @Override
    public void show(WaitForGenerationResponse response, Page page) {
        Cell verdict =
                response.getProven() ? new Cell("VERIFIED", Cell.Tone.GOOD) : new Cell("NOT VERIFIED", Cell.Tone.BAD);
        String generation = response.getGeneration() == 0 ? "unknown" : Long.toString(response.getGeneration());
        String subject = target.pool().isEmpty()
                ? target.describe()
                : "pool %s, generation %s".formatted(target.pool(), generation);
        page.line(verdict, new Cell(": " + subject, Cell.Tone.PLAIN));
        Table table = new Table("NODE", "STATE", "DETAIL");
        response.getProvenByList()
                .forEach(node -> table.row(Cell.of(node), new Cell("verified", Cell.Tone.GOOD), Cell.of("")));
        response.getMissingList()
                .forEach(missing -> table.row(
                        Cell.of(missing.getNode()),
                        missing.getReachable()
                                ? new Cell("missing", Cell.Tone.BAD)
                                : new Cell("unreachable", Cell.Tone.WARNING),
                        Cell.of(missing.getReason())));
        page.table(table);
    }

    /** Returns the exit code. If at most half of the nodes are reachable, the result is unknown. */
    static ExitCode exitCode(WaitForGenerationResponse response) {
        if (response.getProven()) {
            return ExitCode.SUCCESS;
        }
        long reachable = response.getProvenByCount()
                + response.getMissingList().stream()
                        .filter(MissingProof::getReachable)
                        .count();
        int nodes = response.getProvenByCount() + response.getMissingCount();
        return reachable * 2 > nodes ? ExitCode.FAILURE : ExitCode.UNKNOWN;
    }

    /** Returns a progress line for an intermediate response. */
    static String progress(WaitForGenerationResponse response, InstallTarget target) {
        String missing = response.getMissingList().stream()
                .map(node -> node.getReason().isEmpty()
                        ? node.getNode()
                        : "%s (%s)".formatted(node.getNode(), node.getReason()))
                .collect(Collectors.joining(", "));
        return "waiting for %s: verified by %d of %d nodes%s"
                .formatted(
                        target.describe(),
                        response.getProvenByCount(),
                        response.getProvenByCount() + response.getMissingCount(),
                        missing.isEmpty() ? "" : "; missing " + missing);
    }
}
