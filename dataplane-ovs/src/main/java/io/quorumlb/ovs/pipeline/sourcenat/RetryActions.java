package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.Registers.OUT_PORT;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;

import io.quorumlb.net.MacAddress;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.List;

/** The packet-out actions with which the controller moves a handshake to another member. See {@link RetryFlows}. */
public record RetryActions(SwitchIntent intent) {
    /**
     * The way from a client to a member.
     *
     * @param asked from the client to the member
     * @param port the OpenFlow port towards the member
     * @param slot the connection's slot, which selects the source address
     */
    public record Route(int member, Tuple asked, int port, int slot) {
        private int bucket() {
            return slot & ((1 << SourceNatState.BUCKET_BITS) - 1);
        }
    }

    /** Sends a client's SYN to a member. It gets only a member-side entry, so the response goes to the controller. */
    public List<Action> trial(Route route) {
        return toMember(
                route,
                intent.datapath() == DatapathType.SYSTEM
                        ? PATH.on(SourceNatState.KEEP_LOW_PORT).set()
                        : Stage.FIRST.flags().on(SourceNatState.CHECK).set());
    }

    /** Sends a reset to a member that has responded too late. Without a member-side entry, table 60 drops it. */
    public List<Action> reset(Route route) {
        return toMember(route, PATH.on(SourceNatState.CHECK).set());
    }

    private static List<Action> toMember(Route route, Action flags) {
        return address(route.asked())
                .then(
                        new Action.SetField(Field.REG1, route.bucket()),
                        new Action.SetField(Field.REG2, route.member()),
                        new Action.SetField(OUT_PORT, route.port()),
                        flags,
                        call(PipelineTable.SOURCE))
                .actions();
    }

    /**
     * Makes a SYN create the client-side entry for a member that has accepted it, and sends nothing.
     *
     * @param ingress the OpenFlow port on which the client's packets arrive from {@code sender}
     */
    public List<Action> open(Tuple request, Route route, MacAddress sender, int ingress) {
        return commit(request, route, sender.value(), ingress);
    }

    /** Like {@link #open}, for a member that has refused. The client's next SYN is then released to the controller. */
    public List<Action> park(Tuple request, Route route, MacAddress sender, int ingress) {
        return commit(request, route, sender.value() | ClientSideLayout.LABEL_HIGH_PARKED, ingress);
    }

    private List<Action> commit(Tuple request, Route route, long labelHigh, int ingress) {
        int mark = ClientSideLayout.KNOWN | ClientSideLayout.REPORTING | route.member();
        long unanswered = intent.datapath() == DatapathType.NETDEV ? ClientSideLayout.LABEL_HIGH_UNANSWERED : 0;
        Action commit = SourceNatState.commit(
                        intent.zones().clientSide(),
                        new Action.SetField(Field.CT_MARK, Integer.toUnsignedLong(mark)),
                        Action.SetField.wide(
                                Field.CT_LABEL,
                                labelHigh | unanswered,
                                (long) route.bucket() << ClientSideLayout.LABEL_STAMP
                                        | Integer.toUnsignedLong(ingress)))
                .with(Nat.destination(route.asked().destination(), route.asked().destinationPort()));
        return address(request).then(commit).actions();
    }

    /** Passes a trial's SYN-ACK through the client-side entry that {@link #open} has created. */
    public List<Action> accept() {
        return List.of(
                new Action.Conntrack(intent.zones().clientSide(), PipelineTable.CLIENT_REPLY.id()).with(Nat.EXISTING));
    }

    /** Passes on a {@linkplain RetryFlows#WITHHELD withheld} response, through an OpenFlow port. */
    public static List<Action> toClient(int port) {
        return List.of(new Action.SetField(OUT_PORT, port), call(PipelineTable.CLIENT_HOP));
    }

    private static ActionList address(Tuple tuple) {
        return new ActionList(
                Headers.setDestination(tuple.destination()),
                new Action.SetField(Field.TCP_DST, tuple.destinationPort()),
                new Action.SetField(Field.TCP_SRC, tuple.sourcePort()));
    }
}
