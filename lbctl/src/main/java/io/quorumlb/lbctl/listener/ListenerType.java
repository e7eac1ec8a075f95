package io.quorumlb.lbctl.listener;

import io.quorumlb.lbctl.object.ObjectType;
import io.quorumlb.lbctl.option.EmptyPolicyText;
import io.quorumlb.lbctl.output.Cell;
import io.quorumlb.lbctl.output.EnumNames;
import io.quorumlb.lbctl.output.ObjectFields;
import io.quorumlb.lbctl.output.ObjectTable;
import io.quorumlb.lbctl.output.Table;
import io.quorumlb.proto.v1.ControlServiceGrpc.ControlServiceBlockingStub;
import io.quorumlb.proto.v1.HashFields;
import io.quorumlb.proto.v1.ListListenersRequest;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.Protocol;
import java.util.List;
import java.util.Set;

/** Describes listeners for the generic object commands. */
public final class ListenerType extends ObjectType<ListListenersResponse, Listener> {
    /** Creates the type. */
    public ListenerType() {
        super("listener", "listener", "LISTENER", "web-http");
    }

    @Override
    protected ListListenersResponse list(
            ControlServiceBlockingStub stub, String name, String selector, String pageToken) {
        return stub.listListeners(ListListenersRequest.newBuilder()
                .setName(name)
                .setLabelSelector(selector)
                .setPageToken(pageToken)
                .build());
    }

    @Override
    protected List<Listener> objects(ListListenersResponse response) {
        return response.getListenersList();
    }

    @Override
    protected List<Listener> effective(ListListenersResponse response) {
        Set<String> sourceHashed = Set.copyOf(response.getSourceHashedListenersList());
        return objects(response).stream()
                .map(listener -> sourceHashed.contains(listener.getName())
                        ? listener.toBuilder()
                                .setHash(HashFields.HASH_FIELDS_SOURCE_ADDRESS)
                                .build()
                        : listener)
                .toList();
    }

    @Override
    protected ObjectFields fields(ListListenersResponse response, Listener listener) {
        ObjectFields fields = super.fields(response, listener);
        return response.getSourceHashedListenersList().contains(listener.getName())
                ? fields.add("effective_hash", Cell.of("source-address (the pool has client affinity)"))
                : fields;
    }

    @Override
    protected Table table(List<Listener> objects) {
        var table = new ObjectTable(
                "LISTENER",
                ">ID",
                "LOAD BALANCER",
                "VIP",
                "PROTOCOL",
                ">PORT",
                ">MEMBER-PORT",
                "POOL",
                "HASH",
                "WHEN-EMPTY",
                ">RATE",
                ">CLIENT-RATE");
        objects.forEach(listener -> table.row(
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
                Cell.of(EmptyPolicyText.format(listener)),
                Cell.of(rate(listener.getMaxNewConnectionsPerSecond())),
                Cell.of(rate(listener.getMaxNewConnectionsPerSecondPerClient()))));
        if (objects.stream().allMatch(listener -> listener.getMaxNewConnectionsPerSecond() == 0)) {
            table.table().wideOnly("RATE");
        }
        if (objects.stream().allMatch(listener -> listener.getMaxNewConnectionsPerSecondPerClient() == 0)) {
            table.table().wideOnly("CLIENT-RATE");
        }
        return table.table().wideOnly("LOAD BALANCER", "MEMBER-PORT", "HASH");
    }

    private static String rate(int perSecond) {
        return perSecond == 0 ? "" : perSecond + "/s";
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
