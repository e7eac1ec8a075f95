package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.ProvableWait;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.EnumWord;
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

/** Gives a pool that runs another algorithm or number of slots. */
@Command(
        description = {
            "Give a pool that runs another algorithm or number of slots. All nodes build the other table beside the"
                    + " present one; it comes into use when all have built the same, and is given up after ten minutes.",
            "With neither: show what was asked for, and whom it waits for."
        })
public final class PoolUpgrade implements SessionCommand {
    /** The cluster gives up an upgrade after this time; only then is its outcome certain. */
    private static final Duration UPGRADE_MAX = Duration.ofMinutes(10);

    @Parameters(paramLabel = "NAME", description = "Name of the pool.")
    private String name = "";

    @Option(
            names = "--algorithm",
            paramLabel = "N",
            description = "Version of the hash algorithm, 1 or 2. Default: it stays.")
    private Optional<String> algorithm = Optional.empty();

    @Option(
            names = "--slots",
            paramLabel = "M",
            converter = CountConverter.class,
            description = "Number of slots, a power of two in 256..65536. Default: it stays.")
    private Optional<Integer> slots = Optional.empty();

    @Option(
            names = {"--plan", "--dry-run"},
            description = "Only show what moves, what breaks and what it costs the switches.")
    private boolean plan;

    @Option(names = "--cancel", description = "Leave the pool the table that it has.")
    private boolean cancel;

    @Option(names = "--yes", description = "Do it although connections break. Fewer slots do that, more of them never.")
    private boolean yes;

    @Mixin
    private final ProvableWait wait = new ProvableWait();

    @Override
    public ExitCode run(Session session) {
        boolean asks = algorithm.isPresent() || slots.isPresent();
        if (cancel && (asks || plan)) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--cancel goes alone: 'lbctl pool upgrade %s --cancel'".formatted(name));
        }
        var request = UpgradePoolRequest.newBuilder().setPool(name).setMayBreak(yes);
        algorithm.ifPresent(given -> request.setAlgorithm(version(given)));
        slots.ifPresent(request::setSlots);
        if (cancel) {
            return session.write(
                    stub -> stub.upgradePool(request.setCancel(true).build()),
                    (response, page) -> page.line("pool %s keeps the table that it has, revision %d"
                            .formatted(name, response.getRevision())));
        }
        UpgradePoolRequest question =
                request.build().toBuilder().setDryRun(true).build();
        var view = new UpgradeView(name, asks);
        if (plan || !asks) {
            session.show(stub -> stub.upgradePool(question), view);
            return ExitCode.YES;
        }
        UpgradePoolResponse planned = session.ask(stub -> stub.upgradePool(question));
        if (planned.getPlan().getBroken() > 0 && !yes) {
            session.print(planned, view);
            session.say("nothing is changed: connections would break; the same with --yes does it");
            return ExitCode.NO;
        }
        session.allowLongerWaits(UPGRADE_MAX);
        WaitLevel level = wait.level(WaitLevel.INSTALLED);
        ExitCode ended = session.writeProvable(
                level,
                stub -> stub.upgradePool(request.build()),
                name,
                UpgradePoolResponse::getRevision,
                planned.hasPlan()
                        ? "pool %s is to get %s".formatted(name, UpgradeView.change(planned.getPlan()))
                        : "pool %s has the table that is asked for".formatted(name));
        if (level == WaitLevel.NONE || level == WaitLevel.COMMITTED) {
            return ended;
        }
        return ended == ExitCode.YES ? inUse(session, question) : waiting(session, ended);
    }

    /** Typed as people say it: 2, v2 or V2. */
    private static HashAlgorithm version(String given) {
        String word = EnumWord.lower(given.strip());
        return EnumWord.parse(HashAlgorithm.values(), word.startsWith("v") ? word : "v" + word, "--algorithm");
    }

    /** It may have been given up or cancelled while it was waited for: then the former table is what was proven. */
    private ExitCode inUse(Session session, UpgradePoolRequest question) {
        if (!session.ask(stub -> stub.upgradePool(question)).hasPlan()) {
            return ExitCode.YES;
        }
        session.say("pool %s has the table that it had: the other one was cancelled, or given up".formatted(name));
        return ExitCode.NO;
    }

    private ExitCode waiting(Session session, ExitCode ended) {
        session.say("'lbctl pool upgrade %s' shows whom it waits for, with --cancel it is given up".formatted(name));
        return ended;
    }
}
