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
 * @param pool the pool name
 */
record ProofView(String pool) implements View<WaitForGenerationResponse> {
    @Override
    public void show(WaitForGenerationResponse proof, Page page) {
        Cell verdict = proof.getProven() ? new Cell("PROVEN", Cell.Tone.GOOD) : new Cell("NOT PROVEN", Cell.Tone.BAD);
        String generation = proof.getGeneration() == 0 ? "unknown" : Long.toString(proof.getGeneration());
        page.line(verdict, new Cell(": pool %s, generation %s".formatted(pool, generation), Cell.Tone.PLAIN));
        Table table = new Table("NODE", "PROOF", "DETAIL");
        proof.getProvenByList()
                .forEach(node -> table.row(Cell.of(node), new Cell("proven", Cell.Tone.GOOD), Cell.of("")));
        proof.getMissingList()
                .forEach(missing -> table.row(
                        Cell.of(missing.getNode()),
                        missing.getReachable()
                                ? new Cell("missing", Cell.Tone.BAD)
                                : new Cell("unreachable", Cell.Tone.DOUBTFUL),
                        Cell.of(missing.getReason())));
        page.table(table);
    }

    /** Returns the exit code. If at most half of the nodes are reachable, the result is unknown. */
    static ExitCode exitCode(WaitForGenerationResponse proof) {
        if (proof.getProven()) {
            return ExitCode.YES;
        }
        long reachable = proof.getProvenByCount()
                + proof.getMissingList().stream()
                        .filter(MissingProof::getReachable)
                        .count();
        int nodes = proof.getProvenByCount() + proof.getMissingCount();
        return reachable * 2 > nodes ? ExitCode.NO : ExitCode.UNKNOWN;
    }

    /** Returns a progress line for an intermediate response. */
    static String progress(WaitForGenerationResponse proof, AwaitedProof awaited) {
        String missing = proof.getMissingList().stream()
                .map(node -> node.getReason().isEmpty()
                        ? node.getNode()
                        : "%s (%s)".formatted(node.getNode(), node.getReason()))
                .collect(Collectors.joining(", "));
        return "waiting for %s: verified by %d of %d nodes%s"
                .formatted(
                        awaited.words(),
                        proof.getProvenByCount(),
                        proof.getProvenByCount() + proof.getMissingCount(),
                        missing.isEmpty() ? "" : "; missing " + missing);
    }
}
