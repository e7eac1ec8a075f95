package io.quorumlb.ovs.pipeline.counter;

import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.util.Optional;

/** The reason why the switch drops a packet. */
public enum DropCause {
    /** The pool has no eligible member. */
    NO_MEMBER,
    /** The MAC address of the member or the router is unresolved. */
    NO_MAC,
    /** No listener on the VIP matches the packet. */
    UNKNOWN_PORT,
    /** The packet is an IP fragment, and its listener does not forward fragments. */
    FRAGMENT,
    /** The TTL has expired. */
    TTL,
    /** The packet lacks the ports of its protocol, or has port 0. */
    MALFORMED,
    /** The packet is ICMP to a VIP and not an echo request. */
    ICMP,
    /** The packet is addressed neither to this node nor to a VIP. */
    NOT_OURS,
    /** The packet is neither ARP nor IP. */
    NOT_IP,
    /** The pool has no generation yet. */
    NO_GENERATION,
    /** The packet came from a segment and is not a member's reply. */
    NO_REPLY,
    /** This node has no port in the member's segment. */
    NO_SEGMENT,
    /** The pool is empty and the listener rejects clients. */
    REJECTED,
    /** Source NAT found no free port for the member, or the node has no source address in the member's segment. */
    NO_SOURCE_PORT,
    /** The conntrack zone of source NAT is full. */
    CONNTRACK_FULL,
    /** The packet belongs to no tracked connection and cannot open one, or has no entry while the connection table is being filled. */
    NO_CONNECTION,
    /** The listener's limit on new connections per second is exceeded. */
    RATE_LIMIT,
    /** The client has exceeded the listener's limit on its new connections per second. */
    CLIENT_RATE_LIMIT,
    /** The client is in a segment and the pool uses nat, so the client is rejected. */
    NAT_NEIGHBOUR,
    /** The nftables rule of the slot function did not mark the packet. */
    NO_MARK,
    /** The client is in the listener's deny list. */
    DENIED,
    /** The client is not in the listener's allow list. */
    NOT_ALLOWED,
    /** The node's limit on fragments per second is exceeded. */
    FRAGMENT_LIMIT,
    /** A datagram's fragments were incomplete, overlapping or malformed. */
    REASSEMBLY,
    /** The packet is too big for its tunnel. The controller reports that to the client, or fragments the packet. */
    TOO_BIG,
    /** The node lacks the tunnel's port, or an IPv4 source address in the member's segment. */
    NO_TUNNEL,
    /** The VIP does not accept overflow from the packet's sender, or the packet would overflow again. */
    OVERFLOW,
    /** The pool has a single primary, and the node has no lease. */
    NO_LEASE,
    /** A table missed although it should always match. This is a bug. */
    DEFECT;

    /**
     * Returns the drop cause of a flow; empty if the flow does not drop.
     *
     * @param cookie the cookie of one of our flows
     */
    static Optional<DropCause> of(long cookie) {
        return Cookie.kind(cookie).flatMap(kind -> switch (kind) {
            case INGRESS,
                    LISTENER,
                    SLOT,
                    FAIL_OPEN,
                    MEMBER,
                    UN_DNAT,
                    EGRESS,
                    ECHO,
                    ICMP_ERROR,
                    SOLICITATION,
                    CLAIM,
                    HANDOVER,
                    SHARED_PORT,
                    ERROR_MEMBER,
                    SOURCE_NAT,
                    RELEASE,
                    PEER,
                    ICMP_REPAIR,
                    REPORT,
                    DIRECT_REPLY,
                    TUNNEL,
                    PROBE,
                    PROBE_ERROR,
                    CONNECTION_RATE,
                    CLIENT_RATE,
                    AFFINITY,
                    CLIENT,
                    CONNECTION,
                    COPY,
                    HANDOVER_SLOT,
                    SOURCE_FILTER,
                    PREFIX,
                    REASSEMBLE,
                    REFRAGMENT,
                    CLIENT_LIMIT,
                    PORT_REUSE,
                    PATH_CHECK,
                    LEASE,
                    FINGERPRINT,
                    MARKER -> Optional.empty();
            case NO_LEASE -> Optional.of(NO_LEASE);
            case NAT_NEIGHBOUR -> Optional.of(NAT_NEIGHBOUR);
            case CLIENT_OVER_RATE -> Optional.of(CLIENT_RATE_LIMIT);
            case NO_MARK -> Optional.of(NO_MARK);
            case DENIED -> Optional.of(DENIED);
            case NOT_ALLOWED -> Optional.of(NOT_ALLOWED);
            case REASSEMBLY_FAILED -> Optional.of(REASSEMBLY);
            case FRAGMENT -> Optional.of(FRAGMENT);
            case FAIL_CLOSE -> Optional.of(NO_MEMBER);
            case REJECT -> Optional.of(REJECTED);
            case UNKNOWN_PORT -> Optional.of(UNKNOWN_PORT);
            case MALFORMED -> Optional.of(MALFORMED);
            case TTL -> Optional.of(TTL);
            case TOO_BIG -> Optional.of(TOO_BIG);
            case NO_TUNNEL -> Optional.of(NO_TUNNEL);
            case OVERFLOW -> Optional.of(OVERFLOW);
            case NO_MAC -> Optional.of(NO_MAC);
            case NOT_OURS, YIELD -> Optional.of(NOT_OURS);
            case ICMP -> Optional.of(ICMP);
            case NO_SOURCE_PORT -> Optional.of(NO_SOURCE_PORT);
            case CONNTRACK_FULL -> Optional.of(CONNTRACK_FULL);
            case NO_CONNECTION, FILLING -> Optional.of(NO_CONNECTION);
            case MISS -> Optional.of(ofMiss(Cookie.object(cookie)));
        });
    }

    private static DropCause ofMiss(int table) {
        for (PipelineTable known : PipelineTable.values()) {
            if (known.id() == table) {
                return switch (known) {
                    case INGRESS -> NOT_IP;
                    case RECEIVE_COPY, APPLY_COPY -> MALFORMED;
                    case CLAIM_SENDER, CLAIM_REVISION -> NOT_OURS;
                    case SLOT_FUNCTION -> NO_GENERATION;
                    case UN_DNAT, CLIENT_REPLY -> NO_REPLY;
                    case KNOWN_MEMBER -> NO_CONNECTION;
                    case TUNNEL -> NO_TUNNEL;
                    case CLIENT_RATE_RESULT -> UNKNOWN_PORT;
                    case EGRESS, CLIENT_HOP -> NO_SEGMENT;
                    case YIELD,
                            LISTENER,
                            CONNECTION_RATE,
                            CLIENT_RATE_CHECK,
                            NODE_MEMBER,
                            PROBE_REPLY,
                            SLOTS,
                            MEMBER,
                            ASKED_VIP,
                            ANSWERING_VIP,
                            MEMBER_END,
                            ERROR_MEMBER,
                            REPLY_STORE,
                            SUPERSEDE,
                            REPLY_LISTENER,
                            ADOPTION,
                            TTL,
                            RETURN_EGRESS,
                            ECHO,
                            ADVERTISEMENT,
                            CONNECTION,
                            SENDER,
                            UPKEEP,
                            REPLY_UPKEEP,
                            UNKNOWN_CONNECTION,
                            RELAY_COUNT,
                            DRAIN,
                            REPORT,
                            SOURCE,
                            PORT_CHECK,
                            TRANSLATED,
                            ROUTE,
                            POOL,
                            LOOKUP,
                            ENTRY,
                            DECISION,
                            COMPARISON,
                            DIVERSION,
                            WRITE,
                            STORE,
                            REPLY_ENTRY,
                            SEND_COPY,
                            CLIENT_CHOICE,
                            CLIENTS,
                            CLIENT_RECORD,
                            CLIENT_COPY,
                            CLIENT_LEASE,
                            CLIENT_REFRESH,
                            SOURCE_FILTER,
                            PREFIXES,
                            FRAGMENT_DROP,
                            CLIENT_LIMIT,
                            PORT_REUSE,
                            RETRY_MEMBER,
                            RETRY_LEASE,
                            HANDSHAKE,
                            ZONE,
                            FINGERPRINT,
                            MARKER -> DEFECT;
                };
            }
        }
        return DEFECT;
    }
}
