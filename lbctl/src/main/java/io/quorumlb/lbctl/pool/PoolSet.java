package io.quorumlb.lbctl.pool;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.FollowOptions;
import io.quorumlb.lbctl.option.GuardOptions;
import io.quorumlb.lbctl.option.LabelUpdateOptions;
import io.quorumlb.lbctl.option.MonitorOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.Pool;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Updates a pool in one revision. */
@Command(
        description =
                "Update a pool. Sets the linked pool, monitor, guards, min-eligible and labels in one revision. Omitted options keep their current values.", footer = {"# Change two settings in one revision", "lbctl pool set web --min-eligible 2 --panic 30%%", "# Replace a label", "lbctl pool set web --label team=shop --unlabel owner"})
public final class PoolSet implements SessionCommand {
    @Parameters(paramLabel = "POOL", description = "Pool name.")
    private String name = "";

    @Option(
            names = "--min-eligible",
            paramLabel = "N",
            converter = CountConverter.MembersOrDefault.class,
            description = "Eligible members that an empty pool needs to serve again, 1..65535.")
    private Optional<Integer> minEligible = Optional.empty();

    @Mixin
    private final FollowOptions follow = new FollowOptions();

    @Option(names = "--unfollow", description = "Stop following another pool and keep the current members.")
    private boolean unfollow;

    @Mixin
    private final MonitorOptions monitor = new MonitorOptions();

    @Mixin
    private final GuardOptions guards = new GuardOptions();

    @Mixin
    private final LabelUpdateOptions labels = new LabelUpdateOptions();

    @Override
    public ExitCode run(Session session) {
        // Validate the options before sending any request.
        var _ = update(Pool.newBuilder().setFollow(name).setPort(1).build());
        var request = ListPoolsRequest.newBuilder().setName(name).build();
        return session.change(
                stub -> stub.listPools(request),
                ListPoolsResponse::getRevision,
                (current, site) -> current.getPoolsList().forEach(before -> site.addPools(update(before))));
    }

    private Pool update(Pool before) {
        Pool.Builder pool = before.toBuilder()
                .clearOverride()
                .setMonitor(monitor.applyTo(before.getMonitor()))
                .setGuards(before.getGuards().toBuilder().mergeFrom(guards.guards()))
                .clearLabels()
                .putAllLabels(labels.applyTo(before.getLabelsMap()));
        minEligible.ifPresent(pool::setMinEligible);
        if (unfollow) {
            pool.clearFollow().clearPort();
        }
        follow.applyTo(pool);
        return pool.build();
    }
}
