package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.EnableMemberResponse;
import io.quorumlb.proto.v1.EnableSpec;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Returns a drained member to service. */
@Command(
        description = "Return a drained member to service.",
        footer = {
            "# Enable a member",
            "lbctl member enable web/be1",
            "# Ramp up to the full weight over 5 minutes",
            "lbctl member enable web/be1 --ramp 5m",
            "# Enable a host in all pools",
            "lbctl member enable --host 10.20.0.2"
        })
public final class MemberEnable implements WriteCommand {
    @Mixin
    private final MemberTargets targets = new MemberTargets();

    @Option(
            names = "--ramp",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Slow start: time to reach the full weight, 1s..7d, for example 10m.")
    private Duration ramp = Duration.ZERO;

    @Option(
            names = "--steps",
            paramLabel = "N",
            converter = CountConverter.Steps.class,
            description = "Number of ramp steps, 1..100. Default: 10.")
    private int steps;

    @Override
    public ExitCode run(Session session) {
        Optional<MemberWriteOptions> single = targets.single();
        if (single.isEmpty()) {
            return targets.changeSelected(
                    session,
                    ChangeMembersRequest.newBuilder()
                            .setEnable(EnableSpec.newBuilder()
                                    .setRampMillis(ramp.toMillis())
                                    .setRampSteps(steps)));
        }
        MemberWriteOptions member = single.get();
        var request = EnableMemberRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .setRampMillis(ramp.toMillis())
                .setRampSteps(steps)
                .build();
        String done = member.path()
                + (ramp.isZero() ? " enabled" : " enabled, reaches its full weight in " + DurationText.of(ramp));
        return member.write(
                session,
                WaitLevel.INSTALLED,
                stub -> stub.enableMember(request),
                EnableMemberResponse::getRevision,
                done);
    }
}
