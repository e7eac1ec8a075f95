package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.PrefixFlows;

/**
 * The tables of the pipeline and their owners. Packets normally move to higher numbers. {@code make docs} generates
 * {@code docs/internals/pipeline/tables.md} from the comments of these constants and of the {@link Priority} constants.
 */
public enum PipelineTable {
    /**
     * Classifies packets by port and destination, responds to ARP and starts the response to neighbour solicitations.
     * See {@code docs/internals/pipeline/ingress.md}.
     */
    INGRESS(0, Feature.INGRESS),
    /**
     * Accepts a claim to a VIP only from another node's MAC address. See
     * {@code docs/internals/pipeline/shared-links.md#yielding}.
     */
    CLAIM_SENDER(1, Feature.CLAIM),
    /**
     * Accepts a claim only if its ownership revision is higher than this node's. OpenFlow cannot compare two fields, so
     * each bit has two flows.
     */
    CLAIM_REVISION(2, Feature.CLAIM),
    /** Learns the flow that stops the responses for the claimed VIP. */
    YIELD(3, Feature.CLAIM),
    /**
     * Drops a first packet whose client has exceeded its connection rate, or returns it to its listener. See
     * {@code docs/internals/pipeline/admission.md#the-limit-per-client}.
     */
    CLIENT_RATE_RESULT(7, Feature.ADMISSION),
    /** Finds the listener and its slot set. See {@code docs/internals/pipeline/slots.md#listeners}. */
    LISTENER(8, Feature.LISTENER),
    /**
     * Limits a listener's new connections per second. See
     * {@code docs/internals/pipeline/admission.md#the-limit-per-listener}.
     */
    CONNECTION_RATE(9, Feature.ADMISSION),
    /** Hashes addresses, protocol and ports to a slot. See {@code docs/internals/pipeline/slots.md#the-hash}. */
    SLOT_FUNCTION(10, Feature.SLOT),
    /** Finds the member that owns the slot. */
    SLOTS(11, Feature.SLOT),
    /**
     * Writes the member's address and port, and counts its requests. See
     * {@code docs/internals/pipeline/nat.md#requests}.
     */
    MEMBER(13, Feature.NAT),
    /**
     * Refreshes or repairs the reply entry, which records a connection's VIP when listeners share a member port. See
     * {@code docs/internals/pipeline/shared-ports.md#missing-entries}.
     */
    ASKED_VIP(14, Feature.SHARED_PORT),
    /** Writes the VIP and its port into a reply. See {@code docs/internals/pipeline/nat.md#replies}. */
    UN_DNAT(15, Feature.NAT),
    /**
     * Writes the VIP and its port into a reply from a shared member port. See
     * {@code docs/internals/pipeline/shared-ports.md}.
     */
    ANSWERING_VIP(16, Feature.SHARED_PORT),
    /**
     * Marks a request for a direct member on a node as balanced. See
     * {@code docs/internals/pipeline/direct.md#members-on-nodes}.
     */
    NODE_MEMBER(19, Feature.DIRECT),
    /** Decrements the TTL. */
    TTL(20, Feature.EGRESS),
    /** Writes MAC addresses and sends a request to its member, its tunnel or the lease gate. */
    EGRESS(21, Feature.EGRESS),
    /** Writes MAC addresses and sends the reply to the router. */
    RETURN_EGRESS(25, Feature.EGRESS),
    /**
     * Responds to echo requests, and selects ICMP errors. See {@code docs/internals/pipeline/ingress.md#icmp-errors}.
     */
    ECHO(30, Feature.INGRESS),
    /**
     * Completes the response to a neighbour solicitation. Only a flow that matches advertisements may write
     * {@code nd_tll}.
     */
    ADVERTISEMENT(33, Feature.INGRESS),
    /** Reports the slot of a probe packet to the controller. See {@code docs/internals/pipeline/verification.md}. */
    FINGERPRINT(40, Feature.SLOT),
    /** Source NAT: separates known connections from unknown ones. See {@code docs/internals/pipeline/source-nat.md}. */
    CONNECTION(50, Feature.SOURCE_NAT),
    /**
     * Source NAT: records a new MAC address or port of the client. OpenFlow cannot compare two fields, so each bit has
     * two flows.
     */
    SENDER(51, Feature.SOURCE_NAT),
    /**
     * Source NAT: opens a connection, or relays the packet to the peers. See
     * {@code docs/internals/pipeline/source-nat.md#unknown-connections}.
     */
    UNKNOWN_CONNECTION(52, Feature.SOURCE_NAT),
    /** Source NAT: reports a client-side entry to the controller, on the userspace datapath. */
    REPORT(53, Feature.SOURCE_NAT),
    /** Source NAT: counts the packets that peers have relayed. They are subtracted from the listener's count. */
    RELAY_COUNT(54, Feature.SOURCE_NAT),
    /** Source NAT: counts the connections of draining members. */
    DRAIN(55, Feature.SOURCE_NAT),
    /**
     * Source NAT: passes a known connection if its member keeps it, or releases it. See
     * {@code docs/internals/pipeline/source-nat.md#released-connections}.
     */
    KNOWN_MEMBER(56, Feature.SOURCE_NAT),
    /** Source NAT: reports that a connection is in use, or ends. */
    UPKEEP(57, Feature.SOURCE_NAT),
    /** Source NAT: translates the source. See {@code docs/internals/pipeline/source-ports.md}. */
    SOURCE(58, Feature.SOURCE_NAT),
    /** Source NAT: detects port exhaustion on the kernel datapath. */
    PORT_CHECK(59, Feature.SOURCE_NAT),
    /** Source NAT: passes only translated packets. */
    TRANSLATED(60, Feature.SOURCE_NAT),
    /**
     * Subroutine: marks the packets of listeners whose source ports run short. None of its flows is part of the intent.
     * See {@code docs/internals/pipeline/source-ports.md#port-reuse}.
     */
    PORT_REUSE(FlowKey.PORT_REUSE_TABLE, Feature.SOURCE_NAT),
    /**
     * Source NAT: looks a datagram or an ICMP error up in one of two pairs of zones, on the kernel datapath. One pair
     * has short timeouts.
     */
    ZONE(62, Feature.SOURCE_NAT),
    /** Source NAT: counts replies, and relays unknown ones. */
    CLIENT_REPLY(63, Feature.SOURCE_NAT),
    /** Source NAT: sends a reply to the client or its router. */
    CLIENT_HOP(64, Feature.SOURCE_NAT),
    /** Source NAT: finds a reply's client, and records the member's activity, FIN and reset. */
    REPLY_UPKEEP(65, Feature.SOURCE_NAT),
    /** Subroutine: looks up the lease for a member with retries. See {@code docs/internals/protocol/retries.md}. */
    RETRY_MEMBER(66, Feature.SOURCE_NAT),
    /** Subroutine: shows that a controller retries handshakes. Its flow expires, and is no part of the intent. */
    RETRY_LEASE(FlowKey.RETRY_LEASE_TABLE, Feature.SOURCE_NAT),
    /** Source NAT: sends a refusal or a repeated SYN to the controller, or passes it. */
    HANDSHAKE(68, Feature.SOURCE_NAT),
    /**
     * Passes the replies to probes of a VIP to the host. See {@code docs/internals/pipeline/direct.md#probes-of-a-vip}.
     */
    PROBE_REPLY(70, Feature.DIRECT),
    /**
     * Records the FIN or reset of a member of a {@code nat} pool. See {@code docs/internals/pipeline/half-closed.md}.
     */
    MEMBER_END(78, Feature.TRACKING),
    /** Decides whether a packet needs the connection table. See {@code docs/internals/pipeline/connection-table.md}. */
    ROUTE(79, Feature.TRACKING),
    /** Prepares the label of a new entry. */
    POOL(80, Feature.TRACKING),
    /** Looks the packet up in the connection table. */
    LOOKUP(81, Feature.TRACKING),
    /** Loads an entry whose pool and epoch match. */
    ENTRY(82, Feature.TRACKING),
    /** Chooses the member and the change of the entry. */
    DECISION(83, Feature.TRACKING),
    /** Compares the member with the slot's owner. OpenFlow cannot compare two fields, so each bit has two flows. */
    COMPARISON(84, Feature.TRACKING),
    /** Counts the packets for other members than the owner, and releases those of lost members. */
    DIVERSION(85, Feature.TRACKING),
    /** Subroutine: changes the entry, its reply entry and the peers' copies. */
    WRITE(86, Feature.TRACKING),
    /**
     * Subroutine: commits one conntrack entry. See
     * {@code docs/internals/pipeline/connection-copies.md#writing-an-entry}.
     */
    STORE(87, Feature.TRACKING),
    /**
     * Subroutine: derives the entry for replies, where a forwarding mode needs one. See
     * {@code docs/internals/pipeline/shared-ports.md}.
     */
    REPLY_ENTRY(88, Feature.TRACKING),
    /** Subroutine: sends a copy to the peers. See {@code docs/internals/pipeline/connection-copies.md#frame-format}. */
    SEND_COPY(89, Feature.TRACKING),
    /** Unpacks a peer's copy and looks it up. */
    RECEIVE_COPY(90, Feature.TRACKING),
    /** Applies a copy to the connection table. */
    APPLY_COPY(91, Feature.TRACKING),
    /** Reports the member of an ICMP error's connection to the controller. */
    ERROR_MEMBER(100, Feature.TRACKING),
    /**
     * Subroutine: writes the handshake and reply entries of a connection to a shared member port. See
     * {@code docs/internals/pipeline/shared-ports.md}.
     */
    REPLY_STORE(101, Feature.SHARED_PORT),
    /**
     * Subroutine: closes the entry of an earlier connection between the same client port and member port. See
     * {@code docs/internals/pipeline/shared-ports.md#reused-client-ports}.
     */
    SUPERSEDE(102, Feature.SHARED_PORT),
    /** Finds the listener of a reply from a shared member port. */
    REPLY_LISTENER(103, Feature.SHARED_PORT),
    /**
     * Decides whether an ACK without an entry, to a shared member port, gets one. See
     * {@code docs/internals/pipeline/shared-ports.md#missing-entries}.
     */
    ADOPTION(104, Feature.SHARED_PORT),
    /**
     * Subroutine: chooses between a client's recorded member and the slot's owner. See
     * {@code docs/internals/pipeline/affinity.md}.
     */
    CLIENT_CHOICE(105, Feature.AFFINITY),
    /**
     * Subroutine: loads a client's recorded member. All of its flows expire, and none is part of the intent. The pools'
     * leases are here too.
     */
    CLIENTS(FlowKey.CLIENT_TABLE, Feature.AFFINITY),
    /** Subroutine: records a client's member. */
    CLIENT_RECORD(107, Feature.AFFINITY),
    /** Subroutine: copies a client entry to the peers. */
    CLIENT_COPY(108, Feature.AFFINITY),
    /**
     * Subroutine: finds out whether the controller records a pool's clients. See
     * {@code docs/internals/pipeline/affinity.md#the-lease}.
     */
    CLIENT_LEASE(109, Feature.AFFINITY),
    /** Subroutine: restarts the timeout of a source NAT client's entry. */
    CLIENT_REFRESH(110, Feature.AFFINITY),
    /**
     * Passes or drops a packet by the results of its listener's allow and deny lists. See
     * {@code docs/internals/pipeline/admission.md#source-filters}.
     */
    SOURCE_FILTER(120, Feature.FILTER),
    /** Subroutine: looks the source address up in a prefix list. */
    PREFIXES(PrefixFlows.TABLE, Feature.FILTER),
    /** Counts the fragmented packets that the controller drops. See {@code docs/internals/pipeline/fragments.md}. */
    FRAGMENT_DROP(122, Feature.FRAGMENT),
    /**
     * Subroutine: limits the packets that a group of clients sends to the controller. See
     * {@code docs/internals/pipeline/limits.md}.
     */
    CLIENT_LIMIT(123, Feature.LIMIT),
    /**
     * Sends a first packet to nftables, which limits each client's connection rate. See
     * {@code docs/internals/pipeline/admission.md#the-limit-per-client}.
     */
    CLIENT_RATE_CHECK(124, Feature.ADMISSION),
    /** Sends a packet into its tunnel, unless it is too big. See {@code docs/internals/pipeline/tunnels.md}. */
    TUNNEL(130, Feature.TUNNEL),
    /**
     * Shows which generation the switch holds; no packet reaches it. See
     * {@code docs/internals/pipeline/verification.md}.
     */
    MARKER(250, Feature.SLOT);

    private final int id;
    private final Feature owner;

    PipelineTable(int id, Feature owner) {
        this.id = id;
        this.owner = owner;
    }

    /** Returns the OpenFlow table number. */
    public int id() {
        return id;
    }

    /** Returns the feature that owns the table. */
    public Feature owner() {
        return owner;
    }

    /** Returns the key of the flow that drops and counts the packets which no other flow matches. */
    public FlowKey missKey() {
        return new FlowKey(id, 0, Match.of());
    }

    /**
     * Returns true if the table has a miss flow. A miss is normal among flows that expire, and no packet reaches the
     * marker.
     */
    boolean countsMisses() {
        return !FlowKey.isTransient(id) && this != MARKER;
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
