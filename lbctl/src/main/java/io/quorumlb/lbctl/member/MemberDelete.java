package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.WaitLevel;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DeleteMemberResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Deletes a member. */
@Command(description = "Delete a member.", footer = "lbctl member delete web/be1")
public final class MemberDelete implements WriteCommand {
    @Mixin
    private final MemberWriteOptions member = new MemberWriteOptions();

    @Override
    public ExitCode run(Session session) {
        var request = DeleteMemberRequest.newBuilder()
                .setPool(member.path().pool())
                .setMember(member.path().member())
                .build();
        String done = member.path() + " deleted";
        return member.write(
                session,
                WaitLevel.COMMITTED,
                stub -> stub.deleteMember(request),
                DeleteMemberResponse::getRevision,
                done);
    }
}
