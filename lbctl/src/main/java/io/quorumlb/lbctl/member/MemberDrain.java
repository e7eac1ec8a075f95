package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.DrainWaitOption;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.DrainAction;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainMemberResponse;
import io.quorumlb.proto.v1.DrainSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stops sending new connections to a member. */
@Command(
        description = "Stop sending new connections to a member. Established TCP connections continue until they close."
                + " The command reports the remaining connections. --wait gone waits for them, so allow enough time, for example --timeout 1h."
                + " For a deploy, use 'lbctl member run'.",
        footer = {
            "# Drain a member",
            "lbctl member drain web/be1",
            "# Wait until its connections have ended",
            "lbctl member drain web/be1 --wait gone --timeout 1h",
            "# Drain it and delete it after 10 minutes",
            "lbctl member drain web/be1 --deadline 10m --then delete",
            "# Drain a host in all pools, as one revision",
            "lbctl member drain --host 10.20.0.2",
            "# Preview draining a rack",
            "lbctl member drain -l rack=7 --dry-run"
        })
public final class MemberDrain implements WriteCommand {
    @Mixin
    private final MemberTargets targets = new MemberTargets(new DrainWaitOption());

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Duration of the drain, 1s..7d, for example 10m. Requires --then.")
    private Duration deadline = Duration.ZERO;

    @Option(
            names = "--then",
            paramLabel = "delete",
            description = "Delete the member at the deadline. Default: the member stays drained.")
    private String then = "";

    @Override
    public ExitCode run(Session session) {
        if (then.isEmpty() != deadline.isZero()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--deadline and --then must be used together: --deadline 10m --then delete");
        }
        DrainAction action = then.isEmpty()
                ? DrainAction.DRAIN_ACTION_UNSPECIFIED
                : EnumNames.parse(DrainAction.values(), then, "--then");
        Optional<MemberWriteOptions> single = targets.single();
        if (single.isEmpty()) {
            return targets.changeSelected(
                    session,
                    ChangeMembersRequest.newBuilder()
                            .setDrain(DrainSpec.newBuilder()
                                    .setDeadlineMillis(deadline.toMillis())
                                    .setFinalAction(action)));
        }
        MemberWriteOptions member = single.get();
        if (member.untilGone()) {
            session.waits().requireTimeForDrain();
        }
        var request = DrainMemberRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .setDeadlineMillis(deadline.toMillis())
                .setFinalAction(action);
        String done = member.path()
                + (then.isEmpty()
                        ? " drained"
                        : " drained, will be deleted in " + DurationText.of(deadline) + " even if connections remain");
        List<MemberPath> watched = new ArrayList<>(List.of(member.path()));
        ExitCode written = member.write(
                session,
                member.untilGone() ? WaitLevel.GONE : WaitLevel.INSTALLED,
                stub -> {
                    DrainMemberResponse response = stub.drainMember(request.build());
                    response.getDeletedMembersList().stream()
                            .map(MemberPath::of)
                            .filter(path -> !watched.contains(path))
                            .forEach(watched::add);
                    return response;
                },
                DrainMemberResponse::getRevision,
                done);
        if (!member.untilGone() && written == ExitCode.SUCCESS && member.awaitsInstall()) {
            session.waits().reportConnections(watched);
        }
        return member.untilGone() && written == ExitCode.SUCCESS
                ? session.waits().awaitDrained(watched)
                : written;
    }
}
