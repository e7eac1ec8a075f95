package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.DurationConverter;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.output.DurationText;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetMemberWeightResponse;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets a member's weight. */
@Command(
        description = "Set a member's weight.",
        footer = {"# Double the default share over one minute", "lbctl member weight web/be1 200 --ramp 60s"})
public final class MemberWeight implements WriteCommand {
    @Mixin
    private final MemberWriteOptions member = new MemberWriteOptions();

    @Parameters(
            index = "1",
            paramLabel = "WEIGHT",
            converter = CountConverter.Weight.class,
            description = "Relative share of the slots, 0..1000. A member with weight 0 receives no traffic.")
    private int weight;

    @Option(
            names = "--ramp",
            paramLabel = "TIME",
            converter = DurationConverter.Hold.class,
            description = "Time to ramp up to a higher weight, 1s..7d, for example 60s.")
    private Duration ramp = Duration.ZERO;

    @Option(
            names = "--steps",
            paramLabel = "N",
            converter = CountConverter.Steps.class,
            description = "Number of ramp steps, 1..100. Default: 10.")
    private int steps;

    @Override
    public ExitCode run(Session session) {
        var request = SetMemberWeightRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .setWeight(weight)
                .setRampMillis(ramp.toMillis())
                .setRampSteps(steps)
                .build();
        String done = "%s has weight %d%s"
                .formatted(member.path(), weight, ramp.isZero() ? "" : ", reaches it in " + DurationText.of(ramp));
        return member.write(
                session,
                WaitLevel.INSTALLED,
                stub -> stub.setMemberWeight(request),
                SetMemberWeightResponse::getRevision,
                done);
    }
}
