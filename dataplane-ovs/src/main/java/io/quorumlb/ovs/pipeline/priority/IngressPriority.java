package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.INGRESS;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 0, {@link PipelineTable#INGRESS}. */
public final class IngressPriority {
    /** Removes an 802.1p priority tag. */
    public static final Priority PRIORITY_TAG = Priority.of(INGRESS, 2001);

    /** Drops the frames of real VLANs. */
    public static final Priority OTHER_VLAN = Priority.of(INGRESS, 2000);

    /** Tunnels: outer packets of overflow, plus the prefix length of the sender's network. */
    public static final Priority OVERFLOW = Priority.range(INGRESS, 1030, Integer.SIZE + 1);

    /** Egress: the lease gate returns a request. */
    public static final Priority NO_LEASE = Priority.of(INGRESS, 1027);

    /** Admission: a first packet returns from nftables, and its client has exceeded its connection rate. */
    public static final Priority CLIENT_REJECTED = Priority.of(INGRESS, 1026);

    /** Admission: any other first packet returns from nftables. */
    public static final Priority CLIENT_ADMITTED = Priority.of(INGRESS, 1025);

    /** Connection table: accepts the copies of peers and of the controller. */
    public static final Priority COPY = Priority.of(INGRESS, 1020);

    /** Tunnels: a peer's inner packets to this node's own source addresses. */
    public static final Priority PEER_TO_SOURCE = Priority.of(INGRESS, 1014);

    /** Tunnels: a peer's other inner packets. */
    public static final Priority FROM_PEER = Priority.of(INGRESS, 1013);

    /** Tunnels: outer, inner and probe packets. Above the probes of direct pools, which may have the same VIP. */
    public static final Priority TUNNEL = Priority.of(INGRESS, 1012);

    /** Tunnels: drops unaccepted inner packets, and probes that a member has routed back. */
    public static final Priority TUNNEL_DROP = Priority.of(INGRESS, 1011);

    /** Direct pools: probes. Above the local and gateway addresses, to which their replies go. */
    public static final Priority VIP_PROBE = Priority.of(INGRESS, 1010);

    /** The node's own traffic on a dedicated link. */
    public static final Priority LOCAL = Priority.of(INGRESS, 1000);

    /** Claims: drops requests for a yielded VIP. Above the claims, so that later ones are dropped at once. */
    public static final Priority YIELDED = Priority.of(INGRESS, 995);

    /** Claims: another node's claim to an address of this node. */
    public static final Priority CLAIM = Priority.of(INGRESS, 993);

    /** Neighbour solicitations from the unspecified address. */
    public static final Priority DUPLICATE_ADDRESS_DETECTION = Priority.of(INGRESS, 991);

    /** ARP requests and neighbour solicitations. */
    public static final Priority NEIGHBOUR_REQUEST = Priority.of(INGRESS, 990);

    /** Gratuitous ARP and neighbour advertisements from members and routers. */
    public static final Priority NEIGHBOUR_ANNOUNCEMENT = Priority.of(INGRESS, 980);

    /** Broadcast ARP and neighbour advertisements from all other hosts. */
    public static final Priority OTHER_ANNOUNCEMENT = Priority.of(INGRESS, 970);

    /** Echo requests to VIPs and gateway addresses. */
    public static final Priority ECHO_REQUEST = Priority.of(INGRESS, 950);

    /** Fragments: to a source address. Above the next, because a peer may relay them. */
    public static final Priority SOURCE_FRAGMENT = Priority.of(INGRESS, 937);

    /** Fragments: later fragments from a peer. */
    public static final Priority RELAYED_FRAGMENT = Priority.of(INGRESS, 936);

    /** Fragments: to a VIP that accepts them. */
    public static final Priority REQUEST_FRAGMENT = Priority.of(INGRESS, 935);

    /** Fragments: from a member, for reassembly. */
    public static final Priority REPLY_FRAGMENT = Priority.of(INGRESS, 934);

    /** Fragments: replies from a VIP, which need no translation. */
    public static final Priority ROUTED_FRAGMENT = Priority.of(INGRESS, 933);

    /** Drops all other fragments. */
    public static final Priority FRAGMENT_DROP = Priority.of(INGRESS, 930);

    /** Other ICMP to a VIP. */
    public static final Priority VIP_ICMP = Priority.of(INGRESS, 920);

    /** Source NAT: reports, relays and looks up a SYN-ACK to another node's source address. */
    public static final Priority PEER_HANDSHAKE = Priority.of(INGRESS, 919);

    /** Fragments: returns a reassembled reply to the controller before it is relayed. */
    public static final Priority RELAY_REASSEMBLED = Priority.of(INGRESS, 918);

    /** Source NAT: looks up the replies to another node's source address. */
    public static final Priority TO_PEER_SOURCE = Priority.of(INGRESS, 917);

    /** Source NAT: drops expired packets instead of relaying them. */
    public static final Priority RELAY_EXPIRED = Priority.of(INGRESS, 916);

    /** Source NAT: looks up the replies to this node's source address, and relays those to another node's. */
    public static final Priority TO_SOURCE = Priority.of(INGRESS, 915);

    /** Source NAT: once it has no pool, sends the TCP packets for this node's source address to the controller. */
    public static final Priority TO_FORMER_SOURCE = Priority.of(INGRESS, 911);

    /** Drops other traffic to a gateway address. */
    public static final Priority GATEWAY_DROP = Priority.of(INGRESS, 910);

    /** Requests to a VIP on its own port. */
    public static final Priority VIP = Priority.of(INGRESS, 900);

    /** Admission: ICMP to a VIP from another segment. */
    public static final Priority SEGMENT_CLIENT_ICMP = Priority.of(INGRESS, 860);

    /** Admission: requests to a VIP from another segment. */
    public static final Priority SEGMENT_CLIENT = Priority.of(INGRESS, 850);

    /** Takes all other packets from a segment for replies. */
    public static final Priority REPLY = Priority.of(INGRESS, 800);

    /** Drops other ARP and IP packets. */
    public static final Priority NOT_OURS = Priority.of(INGRESS, 10);

    private IngressPriority() {}
}
