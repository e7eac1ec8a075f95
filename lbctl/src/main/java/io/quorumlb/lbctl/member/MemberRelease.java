package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.ReleaseMemberResponse;
import io.quorumlb.proto.v1.ReleaseSpec;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Ends a hold early. */
@Command(
        description = "End a member's hold early. Health checks apply again.",
        footer = {"lbctl member release web/be1", "lbctl member release -l rack=7"})
public final class MemberRelease implements WriteCommand {
    @Mixin
    private final MemberTargets targets = new MemberTargets();

    @Override
    public ExitCode run(Session session) {
        Optional<MemberWriteOptions> single = targets.single();
        if (single.isEmpty()) {
            return targets.changeSelected(
                    session, ChangeMembersRequest.newBuilder().setRelease(ReleaseSpec.getDefaultInstance()));
        }
        MemberWriteOptions member = single.get();
        var request = ReleaseMemberRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .build();
        String done = member.path() + " released";
        return member.write(
                session,
                WaitLevel.INSTALLED,
                stub -> stub.releaseMember(request),
                ReleaseMemberResponse::getRevision,
                done);
    }
}
