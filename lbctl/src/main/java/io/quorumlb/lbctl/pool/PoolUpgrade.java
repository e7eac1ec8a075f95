package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.InstallWaitOption;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.UpgradePoolRequest;
import io.quorumlb.proto.v1.UpgradePoolResponse;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the algorithm or slot count of a live pool. */
@Command(
        description = {
            "Change a pool's algorithm or slot count. All nodes build the new table next to the current one."
                    + " It takes effect once all have built the same table, and is abandoned after ten minutes.",
            "Without --algorithm or --slots, shows the pending upgrade and the nodes it is waiting for."
        },
        footer = {
            "# Preview a larger slot table",
            "lbctl pool upgrade web --slots 4096 --dry-run",
            "# Switch to algorithm version 2",
            "lbctl pool upgrade web --algorithm 2"
        })
public final class PoolUpgrade implements SessionCommand {
    /** The cluster abandons an upgrade after this time, so only then is the outcome certain. */
    private static final Duration UPGRADE_MAX = Duration.ofMinutes(10);

    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Option(
            names = "--algorithm",
            paramLabel = "1|2",
            description = "Slot table algorithm version, 1 or 2. Default: unchanged.")
    private Optional<String> algorithm = Optional.empty();

    @Option(
            names = "--slots",
            paramLabel = "M",
            converter = CountConverter.class,
            description = "Number of slots, a power of two in 256..65536. Default: unchanged.")
    private Optional<Integer> slots = Optional.empty();

    @Option(
            names = {"--plan", "--dry-run"},
            description = "Show the moved slots and the switch cost, without changing anything.")
    private boolean plan;

    @Option(names = "--cancel", description = "Cancel the pending upgrade.")
    private boolean cancel;

    /** Scripts may still pass it. */
    @Option(names = "--yes", hidden = true)
    @SuppressWarnings("UnusedVariable")
    private boolean yes;

    @Mixin
    private final InstallWaitOption wait = new InstallWaitOption();

    @Override
    public ExitCode run(Session session) {
        boolean changeRequested = algorithm.isPresent() || slots.isPresent();
        if (cancel && (changeRequested || plan)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--cancel cannot be combined with other options: 'lbctl pool upgrade %s --cancel'".formatted(name));
        }
        var request = UpgradePoolRequest.newBuilder().setPool(name);
        algorithm.ifPresent(given -> request.setAlgorithm(parseAlgorithm(given)));
        slots.ifPresent(request::setSlots);
        if (cancel) {
            return session.write(
                    stub -> stub.upgradePool(request.setCancel(true).build()),
                    (response, page) -> page.line(session.checked()
                            .summary("pool %s keeps its current slot table".formatted(name), response.getRevision())));
        }
        UpgradePoolRequest dryRun = request.build().toBuilder().setDryRun(true).build();
        var view = new UpgradeView(name, changeRequested);
        if (plan || !changeRequested) {
            session.show(stub -> stub.upgradePool(dryRun), view);
            return changeRequested ? session.checked().predictHolds(name) : ExitCode.SUCCESS;
        }
        UpgradePoolResponse planned = session.query(stub -> stub.upgradePool(dryRun));

        session.waits().allowLonger(UPGRADE_MAX);
        WaitLevel level = wait.level(WaitLevel.INSTALLED);
        ExitCode exitCode = session.checked()
                .writeAndWait(
                        level,
                        stub -> stub.upgradePool(request.build()),
                        name,
                        UpgradePoolResponse::getRevision,
                        planned.hasPlan()
                                ? "pool %s is upgrading: %s".formatted(name, UpgradeView.describe(planned.getPlan()))
                                : "pool %s already has the requested slot table".formatted(name));
        if (level == WaitLevel.NONE || level == WaitLevel.COMMITTED) {
            return exitCode;
        }
        return exitCode == ExitCode.SUCCESS ? checkInUse(session, dryRun) : reportPending(session, exitCode);
    }

    /** Accepts 2, v2 and V2. */
    private static HashAlgorithm parseAlgorithm(String given) {
        String text = EnumNames.lower(given.strip());
        return EnumNames.parse(HashAlgorithm.values(), text.startsWith("v") ? text : "v" + text, "--algorithm");
    }

    /**
     * Checks that the new table is in use. If the upgrade was abandoned or cancelled during the wait, the wait verified
     * the previous table.
     */
    private ExitCode checkInUse(Session session, UpgradePoolRequest dryRun) {
        if (!session.query(stub -> stub.upgradePool(dryRun)).hasPlan()) {
            return ExitCode.SUCCESS;
        }
        session.report("pool %s keeps its previous slot table: the upgrade was cancelled or timed out".formatted(name));
        return ExitCode.FAILURE;
    }

    private ExitCode reportPending(Session session, ExitCode exitCode) {
        session.report(
                "run 'lbctl pool upgrade %s' to see the pending nodes, or add --cancel to abort".formatted(name));
        return exitCode;
    }
}
