package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListLoadBalancersRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows all fields of a load balancer. */
@Command(description = "Show a load balancer's configuration.", footer = "lbctl lb show shop")
public final class LbShow implements SessionCommand {
    @Parameters(paramLabel = "LB", description = "Load balancer name.")
    private String name = "";

    @Override
    public ExitCode run(Session session) {
        var request = ListLoadBalancersRequest.newBuilder().setName(name).build();
        session.show(
                stub -> stub.listLoadBalancers(request),
                (response, page) -> response.getLoadBalancersList()
                        .forEach(loadBalancer ->
                                new ObjectFields().add(loadBalancer).show(page)));
        return ExitCode.SUCCESS;
    }
}
