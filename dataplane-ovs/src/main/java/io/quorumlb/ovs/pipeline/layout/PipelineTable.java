package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.PrefixFlows;

/**
 * The tables of the pipeline. Packets only move to higher numbers. {@code docs/internals/pipeline/} describes each
 * table.
 */
public enum PipelineTable {
    /**
     * Classifies packets by port and destination, responds to ARP and starts the response to neighbour solicitations.
     */
    INGRESS(0),
    /** Accepts a claim to a VIP only from another node's MAC address. */
    CLAIM_SENDER(1),
    /** Accepts a claim only if its ownership revision is higher than this node's. */
    CLAIM_REVISION(2),
    /** Stops responding for the claimed VIP. */
    YIELD(3),
    /** Finds the listener. */
    LISTENER(8),
    /** Limits a listener's new connections per second. */
    CONNECTION_RATE(9),
    /** Hashes addresses, protocol and ports to a slot. */
    SLOT_FUNCTION(10),
    /** Finds the member that owns the slot. */
    SLOTS(11),
    /** Unused. Slot flows that a release of feature level 1 left in the switch may lead here. */
    HANDOVER(12),
    /** Writes the member's address and port. */
    MEMBER(13),
    /** Records a connection's VIP when listeners share a member port. */
    ASKED_VIP(14),
    /** Writes the VIP and its port into a reply. */
    UN_DNAT(15),
    /** Writes the VIP and its port into a reply from a shared member port. */
    ANSWERING_VIP(16),
    /** Decrements the TTL. */
    TTL(20),
    /** Writes MAC addresses and sends to the member. */
    EGRESS(21),
    /** Writes MAC addresses and sends the reply to the router. */
    RETURN_EGRESS(25),
    /** Responds to echo requests. */
    ECHO(30),
    /** Completes the response to a neighbour solicitation. */
    ADVERTISEMENT(33),
    /** Reports the slot of a probe packet to the controller. */
    FINGERPRINT(40),
    /** Source NAT: separates known connections from unknown ones. */
    CONNECTION(50),
    /** Source NAT: chooses between the NAT entries and the entry in the connection table. */
    STORED_CONNECTION(51),
    /** Source NAT: handles a packet without a usable entry in the connection table. */
    UNKNOWN_CONNECTION(52),
    /** Source NAT: marks an entry as carried, or closes it. */
    UPKEEP(53),
    /** Source NAT: sends a first packet on to the slot function. */
    NEW_CONNECTION(54),
    /** Source NAT: counts the connections of draining members. */
    DRAIN(55),
    /** Source NAT: translates the destination of a known connection, or releases it. */
    KNOWN_MEMBER(56),
    /** Source NAT: reports the member side of a released connection. */
    RELEASE(57),
    /** Source NAT: translates the source. */
    SOURCE(58),
    /** Source NAT: detects port exhaustion on the kernel datapath. */
    PORT_CHECK(59),
    /** Source NAT: passes only translated packets. */
    TRANSLATED(60),
    /** Source NAT: puts a new translation into a label, and undoes it. */
    NEW_LABEL(61),
    /** Source NAT: passes replies of known connections to the client side. */
    MEMBER_REPLY(62),
    /** Source NAT: counts replies. */
    CLIENT_REPLY(63),
    /** Source NAT: sends a reply to the client or its router. */
    CLIENT_HOP(64),
    /** Source NAT: finds a reply's client, and keeps the entry alive. */
    REPLY_UPKEEP(65),
    /** Source NAT: closes the entry of a connection that the member has reset. */
    MEMBER_RESET(66),
    /** Source NAT: reports the entry that an ICMP error from a client's side concerns. */
    CLIENT_ERROR(67),
    /** Passes the replies to probes of a VIP to the host. */
    PROBE_REPLY(70),
    /** Decides whether a packet needs the connection table. */
    ROUTE(79),
    /** Prepares the label of a new entry. */
    POOL(80),
    /** Looks the packet up in the connection table. */
    LOOKUP(81),
    /** Loads a valid entry. */
    ENTRY(82),
    /** Chooses the member and the change of the entry. */
    DECISION(83),
    /** Compares the member with the slot's owner. */
    COMPARISON(84),
    /** Counts the packets for other members than the owner, and releases those of lost members. */
    DIVERSION(85),
    /** Subroutine: changes the entry, its reply entry and the peers' copies. */
    WRITE(86),
    /** Subroutine: commits one conntrack entry. */
    STORE(87),
    /** Subroutine: derives the entry for replies, where a forwarding mode needs one. */
    REPLY_ENTRY(88),
    /** Subroutine: sends a copy to the peers. */
    SEND_COPY(89),
    /** Unpacks a peer's copy and looks it up. */
    RECEIVE_COPY(90),
    /** Applies a copy to the connection table. */
    APPLY_COPY(91),
    /** Source NAT: writes the entry of a new translation. */
    NEW_ENTRY(92),
    /** Source NAT: accepts an entry whose source address exists. */
    STORED_SOURCE(93),
    /** Source NAT: accepts an entry whose member keeps its connections. */
    STORED_MEMBER(94),
    /** Source NAT: writes an entry's member and ports into the packet. */
    COPY_DESTINATION(95),
    /** Source NAT: writes an entry's source address into the packet. */
    COPY_SOURCE(96),
    /** Source NAT: forwards a rewritten request, or turns it into the key of its reply entry. */
    COPY_TRANSLATED(97),
    /** Source NAT: stores a reply entry, which also reserves its source port. */
    COPY_RESERVATION(98),
    /** Source NAT: finds the port towards the client of a rewritten reply. */
    COPY_REPLY(99),
    /** Reports the member of an ICMP error's connection to the controller. */
    ERROR_MEMBER(100),
    /** Subroutine: writes the reply entry of a connection to a shared member port. */
    REPLY_STORE(101),
    /** Subroutine: closes the entry of an earlier connection between the same client port and member port. */
    SUPERSEDE(102),
    /** Finds the listener of a reply from a shared member port. */
    REPLY_LISTENER(103),
    /** Decides whether an ACK without an entry, to a shared member port, gets one. */
    ADOPTION(104),
    /** Subroutine: chooses between a client's recorded member and the slot's owner. */
    CLIENT_CHOICE(105),
    /** Subroutine: loads a client's recorded member. The switch learns all of its flows. */
    CLIENTS(FlowKey.CLIENT_TABLE),
    /** Subroutine: records a client's member. */
    CLIENT_RECORD(107),
    /** Subroutine: copies a client entry to the peers. */
    CLIENT_COPY(108),
    /** Passes or drops a packet by the results of its listener's allow and deny lists. */
    SOURCE_FILTER(120),
    /** Subroutine: looks the source address up in a prefix list. */
    PREFIXES(PrefixFlows.TABLE),
    /** Counts the fragmented packets that the controller drops. */
    FRAGMENT_DROP(122),
    /** Sends a packet into its tunnel, unless it is too big. */
    TUNNEL(130),
    /** Shows which generation the switch holds; no packet reaches it. */
    MARKER(250);

    private final int id;

    PipelineTable(int id) {
        this.id = id;
    }

    /** Returns the OpenFlow table number. */
    public int id() {
        return id;
    }

    /** Returns the instruction that continues in a table with a higher number. */
    public static Instruction goTo(PipelineTable table) {
        return new Instruction.GotoTable(table.id);
    }

    /** Returns the action that runs a table's flow and then continues with the next action. */
    public static Action call(PipelineTable table) {
        return new Action.Resubmit(table.id);
    }
}
