package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DnsSource;
import io.quorumlb.proto.v1.Pool;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a pool in one revision. */
@Command(
        description = {
            "Update a pool. All options change in one revision, and omitted options keep their current values.",
            "To change the algorithm or the slot count, use 'lbctl pool upgrade'."
        },
        footer = {
            "# Change two settings in one revision",
            "lbctl pool set web --min-eligible 2 --panic 30%%",
            "# Probe another path and accept only status 200",
            "lbctl pool set web --path /ready --expect-status 200",
            "# Replace a label",
            "lbctl pool set web --label team=shop --unlabel owner"
        })
public final class PoolSet implements WriteCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Mixin
    private final PoolOptions options = new PoolOptions();

    @Option(names = "--unfollow", description = "Stop following another pool and keep the current members.")
    private boolean unfollow;

    @Option(names = "--no-dns", description = "Stop taking members from DNS and keep the current ones.")
    private boolean noDns;

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        // Validate the options before sending any request.
        var _ = update(Pool.newBuilder()
                .setFollow(name)
                .setPort(1)
                .setDns(DnsSource.newBuilder().setName(name))
                .build());
        var checkChanged = new AtomicBoolean();
        ExitCode written = new PoolType().update(session, name, before -> {
            Pool after = update(before);
            checkChanged.set(!after.getMonitor().equals(before.getMonitor()));
            return after;
        });
        if (checkChanged.get()) {
            session.report(
                    "if most members fail the new check, they keep serving and 'lbctl status' reports it within seconds. To revert: lbctl undo REVISION");
        }
        return written;
    }

    private Pool update(Pool before) {
        Pool.Builder pool = before.toBuilder().clearLabels().putAllLabels(labels.applyTo(before.getLabelsMap()));

        if (unfollow) {
            pool.clearFollow().clearPort();
        }
        if (noDns) {
            pool.clearDns();
        }
        options.applyTo(pool);
        return pool.build();
    }
}
