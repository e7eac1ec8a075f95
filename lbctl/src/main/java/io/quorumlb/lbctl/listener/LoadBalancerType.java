package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.object.ObjectType;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListLoadBalancersRequest;
import io.quorumlb.proto.v1.ListLoadBalancersResponse;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.LoadBalancerState;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes load balancers for the generic object commands. */
public final class LoadBalancerType extends ObjectType<ListLoadBalancersResponse, LoadBalancer> {
    /** Creates the type. */
    public LoadBalancerType() {
        super("load balancer", "lb", "LB", "shop");
    }

    @Override
    protected ListLoadBalancersResponse list(
            ControlServiceBlockingStub stub, String name, String selector, String pageToken) {
        return stub.listLoadBalancers(ListLoadBalancersRequest.newBuilder()
                .setName(name)
                .setLabelSelector(selector)
                .setPageToken(pageToken)
                .build());
    }

    @Override
    protected List<LoadBalancer> objects(ListLoadBalancersResponse response) {
        return response.getLoadBalancersList();
    }

    @Override
    protected Table table(List<LoadBalancer> objects) {
        var table = new ObjectTable("LOAD BALANCER", "VIPS", "STATE", "DESCRIPTION");
        objects.forEach(loadBalancer -> {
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
        return table.table().truncate("DESCRIPTION");
    }

    private static String vips(LoadBalancer loadBalancer) {
        return Stream.of(loadBalancer.getVip(), loadBalancer.getVip6())
                .filter(vip -> !vip.isEmpty())
                .collect(Collectors.joining(", "));
    }
}
