package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberCeilingResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Sets or clears the ceiling on a member's effective weight. */
@Command(
        description = "Cap a member's effective weight. No slots move between the other members.",
        footer = {"# Limit a canary to effective weight 10", "lbctl member ramp web/be1 10"})
public final class MemberRamp implements WriteCommand {
    @Mixin
    private final MemberWriteOptions member = new MemberWriteOptions();

    @Parameters(
            index = "1",
            paramLabel = "N",
            converter = CountConverter.class,
            description = "Maximum effective weight, from 0 to the member's weight. The full weight removes the cap.")
    private int ceiling;

    @Override
    public ExitCode run(Session session) {
        var request = SetMemberCeilingRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .setCeiling(ceiling)
                .build();
        String done = "%s is capped at effective weight %d".formatted(member.path(), ceiling);
        return member.write(
                session,
                WaitLevel.INSTALLED,
                stub -> stub.setMemberCeiling(request),
                SetMemberCeilingResponse::getRevision,
                done);
    }
}
