package io.quorumlb.lbctl.member;

import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.proto.v1.ListMembersRequest;
import io.quorumlb.proto.v1.ListMembersResponse;

/** Reads all pages of a member list. */
public final class MemberPages {
    private MemberPages() {}

    /** Returns the paged list for a request. */
    public static PagedList<ListMembersResponse> of(ListMembersRequest request) {
        return PagedList.of(
                (stub, token) ->
                        stub.listMembers(request.toBuilder().setPageToken(token).build()),
                ListMembersResponse::getNextPageToken);
    }
}
