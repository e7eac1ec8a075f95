package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.SwitchIntent.Port;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Builds the conntrack actions for connections to a listener that is not the first on its member port. The connection's
 * mark holds the listener ID. Replies can arrive at any node, so the node that forwards the requests announces the
 * connection with a frame on the member's segment.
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

    /** Returns the action that writes a listener down, 0 for the first. */
    static Action remember(int zone, int listener) {
        return new Action.Conntrack(
                zone, Action.Conntrack.NO_RECIRCULATION, true, List.of(new Action.SetField(Field.CT_MARK, listener)));
    }

    /**
     * Returns the actions by which a node tells the others what a packet on its way to a member has asked: the packet
     * as the member would send it, to everybody on the segment. No host takes a packet that is not for its own address.
     * The packet stays so.
     *
     * @param segment the member's
     * @param rank of the listener, in place of the time to live
     */
    List<Action> tell(Port segment, int rank) {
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

    /**
     * Returns the actions that remember a SYN that looks as if the member had sent it; it is the client's again then.
     */
    List<Action> begun() {
        List<Action> actions = new ArrayList<>(Reversal.of(family, transport));
        actions.add(remember(zones.opening(), listener));
        return actions;
    }

    /** Returns the same for a packet of a connection that goes on: it begins no longer. */
    List<Action> goesOn() {
        // As the member's: as the client's it would keep the entry for a day.
        List<Action> actions = new ArrayList<>(List.of(new Action.ConntrackClear(), remember(zones.opening(), 0)));
        actions.addAll(bothSides());
        return actions;
    }

    /**
     * Returns the same for the end of a connection. The tracker forgets soon what only one side was heard of, and late
     * what only one side has ended: so it is shown each packet from both.
     */
    List<Action> bothSides() {
        List<Action> actions = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            actions.addAll(Reversal.of(family, transport));
            actions.add(remember(zones.established(), listener));
        }
        return actions;
    }

    /**
     * Returns the same for a flow of UDP, whose packet stays the member's: seen from one side it is kept for longer.
     */
    List<Action> flow() {
        return List.of(new Action.ConntrackClear(), remember(zones.established(), listener));
    }
}
