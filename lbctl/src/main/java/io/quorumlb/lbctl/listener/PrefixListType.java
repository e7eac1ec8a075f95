package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.object.ObjectType;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.ListPrefixListsRequest;
import io.quorumlb.proto.v1.ListPrefixListsResponse;
import io.quorumlb.proto.v1.PrefixList;
import java.util.List;

/** Describes prefix lists for the generic object commands. */
public final class PrefixListType extends ObjectType<ListPrefixListsResponse, PrefixList> {
    /** Creates the type. */
    public PrefixListType() {
        super("prefix list", "prefix-list", "PREFIX-LIST", "office");
    }

    @Override
    protected ListPrefixListsResponse list(
            ControlServiceBlockingStub stub, String name, String selector, String pageToken) {
        return stub.listPrefixLists(ListPrefixListsRequest.newBuilder()
                .setName(name)
                .setLabelSelector(selector)
                .setPageToken(pageToken)
                .build());
    }

    @Override
    protected List<PrefixList> objects(ListPrefixListsResponse response) {
        return response.getPrefixListsList();
    }

    @Override
    protected PrefixList withDefaults(PrefixList list) {
        return list.toBuilder()
                .clearPrefixes()
                .addPrefixes(Integer.toString(list.getPrefixesCount()))
                .build();
    }

    @Override
    protected void showState(ListPrefixListsResponse response, Page page) {
        page.blankLine();
        objects(response).forEach(list -> list.getPrefixesList().forEach(page::line));
    }

    @Override
    protected Table table(List<PrefixList> objects) {
        var table = new ObjectTable("PREFIX LIST", ">IPV4", ">IPV6");
        for (PrefixList list : objects) {
            long ipv6 = list.getPrefixesList().stream()
                    .filter(prefix -> prefix.contains(":"))
                    .count();
            table.row(
                    list.getId(),
                    list.getLabelsMap(),
                    list.getRevision(),
                    Cell.of(list.getName()),
                    Cell.of(list.getPrefixesCount() - ipv6),
                    Cell.of(ipv6));
        }
        return table.table();
    }
}
