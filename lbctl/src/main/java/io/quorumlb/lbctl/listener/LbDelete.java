package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.CommitWait;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.DeleteLoadBalancerRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a load balancer without listeners. */
@Command(description = "Delete a load balancer. It must have no listeners.", footer = "lbctl lb delete shop")
public final class LbDelete implements SessionCommand {
    @Parameters(paramLabel = "LB", description = "Load balancer name.")
    private String name = "";

    @Mixin
    private final CommitWait wait = new CommitWait();

    @Override
    public ExitCode run(Session session) {
        wait.check();
        var request = DeleteLoadBalancerRequest.newBuilder().setName(name).build();
        return session.write(
                stub -> stub.deleteLoadBalancer(request),
                (response, page) ->
                        page.line("load balancer %s deleted, revision %d".formatted(name, response.getRevision())));
    }
}
