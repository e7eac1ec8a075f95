package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListListenersRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows all fields of a listener. */
@Command(description = "Show a listener's configuration.", footer = "lbctl listener show web-http")
public final class ListenerShow implements SessionCommand {
    @Parameters(paramLabel = "LISTENER", description = "Listener name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var request = ListListenersRequest.newBuilder().setName(name).build();
        session.show(
                stub -> stub.listListeners(request),
                (response, page) -> response.getListenersList()
                        .forEach(listener -> new ObjectFields().add(listener).show(page)));
        return ExitCode.SUCCESS;
    }
}
