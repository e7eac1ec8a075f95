package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.ListLoadBalancersRequest;
import io.quorumlb.proto.v1.ListLoadBalancersResponse;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the load balancers. */
@Command(description = "List load balancers.", footer = "lbctl lb list")
public final class LbList implements SessionCommand {
    @Mixin
    private final SelectorOption options = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        var request = ListLoadBalancersRequest.newBuilder().setLabelSelector(options.selector());
        session.showAll(
                PagedList.of(
                        (stub, token) -> stub.listLoadBalancers(
                                request.setPageToken(token).build()),
                        ListLoadBalancersResponse::getNextPageToken),
                LbList::view);
        return ExitCode.SUCCESS;
    }

    private static void view(ListLoadBalancersResponse response, Page page) {
        var table = new ObjectTable(page, "LOAD BALANCER", "VIPS", "STATE", "DESCRIPTION");
        response.getLoadBalancersList().forEach(loadBalancer -> {
            Cell state = Cell.of(EnumNames.lower(LoadBalancerState.class, loadBalancer.getStateValue()));
            table.row(
                    loadBalancer.getId(),
                    loadBalancer.getLabelsMap(),
                    loadBalancer.getRevision(),
                    Cell.of(loadBalancer.getName()),
                    Cell.of(vips(loadBalancer)),
                    loadBalancer.getState() == LoadBalancerState.LOAD_BALANCER_STATE_DISABLED
                            ? state.withTone(Cell.Tone.WARNING)
                            : state,
                    Cell.of(loadBalancer.getDescription()));
        });
        table.show();
    }

    private static String vips(LoadBalancer loadBalancer) {
        return Stream.of(loadBalancer.getVip(), loadBalancer.getVip6())
                .filter(vip -> !vip.isEmpty())
                .collect(Collectors.joining(", "));
    }
}
