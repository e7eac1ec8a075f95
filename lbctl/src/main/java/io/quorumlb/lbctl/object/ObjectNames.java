package io.quorumlb.lbctl.object;

import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.GetClusterStatusRequest;
import io.quorumlb.proto.v1.ListLoadBalancersRequest;
import io.quorumlb.proto.v1.ListLoadBalancersResponse;
import io.quorumlb.proto.v1.ListPrefixListsRequest;
import io.quorumlb.proto.v1.ListPrefixListsResponse;
import io.quorumlb.proto.v1.ListWebhooksRequest;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.LoadBalancer;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PrefixList;
import io.quorumlb.proto.v1.Segment;
import io.quorumlb.proto.v1.Vip;
import io.quorumlb.proto.v1.WebhookStatus;
import java.util.List;
import java.util.function.Function;

/** Looks up the names of existing objects, for shell completion. */
public final class ObjectNames {
    private ObjectNames() {}

    /**
     * Returns the names that an argument accepts; empty if its label does not denote existing objects.
     *
     * @param label the argument's {@code paramLabel}
     * @param typed the text so far. A member completes in two steps, so that only one pool's members are fetched.
     * @throws io.quorumlb.lbctl.run.CommandFailure if the names cannot be fetched
     */
    public static List<String> of(String label, String typed, Session session) {
        return switch (label) {
            case "POOL" -> pools(session);
            case "POOL/MEMBER" ->
                typed.indexOf('/') > 0
                        ? members(session, typed.substring(0, typed.indexOf('/')))
                        : names(pools(session), pool -> pool + "/");
            case "LISTENER", "SERVICE" ->
                names(session.read(ObjectPages.listeners()).getListenersList(), Listener::getName);
            case "OWNED-VIP" -> names(session.read(ObjectPages.vips("")).getVipsList(), Vip::getAddress);
            case "WEBHOOK" ->
                names(
                        session.query(stub -> stub.listWebhooks(ListWebhooksRequest.getDefaultInstance()))
                                .getWebhooksList(),
                        WebhookStatus::getName);
            case "LB" -> loadBalancers(session);
            case "PREFIX-LIST" -> prefixLists(session);
            case "SEGMENT" -> names(session.read(ObjectPages.segments()).getSegmentsList(), Segment::getName);
            // Not ListNodes: a dev cluster has no membership to list.
            case "NODE" ->
                names(
                        session.query(stub -> stub.getClusterStatus(GetClusterStatusRequest.getDefaultInstance()))
                                .getNodesList(),
                        NodeStatus::getNode);
            case "CONTEXT" -> List.copyOf(session.contexts().byName().keySet());
            default -> List.of();
        };
    }

    private static List<String> members(Session session, String pool) {
        return names(
                session.read(ObjectPages.members(pool)).getMembersList(),
                status -> pool + "/" + status.getMember().getName());
    }

    private static List<String> pools(Session session) {
        return names(session.read(PagedList.pools()).getPoolsList(), Pool::getName);
    }

    private static List<String> prefixLists(Session session) {
        var request = ListPrefixListsRequest.newBuilder();
        var pages = PagedList.of(
                (stub, token) ->
                        stub.listPrefixLists(request.setPageToken(token).build()),
                ListPrefixListsResponse::getNextPageToken);
        return names(session.read(pages).getPrefixListsList(), PrefixList::getName);
    }

    private static List<String> loadBalancers(Session session) {
        var request = ListLoadBalancersRequest.newBuilder();
        var pages = PagedList.of(
                (stub, token) ->
                        stub.listLoadBalancers(request.setPageToken(token).build()),
                ListLoadBalancersResponse::getNextPageToken);
        return names(session.read(pages).getLoadBalancersList(), LoadBalancer::getName);
    }

    private static <T> List<String> names(List<T> objects, Function<T, String> name) {
        return objects.stream().map(name).toList();
    }
}
