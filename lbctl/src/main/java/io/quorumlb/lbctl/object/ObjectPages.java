package io.quorumlb.lbctl.object;

import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListNodesRequest;
import io.quorumlb.proto.v1.ListSegmentsRequest;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.ListVipsRequest;
import io.quorumlb.proto.v1.ListVipsResponse;
import io.quorumlb.service.NodeAddresses;

/** The paginated lists of configuration objects. */
public final class ObjectPages {
    private ObjectPages() {}

    /** Returns all segments. */
    public static PagedList<ListSegmentsResponse> segments() {
        var request = ListSegmentsRequest.newBuilder();
        return PagedList.of(
                (stub, token) -> stub.listSegments(request.setPageToken(token).build()),
                ListSegmentsResponse::getNextPageToken);
    }

    /** Returns all listeners. */
    public static PagedList<ListListenersResponse> listeners() {
        var request = ListListenersRequest.newBuilder();
        return PagedList.of(
                (stub, token) -> stub.listListeners(request.setPageToken(token).build()),
                ListListenersResponse::getNextPageToken);
    }

    /** Returns the owned VIPs of a node, or all of them if the name is empty. */
    public static PagedList<ListVipsResponse> vips(String node) {
        var request = ListVipsRequest.newBuilder().setNode(node);
        return PagedList.of(
                (stub, token) -> stub.listVips(request.setPageToken(token).build()),
                ListVipsResponse::getNextPageToken);
    }

    /** Returns the members of a pool. */
    public static PagedList<ListMembersResponse> members(String pool) {
        return PagedList.members(ListMembersRequest.newBuilder().setPool(pool).build());
    }

    /** Reads the addresses of the nodes with their segments. */
    public static NodeAddresses nodeAddresses(Session session) {
        return new NodeAddresses(
                session.query(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()))
                        .getHostsList(),
                session.read(segments()).getSegmentsList());
    }
}
