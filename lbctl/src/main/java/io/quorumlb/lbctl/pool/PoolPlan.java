package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ClusterStatusView;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ForwardingText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.PlanText;
import io.quorumlb.lbctl.output.SlotSharesTable;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.proto.v1.GetPoolPlanRequest;
import io.quorumlb.proto.v1.GetPoolPlanResponse;
import io.quorumlb.proto.v1.PlannedGeneration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the leader's next change to a pool and the guards that hold it back. */
@Command(
        description = "Show a pool's pending change and the guards that hold it. Lists the effect on each member's"
                + " slots. COLLATERAL counts lost slots that no change in effective weight required.",
        footer = "lbctl pool plan web")
public final class PoolPlan implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Override
    public ExitCode run(Session session) {
        var request = GetPoolPlanRequest.newBuilder().setPool(pool).build();
        var response = session.show(stub -> stub.getPoolPlan(request), this::show);
        return response.getHoldsCount() == 0 ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private void show(GetPoolPlanResponse plan, Page page) {
        page.line("pool %s, generation %d%s%s, reported by %s"
                .formatted(
                        pool,
                        plan.getGeneration(),
                        ForwardingText.suffix(plan.getForwardingValue()),
                        SlotSharesTable.listenersSuffix(plan.getListenersList()),
                        plan.getAnsweredBy()));
        if (plan.hasNext()) {
            page.line("next: " + describe(plan.getNext()));
        } else if (plan.getHoldsCount() == 0) {
            page.line(new Cell("no pending or held changes", Cell.Tone.GOOD));
        } else {
            page.line("next: no change");
        }
        plan.getHoldsList()
                .forEach(hold -> page.line(
                        new Cell("held: %s: %s".formatted(hold.getCode(), hold.getDetail()), Cell.Tone.WARNING)));
        if (plan.getHoldsCount() > 0
                && plan.hasUnguarded()
                && !plan.getUnguarded().equals(plan.getNext())) {
            page.line("without guards: " + describe(plan.getUnguarded()));
            page.line("to override once: lbctl pool override %s --generation %d".formatted(pool, plan.getGeneration()));
        }
        if (plan.hasNext() || plan.hasUnguarded()) {
            page.blankLine().table(SlotSharesTable.of(plan.getMembersList()));
        }
    }

    private static String describe(PlannedGeneration next) {
        return "generation %d, %s: %s; %s; digest %s"
                .formatted(
                        next.getNumber(),
                        EnumNames.lower(GenerationCause.class, next.getCauseValue()),
                        next.getReason(),
                        PlanText.describeMovement(next),
                        ClusterStatusView.shortDigest(next.getExpectedDigest()));
    }
}
