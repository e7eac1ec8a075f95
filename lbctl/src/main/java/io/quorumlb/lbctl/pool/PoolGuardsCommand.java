package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.GuardOptions;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows or updates a pool's guards. */
@Command(
        description =
                "Show or update a pool's guards (safety limits). Guards limit how much and how often the slot table changes.",
        footer = {
            "# Show the guards",
            "lbctl pool guards web",
            "# Let a change move up to 80%% of the slots",
            "lbctl pool guards web --max-moved 80%%"
        })
public final class PoolGuardsCommand implements WriteCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String pool = "";

    @Mixin
    private final GuardOptions options = new GuardOptions();

    @Override
    public ExitCode run(Session session) {
        PoolGuards guards = options.guards();
        if (guards.equals(PoolGuards.getDefaultInstance())) {
            var request = ListPoolsRequest.newBuilder().setName(pool).build();
            ListPoolsResponse response = session.show(stub -> stub.listPools(request), this::show);
            boolean known =
                    response.getPoolsList().stream().anyMatch(it -> it.getName().equals(pool));
            return known ? ExitCode.SUCCESS : ExitCode.FAILURE;
        }
        var request = SetPoolGuardsRequest.newBuilder()
                .setPool(pool)
                .setGuards(guards)
                .build();
        return session.write(stub -> stub.setPoolGuards(request), (response, page) -> {
            page.line(session.checked().summary("guards of pool %s updated".formatted(pool), response.getRevision()));
            page.blankLine().table(table(response.getGuards()));
        });
    }

    private void show(ListPoolsResponse response, Page page) {
        response.getPoolsList().stream()
                .filter(it -> it.getName().equals(pool))
                .findFirst()
                .ifPresentOrElse(
                        it -> page.table(table(it.getGuards())),
                        () -> page.line("pool %s does not exist".formatted(pool)));
    }

    private static Table table(PoolGuards guards) {
        Table table = new Table("GUARD", ">VALUE", "MEANING");
        row(
                table,
                "mass-failure",
                guards.getMassFailurePercent() + "%",
                "larger failures need all fresh voters to agree");
        row(table, "max-moved", guards.getMovedMaxPercent() + "%", "maximum collateral slot movement per change");
        row(
                table,
                "panic",
                guards.getPanicPercent() + "%",
                "below this healthy weight, use all enabled members; 0% is off");
        row(table, "flap-limit", guards.getFlapLimit() + "", "penalty above which a member is held down; 0 is off");
        row(table, "flap-reuse", guards.getFlapReuse() + "", "penalty below which the member may return");
        row(table, "flap-half-life", DurationText.exact(guards.getFlapHalfLifeMillis()), "half-life of the penalty");
        row(
                table,
                "min-generation-interval",
                DurationText.exact(guards.getGenerationIntervalMillis()),
                "minimum time between health-driven generations");
        row(
                table,
                "settle-max",
                DurationText.exact(guards.getSettleMaxMillis()),
                "maximum wait of a new leader for observations");
        return table;
    }

    private static void row(Table table, String guard, String value, String meaning) {
        table.row(Cell.of(guard), Cell.of(value), Cell.of(meaning));
    }
}
