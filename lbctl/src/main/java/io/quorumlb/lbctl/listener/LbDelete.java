package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.object.DeleteOptions;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.WriteCommand;
import io.quorumlb.proto.v1.DeleteLoadBalancerRequest;
import io.quorumlb.proto.v1.ObjectKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a load balancer. */
@Command(
        description = "Delete a load balancer. Without --cascade it must have no listeners.",
        footer = {"lbctl lb delete shop", "# Also delete its listeners", "lbctl lb delete shop --cascade"})
public final class LbDelete implements WriteCommand {
    @Parameters(paramLabel = "LB", description = "Load balancer name.")
    private String name = "";

    @Mixin
    private final DeleteOptions options = new DeleteOptions();

    @Override
    public ExitCode run(Session session) {
        var request = DeleteLoadBalancerRequest.newBuilder().setName(name).build();
        return options.delete(
                session,
                ObjectKind.OBJECT_KIND_LOAD_BALANCER,
                name,
                () -> session.write(
                        stub -> stub.deleteLoadBalancer(request),
                        (response, page) -> page.line(
                                "load balancer %s deleted, revision %d".formatted(name, response.getRevision()))));
    }
}
