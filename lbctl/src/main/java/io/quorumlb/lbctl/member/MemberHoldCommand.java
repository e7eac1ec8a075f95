package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.CommandFailure;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.HoldMemberResponse;
import io.quorumlb.proto.v1.HoldSpec;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Overrides a member's health for a limited time. */
@Command(
        description = "Force a member up or down for a limited time. Health checks apply again when the hold expires.",
        footer = {
            "# Keep a member out of traffic for 30 minutes",
            "lbctl member hold web/be1 --down --for 30m --reason 'kernel upgrade'",
            "# Do the same for a rack",
            "lbctl member hold -l rack=7 --down --for 30m"
        })
public final class MemberHoldCommand implements WriteCommand {
    @Mixin
    private final MemberTargets targets = new MemberTargets();

    @Option(names = "--down", description = "Send the member no traffic. Unlike a drain, this resets its connections.")
    private boolean down;

    @Option(names = "--up", description = "Send the member traffic even if its health checks fail.")
    private boolean up;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            required = true,
            converter = DurationConverter.Hold.class,
            description = "Duration of the hold, 1s..7d, for example 10m.")
    private Duration time = Duration.ZERO;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason to show to other operators, at most 200 characters.")
    private String reason = "";

    @Override
    public ExitCode run(Session session) {
        if (up == down) {
            throw new CommandFailure(ExitCode.USAGE, "specify exactly one of --down and --up");
        }
        HeldAs heldAs = up ? HeldAs.HELD_AS_UP : HeldAs.HELD_AS_DOWN;
        Optional<MemberWriteOptions> single = targets.single();
        if (single.isEmpty()) {
            return targets.changeSelected(
                    session,
                    ChangeMembersRequest.newBuilder()
                            .setHold(HoldSpec.newBuilder()
                                    .setHeldAs(heldAs)
                                    .setDurationMillis(time.toMillis())
                                    .setReason(reason)));
        }
        MemberWriteOptions member = single.get();
        var request = HoldMemberRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .setHeldAs(heldAs)
                .setDurationMillis(time.toMillis())
                .setReason(reason)
                .build();
        String done = "%s held %s for %s".formatted(member.path(), up ? "up" : "down", DurationText.of(time));
        return member.write(
                session, WaitLevel.INSTALLED, stub -> stub.holdMember(request), HoldMemberResponse::getRevision, done);
    }
}
