package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DeletePrefixListRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a prefix list. */
@Command(description = "Delete a prefix list. No listener may use it.", footer = "lbctl prefix-list delete office")
public final class PrefixListDelete implements WriteCommand {
    @Parameters(index = "0", paramLabel = "PREFIX-LIST", description = "Prefix list name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var request = DeletePrefixListRequest.newBuilder().setName(name).build();
        return session.write(
                stub -> stub.deletePrefixList(request),
                (response, page) ->
                        page.line("prefix list %s deleted, revision %d".formatted(name, response.getRevision())));
    }
}
