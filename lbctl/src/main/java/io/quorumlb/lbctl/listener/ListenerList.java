package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.option.EmptyPolicyText;
import io.quorumlb.lbctl.option.SelectorOption;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.PagedList;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the listeners. */
@Command(description = "List listeners.", footer = "lbctl listener list")
public final class ListenerList implements SessionCommand {
    @Mixin
    private final SelectorOption options = new SelectorOption();

    @Override
    public ExitCode run(Session session) {
        var request = ListListenersRequest.newBuilder().setLabelSelector(options.selector());
        session.showAll(
                PagedList.of(
                        (stub, token) ->
                                stub.listListeners(request.setPageToken(token).build()),
                        ListListenersResponse::getNextPageToken),
                ListenerList::view);
        return ExitCode.SUCCESS;
    }

    private static void view(ListListenersResponse response, Page page) {
        var table = new ObjectTable(
                page,
                "LISTENER",
                ">ID",
                "LOAD BALANCER",
                "VIP",
                "PROTOCOL",
                ">PORT",
                ">MEMBER-PORT",
                "POOL",
                "HASH",
                "WHEN-EMPTY");
        response.getListenersList()
                .forEach(listener -> table.row(
                        listener.getId(),
                        listener.getLabelsMap(),
                        listener.getRevision(),
                        Cell.of(listener.getName()),
                        Cell.of(listener.getId()),
                        Cell.of(listener.getLoadBalancer()),
                        Cell.of(listener.getVip()),
                        Cell.of(EnumNames.lower(Protocol.class, listener.getProtocolValue())),
                        Cell.of(ports(listener)),
                        Cell.of(memberPort(listener)),
                        Cell.of(listener.getPool()),
                        Cell.of(hash(listener.getHashValue())),
                        Cell.of(EmptyPolicyText.format(listener))));
        table.show();
    }

    private static String ports(Listener listener) {
        if (listener.getProtocol() == Protocol.PROTOCOL_ANY || listener.getAllPorts()) {
            return "all";
        }
        return listener.getPortLast() == 0
                ? Integer.toString(listener.getPort())
                : listener.getPort() + "-" + listener.getPortLast();
    }

    private static String memberPort(Listener listener) {
        if (listener.getMemberPort() != 0) {
            return Integer.toString(listener.getMemberPort());
        }
        boolean single = listener.getPort() != 0 && listener.getPortLast() == 0;
        return single ? "own" : "same";
    }

    private static String hash(int fields) {
        int known =
                fields == HashFields.HASH_FIELDS_UNSPECIFIED_VALUE ? HashFields.HASH_FIELDS_FIVE_TUPLE_VALUE : fields;
        return EnumNames.lower(HashFields.class, known).replace('_', '-');
    }
}
