package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.MemberStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows all fields of a member and each node's observation of it. */
@Command(description = "Show a member's configuration and health.", footer = "lbctl member show web/be1")
public final class MemberShow implements SessionCommand {
    @SuppressWarnings("NullAway.Init") // required, so picocli sets it before the command runs
    @Parameters(
            paramLabel = "POOL/MEMBER",
            converter = MemberPath.Converter.class,
            description = "Member name, for example web/be1.")
    private MemberPath path;

    @Override
    public ExitCode run(Session session) {
        var request = ListMembersRequest.newBuilder()
                .setPool(path.pool())
                .setName(path.member())
                .build();
        session.show(stub -> stub.listMembers(request), MemberShow::view);
        return ExitCode.SUCCESS;
    }

    private static void view(ListMembersResponse response, Page page) {
        for (MemberStatus status : response.getMembersList()) {
            var fields = new ObjectFields()
                    .add(status.getMember())
                    .add("effective_weight", MembersView.effective(status))
                    .add("slots", Cell.of(status.getSlots()));
            status.getObservationsList()
                    .forEach(observation -> fields.add("observation", Cell.of(MembersView.observation(observation))));
            fields.show(page);
        }
    }
}
