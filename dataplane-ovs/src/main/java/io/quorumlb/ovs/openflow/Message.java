package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.flow.Match;
import java.util.List;

/** A decoded OpenFlow message from the switch. */
sealed interface Message {
    /** Returns the transaction ID. A reply has the ID of its request. */
    int xid();

    /**
     * The switch's hello message.
     *
     * @param headerVersion highest supported version, if the switch sent no bitmap
     * @param versionBitmap one bit per supported version, bit 6 is OpenFlow 1.5; zero if the switch sent none
     */
    record Hello(int xid, int headerVersion, int versionBitmap) implements Message {}

    /**
     * An error reply.
     *
     * @param type error type
     * @param code error code within the type
     * @param data start of the request in hexadecimal, or ASCII text for a failed hello
     */
    record Failure(int xid, int type, int code, String data) implements Message {}

    /**
     * An echo request.
     *
     * @param payload data to send back, in hexadecimal
     */
    record EchoRequest(int xid, String payload) implements Message {}

    /** An echo reply. */
    record EchoReply(int xid) implements Message {}

    /**
     * A features reply.
     *
     * @param datapathId identity of the bridge
     * @param tables number of tables
     */
    record Features(int xid, long datapathId, int tables) implements Message {}

    /**
     * One part of a port dump.
     *
     * @param ports ports of this part
     * @param more whether another part follows
     */
    record Ports(int xid, List<PortDescription> ports, boolean more) implements Message {}

    /**
     * One part of a flow dump.
     *
     * @param flows flows of this part
     * @param more whether another part follows
     */
    record Flows(int xid, List<InstalledFlow> flows, boolean more) implements Message {}

    /**
     * A flow monitor update.
     *
     * @param xid 0, except that the first update has the xid of the request
     * @param changes changes by other clients; empty if the update covers only our own
     */
    record FlowUpdates(int xid, List<FlowChange> changes) implements Message {}

    /**
     * One part of a group dump.
     *
     * @param groups groups of this part
     * @param more whether another part follows
     */
    record Groups(int xid, List<Group> groups, boolean more) implements Message {}

    /**
     * One part of a meter dump.
     *
     * @param more whether another part follows
     */
    record Meters(int xid, List<MeterCodec.Description> meters, boolean more) implements Message {}

    /**
     * One part of the meter statistics.
     *
     * @param more whether another part follows
     */
    record MeterDrops(int xid, List<MeterCodec.Drops> drops, boolean more) implements Message {}

    /**
     * A packet that a flow sent to the controllers.
     *
     * @param table table of the flow
     * @param cookie cookie of the flow
     * @param fields in_port and the non-zero registers
     * @param frame the frame in hexadecimal, truncated to the length that the flow specifies
     */
    record PacketIn(int xid, int table, long cookie, Match fields, String frame) implements Message {}

    /** All requests before the barrier are done. */
    record BarrierReply(int xid) implements Message {}

    /**
     * A bundle control reply.
     *
     * @param bundle bundle ID, unsigned
     * @param step the reply type
     */
    record BundleControl(int xid, int bundle, BundleStep step) implements Message {}

    /**
     * An asynchronous message that this program does not use.
     *
     * @param type message type
     */
    record Ignored(int xid, int type) implements Message {}

    /**
     * One part of the table statistics.
     *
     * @param more whether another part follows
     */
    record Tables(int xid, List<TableStatistics> tables, boolean more) implements Message {}
}
