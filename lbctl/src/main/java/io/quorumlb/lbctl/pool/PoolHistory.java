package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ClusterStatusView;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.Evidence;
import io.quorumlb.proto.v1.Generation;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.GenerationEvidence;
import io.quorumlb.proto.v1.Health;
import io.quorumlb.proto.v1.ListGenerationsRequest;
import io.quorumlb.proto.v1.ListGenerationsResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the generations of a pool. */
@Command(
        description = "List a pool's generations, newest first. Shows when the responding node applied each retained"
                + " generation, and why. -o wide adds digests and the observations behind each generation.",
        footer = {"# Show the last five generations", "lbctl pool history web --limit 5"})
public final class PoolHistory implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = CountConverter.class,
            description = "Maximum number of generations. Default: 0, which lists all retained generations.")
    private int limit;

    @Override
    public ExitCode run(Session session) {
        var request = ListGenerationsRequest.newBuilder()
                .setPool(pool)
                .setLimit(limit)
                .build();
        session.show(stub -> stub.listGenerations(request), PoolHistory::show);
        return ExitCode.SUCCESS;
    }

    private static void show(ListGenerationsResponse response, Page page) {
        boolean wide = page.width() == Page.Width.WIDE;
        Table table = new Table(">GENERATION", ">REVISION", "TIME", "CAUSE", ">ELIGIBLE", "REASON", "SEEN BY", "DIGEST")
                .wideOnly("SEEN BY", "DIGEST")
                .truncate("REASON");
        for (Generation generation : response.getGenerationsList()) {
            table.row(
                    Cell.of(generation.getNumber()),
                    Cell.of(generation.getRevision()),
                    Cell.of(time(generation)),
                    Cell.of(EnumNames.lower(GenerationCause.class, generation.getCauseValue())),
                    Cell.of("%d/%d".formatted(generation.getEligible(), generation.getMembers())),
                    Cell.of(generation.getReason()),
                    Cell.of(seenBy(generation)),
                    Cell.of(ClusterStatusView.shortDigest(generation.getExpectedDigest())));
        }
        page.table(table);
        if (wide) {
            response.getGenerationsList().forEach(generation -> showEvidence(generation, page));
        }
    }

    private static String time(Generation generation) {
        return generation.hasAppliedMillis()
                ? Instant.ofEpochMilli(generation.getAppliedMillis())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString()
                : "";
    }

    private static void showEvidence(Generation generation, Page page) {
        if (generation.getEvidenceCount() > 0) {
            page.blankLine()
                    .line(new Cell("evidence for generation %d:".formatted(generation.getNumber()), Cell.Tone.HEADING));
            generation.getEvidenceList().forEach(evidence -> page.line(describe(evidence)));
        }
    }

    private static String seenBy(Generation generation) {
        return generation.getEvidenceList().stream().map(PoolHistory::seen).collect(Collectors.joining(", "));
    }

    private static String seen(GenerationEvidence entry) {
        return "%s %s by %s"
                .formatted(
                        entry.getMember(),
                        health(entry.getEvidence()),
                        entry.getEvidence().getObserver());
    }

    private static String describe(GenerationEvidence entry) {
        Evidence evidence = entry.getEvidence();
        return "%s: %s observed it %s for %s%s"
                .formatted(
                        entry.getMember(),
                        evidence.getObserver(),
                        health(evidence),
                        DurationText.ofMillis(evidence.getSinceMillis()),
                        evidence.getDetail().isEmpty() ? "" : " (" + evidence.getDetail() + ")");
    }

    private static String health(Evidence evidence) {
        return EnumNames.lower(Health.class, evidence.getHealthValue());
    }
}
