package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListMembersRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists members and each node's observation of them. */
@Command(
        description = "List members with their health and traffic.",
        footer = {
            "# List the members of one pool",
            "lbctl member list web",
            "# Show every node's observation of the members in rack 7",
            "lbctl member list -l rack=7 -o wide"
        })
public final class MemberList implements SessionCommand {
    @Parameters(paramLabel = "POOL", arity = "0..1", description = "List only the members of this pool.")
    private String pool = "";

    @Option(names = "--pool", paramLabel = "POOL", description = "Same as the POOL argument.")
    private String poolOption = "";

    @Mixin
    private final SelectorOption options = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        var request = ListMembersRequest.newBuilder()
                .setPool(poolOption.isEmpty() ? pool : poolOption)
                .setLabelSelector(options.selector())
                .setIncludeTraffic(true)
                .build();
        session.showAll(MemberPages.of(request), new MembersView());
        return ExitCode.SUCCESS;
    }
}
