package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Builds the conntrack actions for connections to a listener that is not the first on its member port. The connection's
 * mark holds the listener ID. Replies can arrive at any node, so the node that forwards the requests announces the
 * connection with a frame on the member's segment. Serves clusters with level 1 nodes.
 */
final class VipConntrackMarks {
    static final MacAddress BROADCAST = new MacAddress(0xffff_ffff_ffffL);

    private final ConntrackZones zones;
    private final IpFamily family;
    private final Protocol transport;
    private final int listener;

    VipConntrackMarks(ConntrackZones zones, IpFamily family, Protocol transport, int listener) {
        this.zones = zones;
        this.family = family;
        this.transport = transport;
        this.listener = listener;
    }

    /** Returns the action that commits the connection with a listener ID as its mark, 0 for the first listener. */
    static Action commit(int zone, int listener) {
        return new Action.Conntrack(
                zone, Action.Conntrack.NO_RECIRCULATION, true, List.of(new Action.SetField(Field.CT_MARK, listener)));
    }

    /**
     * Returns the actions that announce a translated request to the other nodes: they reverse it and broadcast it on
     * the segment. No host accepts the frame, because its IP destination is the client. The packet stays reversed.
     *
     * @param segment the port of the member's segment
     * @param rank the listener's rank, which replaces the TTL
     */
    List<Action> announce(Port segment, int rank) {
        List<Action> actions = new ArrayList<>(Reversal.of(family, transport));
        Collections.addAll(
                actions,
                new Action.SetField(Field.ETH_SRC, segment.mac().value()),
                new Action.SetField(Field.ETH_DST, BROADCAST.value()),
                new Action.Move(Field.IP_TTL, Field.REG5),
                new Action.SetField(Field.IP_TTL, rank),
                new Action.Output(segment.number()),
                new Action.Move(Field.REG5, 0, Field.IP_TTL, 0, Field.IP_TTL.bits()));
        return actions;
    }

    /** Returns the actions that restore the direction of a reversed SYN and commit it as a handshake. */
    List<Action> commitHandshake() {
        List<Action> actions = new ArrayList<>(Reversal.of(family, transport));
        actions.add(commit(zones.opening(), listener));
        return actions;
    }

    /** Returns the actions that turn a handshake into an established connection, given a reversed packet. */
    List<Action> commitEstablished() {
        // Committed in the member's direction: in the client's, the handshake entry would last a day.
        List<Action> actions = new ArrayList<>(List.of(new Action.ConntrackClear(), commit(zones.opening(), 0)));
        actions.addAll(commitBothDirections());
        return actions;
    }

    /**
     * Returns the actions that commit a reversed packet in both directions and restore its direction. Conntrack expires
     * an unanswered connection early and a half-closed one late.
     */
    List<Action> commitBothDirections() {
        List<Action> actions = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            actions.addAll(Reversal.of(family, transport));
            actions.add(commit(zones.established(), listener));
        }
        return actions;
    }

    /** Returns the actions that commit a reversed UDP packet, which stays reversed. An unanswered flow lasts longer. */
    List<Action> commitUdp() {
        return List.of(new Action.ConntrackClear(), commit(zones.established(), listener));
    }
}
