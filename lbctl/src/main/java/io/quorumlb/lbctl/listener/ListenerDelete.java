package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a listener. */
@Command(description = "Delete a listener.", footer = "lbctl listener delete web-http")
public final class ListenerDelete implements WriteCommand {
    @Parameters(paramLabel = "LISTENER", description = "Listener name.")
    private String name = "";

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        var request = DeleteListenerRequest.newBuilder().setName(name).build();
        return session.write(
                stub -> stub.deleteListener(request),
                (response, page) ->
                        page.line("listener %s deleted, revision %d".formatted(name, response.getRevision())));
    }
}
