package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.MemberPath;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ExplainMemberRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Explains a member's effective weight. */
@Command(
        description = "Explain why a member does or does not receive traffic. Shows each node's probe results,"
                + " the quorum's verdict and the resulting generation.",
        footer = "lbctl member explain web/be1")
public final class MemberExplain implements SessionCommand {
    @SuppressWarnings("NullAway.Init") // required, so picocli sets it before the command runs
    @Parameters(
            paramLabel = "POOL/MEMBER",
            converter = MemberPath.Converter.class,
            description = "Member name, for example web/be1.")
    private MemberPath path;

    @Override
    public ExitCode run(Session session) {
        var request = ExplainMemberRequest.newBuilder()
                .setPool(path.pool())
                .setMember(path.member())
                .build();
        var response = session.show(stub -> stub.explainMember(request), new ExplainView());
        return ExplainView.worstFirst(response).getFirst().getEffectiveWeight() > 0
                ? ExitCode.SUCCESS
                : ExitCode.FAILURE;
    }
}
