package io.quorumlb.node.core.report.state;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The code of every {@link Condition} that the status or {@code lbctl doctor} reports. {@code docs/reference/doctor-codes.md} is generated from
 * this list. The codes are released names.
 */
public enum FindingCode {
    NO_QUORUM(
            "no-quorum",
            Severity.ERROR,
            "No node has been Raft leader for more than 3 s. Writes fail and failed members are not"
                    + " removed. This finding is always listed first.",
            "Start the missing controllers or repair the control network; forwarding continues meanwhile."
                    + " If 'lbctl status' shows a VIP as down, it says when to use 'lbctl node serve-alone'."
                    + " If a majority of the voters is lost permanently, use 'lbnode recover'."),
    TAKEOVER_UNAVAILABLE(
            "takeover-unavailable",
            Severity.WARNING,
            "After a loss of the quorum, the node could not [take over](../operations/no-quorum.md) a dead peer's"
                    + " VIPs, because its probes do not reach that peer.",
            "Give the segment a router, and let it forward pings from the segment back into the segment. Firewalls"
                    + " often need a rule for that. Let the nodes exchange ARP and ND. To rely on 'lbctl node serve-alone'"
                    + " instead, run 'lbctl cluster provisional-takeover off'."),
    POOL_EMPTY(
            "pool-empty",
            Severity.ERROR,
            "A pool with listeners has no eligible members, or fewer than its minimum after it was empty."
                    + " Listeners of disabled load balancers do not count.",
            "Run 'lbctl member list --pool POOL' to see which members are out, and 'lbctl member explain"
                    + " POOL/MEMBER' to see why. Meanwhile the listeners apply their empty-pool policy ('lbctl"
                    + " listener list')."),
    CHANGE_HELD(
            "change-held",
            Severity.WARNING,
            "A [guard](../configuration/pools.md#guards) holds back a change to a pool's table, or the pool is in panic"
                    + " mode. Holds that end by themselves within seconds do not count.",
            "Run 'lbctl pool plan POOL' to see the change and what releases it. Fix the cause, or override the guard."),
    NO_LEASE(
            "no-lease",
            Severity.ERROR,
            "The node could not renew its lease in time, so it forwards nothing to [single-primary pools](../configuration/single-primary.md).",
            "Restore the node's contact with a majority of the voters and with its switch. The kernel needs the modules veth, nf_tables and nft_fwd_netdev. On an overloaded host, run 'lbctl pool set POOL --lease 10s'. Other pools are not affected."),
    SECOND_PRIMARY(
            "second-primary",
            Severity.ERROR,
            "A member of a single-primary pool passes the primary's health check too. It gets no traffic.",
            "The service may have a split brain: demote or drain one of the two. If standbys pass the check by design, run 'lbctl pool set POOL --healthy-standbys'."),
    SERVICE_DOWN(
            "service-down",
            Severity.ERROR,
            "A listener's pool has healthy members, but no node both exports its VIP over an Established"
                    + " BGP session and has its slot table.",
            "No node is forwarding traffic for these listeners. Run 'lbctl cluster status' to see each"
                    + " node's reason."),
    VIP_UNANSWERED(
            "vip-unanswered",
            Severity.ERROR,
            "No node is verified to answer ARP/ND for an owned VIP and to forward its traffic, so its listeners are"
                    + " down.",
            "Run 'lbctl vip list' and 'lbctl cluster status'. Another node takes over only if"
                    + " it is in service, has a link to the VIP's segment and has verified its switch."),
    VIP_CONFLICT(
            "vip-conflict",
            Severity.ERROR,
            "A host outside the cluster also answers ARP/ND for a VIP, so some clients bypass the load"
                    + " balancer. The owner keeps answering.",
            "Remove the address from the host with that MAC address, or choose another VIP. A member of a direct pool"
                    + " must have the VIP on its loopback interface only, with arp_ignore=1 and arp_announce=2. The"
                    + " finding clears within 15 s."),
    ADDRESS_CONFLICT(
            "address-conflict",
            Severity.ERROR,
            "A host outside the cluster also answers ARP/ND for a gateway or source NAT address, so some replies of"
                    + " the members go to that host and their connections fail. The node keeps answering.",
            "Remove the address from the host with that MAC address, or give the node an unused one with"
                    + " 'lbctl segment set'. The finding clears within 15 s."),
    ROUTES_IGNORED(
            "routes-ignored",
            Severity.WARNING,
            "The host has more than 1,000 routes through gateways on the node's links, or more than 10,000 in all."
                    + " The node follows none of them, so clients behind another router than the next hop may get no"
                    + " replies.",
            "Summarise the routes, or give the next hop a route to those clients."),
    SWITCH_UNREACHABLE(
            "switch-unreachable",
            Severity.ERROR,
            "The controller cannot connect to Open vSwitch or cannot read its flows.",
            "Check that ovs-vswitchd is running and read its log. The service manager should restart it."),
    SWITCH_UNHEARD(
            "switch-unheard",
            Severity.ERROR,
            "The kernel datapath has no upcall handler for new packets, so the switch forwards nothing."
                    + " This happens when Open vSwitch starts too early during boot.",
            "Run 'lbnode setup' on the node. It restarts an Open vSwitch that started too early during" + " boot."),
    BRIDGE_MISSING(
            "bridge-missing",
            Severity.ERROR,
            "OVSDB has no bridge with the configured name.",
            "Run 'lbnode setup' on the node to create the bridge, or correct ovs.bridge in node.yaml."),
    OPENFLOW_VERSION(
            "openflow-version",
            Severity.ERROR,
            "The bridge's `protocols` column does not include OpenFlow15.",
            "Run 'ovs-vsctl set bridge BRIDGE protocols=OpenFlow15'. The controller supports no other" + " version."),
    PORT_MISSING(
            "port-missing",
            Severity.ERROR,
            "A configured port is missing from the bridge, or an internal port has no address.",
            "Run 'lbnode setup' on the node to add the ports, interfaces and addresses. If node.yaml has"
                    + " no 'links' section, add them manually."),
    PORT_FAILED(
            "port-failed",
            Severity.ERROR,
            "Open vSwitch could not create a port, or the port's link is down.",
            "Run 'ovs-vsctl get interface PORT error', and check the port's device and link."),
    FAIL_MODE(
            "fail-mode",
            Severity.ERROR,
            "The bridge's `fail_mode` is not `secure`, so it would flood packets whenever quorumlb's"
                    + " flows are missing.",
            "Run 'lbctl node maintenance on NODE', then 'ovs-vsctl set-fail-mode BRIDGE secure'. The"
                    + " change clears the bridge's flows once."),
    SECOND_CONTROLLER(
            "second-controller",
            Severity.ERROR,
            "The bridge is configured to connect to an OpenFlow controller, which may change quorumlb's" + " flows.",
            "Run 'lbctl node maintenance on NODE', then 'ovs-vsctl del-controller BRIDGE'. The change"
                    + " clears the bridge's flows once."),
    FLOWS_CONTESTED(
            "flows-contested",
            Severity.ERROR,
            "Another program keeps changing quorumlb's flows, and the node has had to repair them" + " repeatedly.",
            "Find the other controller or script that writes to the bridge and stop it."),
    SLOT_FUNCTION(
            "slot-function",
            Severity.ERROR,
            "The switch does not support the committed slot function, its hash fingerprint differs from"
                    + " another node's, or the fingerprint could not be taken.",
            "Use the same Open vSwitch version and datapath as the other nodes, or choose another function with"
                    + " 'lbctl cluster slot-function'."),
    SLOT_RULE(
            "slot-rule",
            Severity.WARNING,
            "In the last ten minutes, packets reached the switch without the mark from which it takes their slot.",
            "Look for event=slot-rule-repaired in the node's log. Make the firewall replace only its own tables"
                    + " instead of running 'flush ruleset'."),
    STATE_DIFFERS(
            "state-differs",
            Severity.ERROR,
            "The node's committed state differs from the majority's at the same Raft index. The cause is"
                    + " faulty memory, a faulty disk or a bug in its version.",
            "Restart the node's controller, which reloads the state from disk. If the finding returns"
                    + " after a minute, replace the node as after a disk loss ('lbctl node replace'). If it happens"
                    + " twice on one host, test the host's memory."),
    TABLE_DIFFERS(
            "table-differs",
            Severity.ERROR,
            "The node built another slot table for a pool than the committed one, and does not install it. The status shows `MISMATCH` or `DIVERGED`.",
            "Compare the nodes' versions, and restart the node's controller. If the finding returns, save 'lbctl -o json cluster status' from all nodes and report a bug."),
    OFFLOAD_ON(
            "offload-on",
            Severity.ERROR,
            "TX checksum offload is enabled on an internal port, which does not compute the checksums.",
            "Run 'ethtool -K INTERFACE tx off'. Until then outgoing packets have wrong checksums, so"
                    + " health checks and other connections of the host fail."),
    RECEIVE_OFFLOAD_ON(
            "receive-offload-on",
            Severity.ERROR,
            "GRO or LRO is enabled on a port that the switch reads through a packet socket.",
            "Run 'ethtool -K PORT gro off lro off rx-gro-hw off'. Until then the switch drops coalesced"
                    + " segments and bulk TCP stalls. The controller normally turns these off itself; its log shows"
                    + " why it could not."),
    RECEIVE_OFFLOAD_FIXED(
            "receive-offload-fixed",
            Severity.ERROR,
            "GRO or LRO is enabled on a port that the switch reads through a packet socket, and the"
                    + " driver cannot disable it (`ethtool -k` shows `on [fixed]`).",
            "Disable it outside the node (for virtio-net, set guest_tso4=off,guest_tso6=off in the"
                    + " hypervisor), or use the kernel datapath. Until then the switch drops coalesced segments and"
                    + " bulk TCP stalls."),
    CONNTRACK_ZONES_SHARED(
            "conntrack-zones-shared",
            Severity.ERROR,
            "Another bridge, such as OVN's, uses [conntrack zones](../configuration/conntrack.md#zones)"
                    + " of this node.",
            "Set dataplane.conntrackZones in node.yaml to a free range such as 40000-59999, and restart"
                    + " the controller while the node is in maintenance. Until then the node can delete that bridge's"
                    + " connections."),
    GUARD_MISSING(
            "guard-missing",
            Severity.ERROR,
            "A switch port has no nftables ingress guard, so the host's own network stack also receives"
                    + " its packets.",
            "Run 'lbnode setup' on the node to load the nftables rules. Until then the kernel responds to"
                    + " clients as well as the switch. If node.yaml has a 'links' section, the controller normally"
                    + " loads them itself; its log shows why it could not."),
    SHARED_LINK_BROKEN(
            "shared-link-broken",
            Severity.ERROR,
            "The veth pair or the tc filters of a [shared link](../configuration/shared-link.md) are"
                    + " missing, cannot be changed, or are hidden by another program. The host's own traffic is not"
                    + " affected.",
            "Run 'lbnode setup' on the node, which names the cause. The controller repairs the link itself if"
                    + " setup has run before and it has CAP_NET_ADMIN."),
    ADDRESS_ON_HOST(
            "address-on-host",
            Severity.ERROR,
            "A host with a shared link has a VIP, gateway or source address on one of its interfaces. The"
                    + " address is not redirected to the switch, because that would cut the host off.",
            "Find the address with 'ip address' and remove it from the host, for example by stopping"
                    + " keepalived, or give the VIP or gateway an unused address."),
    VIP_NEEDS_BGP(
            "vip-needs-bgp",
            Severity.ERROR,
            "A VIP lies outside every segment's prefix, so it needs BGP, but the node runs without BIRD.",
            "Use a VIP inside a segment's prefix, or install BIRD and add the 'announce' section to node.yaml."),
    POOL_NOT_FORWARDED(
            "pool-not-forwarded",
            Severity.ERROR,
            "The node cannot forward a pool in its [mode](../concepts/forwarding-modes.md), so it neither announces"
                    + " nor takes over the pool's VIPs.",
            "For a source_nat pool, give the node a gateway address in the members' segment with 'lbctl segment set'."
                    + " For a nat pool on a shared link, run 'lbctl pool set POOL --forwarding source-nat'."),
    IP_FORWARD_ON(
            "ip-forward-on",
            Severity.ERROR,
            "IP forwarding is enabled in the kernel of a node with a dedicated link.",
            "Run 'sysctl -w NAME=0'. Otherwise the kernel may route packets that only the switch should" + " forward."),
    BIRD_DOWN(
            "bird-down",
            Severity.ERROR,
            "BIRD's control socket does not respond.",
            "Check that BIRD is running and read its log. The node receives no traffic without it. The"
                    + " service manager should restart it."),
    VIP_NOT_EXPORTED(
            "vip-not-exported",
            Severity.ERROR,
            "BIRD has the route of a VIP, but no Established BGP session exports it.",
            "Run 'birdc show protocols all' on the node and check the router. The node receives no"
                    + " traffic for these VIPs until an Established session of their address family exports them."),
    NO_LEADER(
            "no-leader",
            Severity.ERROR,
            "A node has no Raft leader. The status shows this at once. The doctor waits 3 s for an election, and reports"
                    + " `no-quorum` instead if no node is the leader.",
            "Check connectivity on the Raft port between this node and the leader. Meanwhile the node"
                    + " forwards with the last tables it received."),
    ANNOUNCER(
            "announcer-trouble",
            Severity.ERROR,
            "BIRD did not carry out the controller's request to announce or withdraw routes.",
            "Fix the error in the message. Until then the node's VIP routes may be missing or stale."),
    DISK_NEARLY_FULL(
            "disk-nearly-full",
            Severity.ERROR,
            "The data directory's file system has less than 10 % or 256 MiB free.",
            "Free space on the data directory's file system. Once it is full, the Raft log runs on its reserved space."),
    DISK_FULL(
            "disk-full",
            Severity.ERROR,
            "The data directory's file system is full. The node still votes and commits from its [reserved space](../operations/recovery.md#disk-failures), and the cluster rejects large writes.",
            "Free space on that file system, but delete nothing in the Raft log's directory. The node refills its reserve automatically."),
    DISK_RESERVE_LOW(
            "disk-reserve-low",
            Severity.ERROR,
            "The disk is full, and the reserved space may be too small for the next election or snapshot. The cluster rejects configuration changes.",
            "Free space on the data directory's file system now. The controller stops when the reserve is used up."),
    LOG_STALLED(
            "log-stalled",
            Severity.ERROR,
            "The node's Raft server has had work for several seconds and has made no progress.",
            "Check the disks and the CPU load of the voters. A leader transfers leadership, and a hung server restarts its controller."),
    COMMITS_LOST(
            "commits-lost",
            Severity.ERROR,
            "The leader lacks entries that this node has committed, so the node cannot follow it. A majority of the voters was [reverted to older disks](../operations/recovery.md#reverted-disks).",
            "To continue without the lost commits, stop this node, run 'lbnode reset', start it, and run 'lbctl node replace' on another node. To keep them instead, stop all nodes and run 'lbnode recover' on this one, or restore the backup that it has saved."),
    RAFT_VOTERS_DIFFER(
            "raft-voters-differ",
            Severity.ERROR,
            "Raft's voters have differed from the committed membership for more than 10 s.",
            "Start the named nodes and check their Raft ports; the leader's log names the failing step."
                    + " Until then the Raft log may have fewer replicas than 'lbctl node list' shows."),
    LOG_FAILED(
            "log-failed",
            Severity.ERROR,
            "A node's controller exited because its Raft log failed permanently, and reported the reason"
                    + " to its peers.",
            "Fix the error in the message on that node. Its switch keeps forwarding, and the other nodes"
                    + " continue without it."),
    RAFT_LOG_LOST(
            "raft-log-lost",
            Severity.ERROR,
            "A node has returned with another data directory than the one it joined with, so it has lost its Raft log and its votes.",
            "Run 'lbctl node replace NODE'. If the node only started with the wrong directory, correct that and restart it."),
    FAMILY_UNFORWARDED(
            "family-unforwarded",
            Severity.ERROR,
            "The node lacks a next hop or a local address in the address family of a VIP, so it does not announce the VIP.",
            "Add the next hop or the address in the message to node.yaml, run 'lbnode setup' and restart the controller."),
    CERTIFICATE_ENDED(
            "certificate-ended",
            Severity.ERROR,
            "The node's API or peer certificate has expired.",
            "Clients or peers reject new connections. Run 'lbctl ca renew' where the CA is. If that cannot reach"
                    + " the node, see 'Revive an expired cluster' in the manual."),
    CANNOT_ASK(
            "cannot-ask",
            Severity.ERROR,
            "A local error keeps the node from probing members or other nodes: too many open files, no"
                    + " address, no route, a full neighbour table, its own firewall, 2,000 probes in flight, or an internal error in the"
                    + " named probe (a bug; report it). The node then has no vote on their health.",
            "Fix the local error in the message: check the open-file limit (LimitNOFILE, ulimit -n),"
                    + " memory, addresses, routes and the host firewall. Meanwhile the other nodes decide member"
                    + " health. The finding clears one minute after the last error."),
    DEFECT_CONTAINED(
            "defect-contained",
            Severity.ERROR,
            "An internal error keeps a pool, a listener or one task of the node from being updated. See"
                    + " [error containment](../internals/protocol/step.md#error-containment).",
            "This is a bug: report it with this message. The pool or listener keeps its installed flows"
                    + " but gets no updates; all others are unaffected. Revert its last change with 'lbctl undo', or"
                    + " delete it."),
    DNS_PROBLEM(
            "dns-problem",
            Severity.WARNING,
            "A pool's members do not follow its DNS name: the query fails, an address is unusable, or a change is held back.",
            "Correct the records or the DNS servers, which every node must reach, or follow the message. The last"
                    + " members keep serving meanwhile."),
    SEGMENT_UNATTACHED(
            "segment-unattached",
            Severity.ERROR,
            "The node has no link or no local address in a network that has members. It cannot probe them, and"
                    + " cannot install a table in which one of them has slots.",
            "Give the node a link to the segment in node.yaml, with an address in each of the segment's networks"
                    + " (in a routed segment: in each of its address families),"
                    + " and run 'lbnode setup'. Or move the members to an attached segment that has a router to them."),
    MEMBERS_UNOBSERVED(
            "members-unobserved",
            Severity.ERROR,
            "Fewer than a majority of the nodes have a fresh health check result for these members, so"
                    + " the cluster cannot decide their health.",
            "Run 'lbctl member explain POOL/MEMBER' to see which nodes have no result, and fix the other"
                    + " findings of those nodes. Until then a member that fails keeps receiving traffic."),
    REPORTED_WEIGHTS(
            "reported-weights",
            Severity.WARNING,
            "The pool's monitor reads weights from a response header, but a member's share does not follow it.",
            "Run 'lbctl member explain POOL/MEMBER' to see the responses. The header must be one whole number,"
                    + " and the configured weight should be 100 or more."),
    DEAF_LEADER(
            "deaf-leader",
            Severity.ERROR,
            "The leader receives gossip from fewer than a majority of the voters.",
            "Repair the leader's control network. Without gossip it cannot decide member health, and it"
                    + " transfers leadership automatically."),
    RAFT_PORT_UNREACHABLE(
            "raft-port-unreachable",
            Severity.WARNING,
            "A voter cannot reach the Raft port of another running voter, so it cannot get that node's vote.",
            "Allow the TCP port ports.raft (default 7401) between the two nodes, in both directions."),
    PEER_PORT_UNREACHABLE(
            "peer-port-unreachable",
            Severity.WARNING,
            "A voter cannot reach the peer port of another running voter. Gossip and connection copies use the Raft"
                    + " port instead, if that works.",
            "Allow the TCP port ports.peer (default 7402) between the two nodes, in both directions."),
    PEER_TUNNEL_BROKEN(
            "peer-tunnel-broken",
            Severity.ERROR,
            "In a routed segment, the VXLAN tunnel to a running node delivers nothing. That node gets no copies of this"
                    + " node's connections, so they can break when a route changes.",
            "Allow UDP port 4789 between the nodes' own addresses: in the host firewall of both nodes, and in the"
                    + " routers' access lists."),
    GATEWAY_UNROUTED(
            "gateway-unrouted",
            Severity.ERROR,
            "In a routed segment, the routers do not deliver a node's gateway address to it. The members' replies are"
                    + " lost, or take a detour through another node.",
            "Let the routers' import filters and BIRD's export filter accept host routes in the segment's prefix, and"
                    + " let the routers compare AS path lengths. If they have the route, allow pings between the nodes and"
                    + " that prefix, and turn strict reverse path filtering off."),
    ROUTED_SETUP_INCOMPLETE(
            "routed-setup-incomplete",
            Severity.ERROR,
            "A node of a routed segment lacks BGP or a next hop, or its address in the cluster is not an IPv4 address of"
                    + " the segment's interface.",
            "Add the setting in the message to node.yaml, and restart the controller. To change the node's address, run"
                    + " 'lbctl node replace NODE --address ADDRESS'."),
    BLIND_NODE(
            "blind-node",
            Severity.ERROR,
            "A node sees all members of a pool down while a majority sees them up.",
            "Check this node's links and addresses on the members' segments. The other nodes reach the" + " members."),
    PATH_BLOCKED(
            "path-blocked",
            Severity.ERROR,
            "A member passes its health check, but accepts no connection from a node's source address. The"
                    + " [path check](../configuration/path-checks.md) fails.",
            "On the member, lift the ban, and exempt all source addresses from fail2ban and from rate limits"
                    + " ('lbctl segment list -o wide' shows them). If all nodes report it, also check that the member listens"
                    + " on that port."),
    MEMBER_MTU(
            "member-mtu",
            Severity.ERROR,
            "A member announces a larger MTU than the network passes, so large requests or responses stall.",
            "Raise the MTU of the member's switch port, or lower the member's own MTU to the size that passes."),
    LINK_MTU(
            "link-mtu",
            Severity.ERROR,
            "Small packets pass on a node's link, but full-size ones do not. The node's VIPs go to a better node, if"
                    + " there is one.",
            "Raise the MTU of the node's interface, of its switch port and of any trunk or overlay on the way. Otherwise lower the"
                    + " MTU of all hosts in that network to the size that passes."),
    MTU_MISMATCH(
            "mtu-mismatch",
            Severity.WARNING,
            "A member has a larger MTU than a node's link, and no node is better. Large transfers stall for each"
                    + " client that has the larger MTU too.",
            "Raise the MTU of the nodes' links. Otherwise lower the member's MTU, or that of its route to the nodes'"
                    + " source addresses."),
    LINK_LOSS(
            "link-loss",
            Severity.WARNING,
            "A node's link loses packets. The node's VIPs go to a better node, if there is one.",
            "Check the node's cable, NIC and switch port for errors ('ip -s link'). If all nodes report it, check"
                    + " the switch."),
    SERVICE_DEGRADED(
            "service-degraded",
            Severity.WARNING,
            "A listener is served, but a member or a node is missing. `lbctl status` shows it as" + " degraded.",
            "Clients are still served. Fix the named member or node; 'lbctl member explain POOL/MEMBER'"
                    + " shows each node's health check results."),
    SHARED_LINK_LRO(
            "shared-link-lro",
            Severity.WARNING,
            "LRO is enabled on a shared interface. Unlike GRO, it produces frames that the kernel may be unable"
                    + " to segment again for the switch.",
            "Run 'ethtool -K INTERFACE lro off'. Otherwise uploads through a VIP can stall."),
    BGP_SESSION_DOWN(
            "bgp-session-down",
            Severity.WARNING,
            "A BGP session in BIRD's configuration is not Established.",
            "Run 'birdc show protocols all' on the node and check the router's side of the session. If"
                    + " the session is unused, remove it from BIRD's configuration."),
    NEIGHBOUR_UNKNOWN(
            "neighbour-unknown",
            Severity.WARNING,
            "The node lacks the MAC address of an eligible member, so it keeps the pool's previous table. The status shows `WAITING_NEIGHBOUR`.",
            "Check that the member, or the router to it, answers ARP/ND on the node's link to the segment."),
    CONNECTION_TABLE_INCOMPLETE(
            "connection-table-incomplete",
            Severity.WARNING,
            "The node's [connection table](../operations/nodes.md#connection-table) lacks entries that other nodes have, or may lack some.",
            "Wait while the node fetches a peer's table. If the finding stays, look for event=connection-table-transfer-failed in its log and check the peer port."),
    CONNECTIONS_UNPROTECTED(
            "connections-unprotected",
            Severity.WARNING,
            "For a minute, another node has lacked [source NAT connections](../operations/nodes.md#unprotected-connections)"
                    + " of this node, or this node has not known their number. They can break if this node fails or their"
                    + " traffic moves.",
            "Check the controller's CPU, the switch, the conntrack table and the peer port of the node that the message names,"
                    + " or of this node if it names none. The copies resume by themselves."),
    SWITCH_UNREAD(
            "switch-unread",
            Severity.WARNING,
            "The controller has just started and has not finished its first read of the switch's flows.",
            "Wait a few seconds. If the read fails, the finding changes to switch-unreachable."),
    SEGMENT_UNCONFIGURED(
            "segment-unconfigured",
            Severity.WARNING,
            "A segment of the cluster is missing from the node's `node.yaml`, so the node cannot reach members in it.",
            "Add the segment to node.yaml, run 'lbnode setup' and restart the controller. Or delete the segment if it is unused."),
    LEAVE_PENDING(
            "leave-pending",
            Severity.WARNING,
            "The node has asked to leave service and is still in service. The leader refuses if too few nodes would remain.",
            "Fix the cause in the message. Meanwhile the node keeps receiving traffic."),
    DISK_SLOW(
            "disk-slow",
            Severity.WARNING,
            "A write to the node's Raft log took more than 1 s.",
            "Check for other writers on that disk (iotop) and for hardware errors (smartctl -a, dmesg). A"
                    + " stalled leader transfers leadership to a faster node. The finding clears one minute after the"
                    + " last slow write."),
    DATABASE_UNREACHABLE(
            "database-unreachable",
            Severity.WARNING,
            "The controller cannot read OVSDB.",
            "Check that ovsdb-server is running and read its log. Forwarding continues."),
    DATAPLANE_DIFFERS(
            "dataplane-differs",
            Severity.WARNING,
            "The bridge's datapath type or a port's type differs from the configuration.",
            "Change the bridge and ports to match the 'dataplane' section of node.yaml, or correct that" + " section."),
    SWITCH_SETTING(
            "switch-setting",
            Severity.WARNING,
            "A thread count of Open vSwitch is not set in OVSDB, so it starts threads for every CPU core.",
            "Run 'lbnode setup' on the node, or 'ovs-vsctl set Open_vSwitch . other_config:NAME=1'."),
    CONNTRACK_SYSCTL(
            "conntrack-sysctl",
            Severity.WARNING,
            "A [conntrack sysctl](../configuration/conntrack.md) that the kernel datapath depends on has a wrong value.",
            "Run 'sysctl -w NAME=VALUE'. Otherwise idle connections can lose their member. The controller sets it"
                    + " unless /proc/sys is read-only, as in a container; its log shows why it could not."),
    CONNTRACK_TIMEOUTS(
            "conntrack-timeouts",
            Severity.WARNING,
            "The node could not give its conntrack zones the [timeouts](../configuration/conntrack.md#timeouts) that"
                    + " the pools need, so idle connections can lose their member early.",
            "Remove another program's policy with 'ovs-vsctl del-zone-tp netdev zone=ZONE', or set"
                    + " dataplane.conntrackZones in node.yaml to a free range. Otherwise check ovsdb-server."),
    RECEIVE_BUFFER_SMALL(
            "receive-buffer-small",
            Severity.WARNING,
            "The switch's packet sockets have a small [receive buffer](../configuration/conntrack.md#receive-buffers),"
                    + " so a short pause of the switch loses packets and copies of connections.",
            "Run 'sysctl -w net.core.rmem_default=4194304', then restart ovs-vswitchd while the node is in"
                    + " maintenance."),
    CONNECTION_TABLE_FULL(
            "connection-table-full",
            Severity.WARNING,
            "A shard of the connection table, or the kernel's conntrack table, is at least 90 % full. Connections that get"
                    + " no entry can break.",
            "On the kernel datapath, raise net.netfilter.nf_conntrack_max. Otherwise shorten the pools' idle timeouts or"
                    + " limit the listeners' connection rates; see [capacity](../configuration/conntrack.md#capacity)."),
    FIREWALL_SAVED_TABLE(
            "firewall-saved-table",
            Severity.WARNING,
            "/etc/nftables.conf (on RHEL, /etc/sysconfig/nftables.conf), or a file that it includes, has a [saved copy](../configuration/network.md#saving-the-firewall)"
                    + " of one of the node's tables. It names interfaces that do not exist yet at boot, so"
                    + " nftables.service can fail.",
            "Delete the table from the file before the next reboot; 'lbnode firewall' prints the file without it."),
    KERNEL_LIMIT(
            "kernel-limit",
            Severity.WARNING,
            "A [kernel limit](capacity.md#kernel-limits), such as the size of the neighbour table, is at least 80 % used,"
                    + " and the node cannot raise it.",
            "Raise the limit in the message, and make a sysctl permanent in /etc/sysctl.d. For a node in a container,"
                    + " do that on the container's host."),
    HOST_SETTING_CONTESTED(
            "host-setting-contested",
            Severity.WARNING,
            "Another program [keeps changing](capacity.md#contested-settings) a sysctl or a network setting of the node.",
            "Look for a firewall manager, a network manager or configuration management. On Proxmox VE, set"
                    + " nf_conntrack_max in the host's firewall options. For kube-proxy, set conntrack.maxPerCore and"
                    + " conntrack.tcpCloseWaitTimeout to 0."),
    SOURCE_PORTS_LOW(
            "source-ports-low",
            Severity.WARNING,
            "At least 65 % of a member's [source ports](../configuration/source-ports.md) were taken, and the node cannot"
                    + " reuse them sooner.",
            "Add source addresses with 'lbctl segment set SEGMENT --add-source NODE=ADDRESS', or follow the message's other"
                    + " remedy. On Debian 12, the package linux-image-6.12-amd64 has a newer kernel. The finding clears one hour"
                    + " after the peak."),
    SOURCE_PORTS_EXHAUSTED(
            "source-ports-exhausted",
            Severity.WARNING,
            "[Source NAT](../configuration/source-nat.md) dropped new connections because it had no free source port or"
                    + " conntrack entry.",
            "Add source addresses with 'lbctl segment set SEGMENT --add-source NODE=ADDRESS', add members, or limit the"
                    + " listener's connection rate. The finding clears one hour after the last drop."),
    WATCHDOG_MISSING(
            "watchdog-missing",
            Severity.WARNING,
            "No watchdog monitors the node's route lease.",
            "Run 'systemctl start quorumlb-watchdog'. Without it, a node whose controller dies keeps"
                    + " attracting traffic with outdated tables."),
    IN_BAND(
            "in-band",
            Severity.WARNING,
            "The bridge's `other_config:disable-in-band` is not `true`.",
            "Run 'ovs-vsctl set bridge BRIDGE other_config:disable-in-band=true'. Otherwise, once a"
                    + " controller is configured, the switch adds hidden flows that take priority over quorumlb's."),
    NAT_NEIGHBOUR(
            "nat-neighbour",
            Severity.WARNING,
            "A member, or another host in a segment, called the VIP of a `nat` pool in the last 10 minutes and was rejected.",
            "Run 'lbctl pool set POOL --forwarding source-nat', which serves such clients but breaks the pool's open connections. Or give these clients a second VIP with a source-nat pool of the same members."),
    CONNECTION_RATE(
            "connection-rate",
            Severity.WARNING,
            "A listener exceeded its limit on new connections per second on this node in the last 10 minutes.",
            "If the clients are legitimate, raise the limit with 'lbctl listener set LISTENER --connection-rate N'. 'lbctl node drops' shows the current rate of drops."),
    LINK_FIREWALL(
            "link-firewall",
            Severity.WARNING,
            "A stateful firewall on a shared link, usually on the hypervisor of one of the two nodes, checks TCP windows. After a VIP move or maintenance it sees only a part of each connection, and drops the rest.",
            "On the hypervisor of every node, run 'sysctl net.netfilter.nf_conntrack_tcp_be_liberal=1' and add that setting to /etc/sysctl.d. Or turn the hypervisor's firewall off."),
    CLIENT_CONNECTION_RATE(
            "client-connection-rate",
            Severity.WARNING,
            "A client exceeded a listener's limit on its new connections per second on this node in the last 10 minutes.",
            "If the client is legitimate, such as a proxy or a NAT gateway, raise the limit with 'lbctl listener set LISTENER --client-connection-rate N'. 'lbctl connection list' shows the clients of a source NAT pool."),
    CLIENT_RATE_NOT_ENFORCED(
            "client-rate-not-enforced",
            Severity.ERROR,
            "A listener has a connection rate limit per client, and this node cannot set up the veth pair, the ports or the nftables table for it.",
            "Fix the cause in the message. The limit needs Linux 5.16 or newer, with the modules veth, nf_tables and nft_limit."),
    LISTENER_CLOSED(
            "listener-closed",
            Severity.WARNING,
            "A listener's source filter drops every client, for example because its allow list has no prefix of the VIP's address family.",
            "Add the clients' networks with 'lbctl prefix-list add PREFIX-LIST PREFIX', or serve all clients with 'lbctl listener set LISTENER --no-allow-list'."),
    FRAGMENTS_OFF(
            "fragments-off",
            Severity.WARNING,
            "In the last 10 minutes, this node dropped IP fragments while a listener for UDP or all protocols has `fragments` off.",
            "If a service needs datagrams above the MTU, run 'lbctl listener set LISTENER --fragments on'. Stray fragments from the internet need no action."),
    FRAGMENT_LIMIT(
            "fragment-limit",
            Severity.WARNING,
            "In the last 10 minutes, IP fragments arrived faster than this node reassembles them. Unfragmented traffic is not affected.",
            "Block a flood at the router, or make the application send smaller datagrams. 'lbctl node drops' shows the current rate of drops."),
    FLOWS_ALTERED(
            "flows-altered",
            Severity.WARNING,
            "Another program deleted, added or altered quorumlb's flows. The message shows the" + " difference.",
            "The flows are already repaired. Find the program that writes to the bridge. The finding"
                    + " clears one hour after the last change."),
    FOREIGN_FLOWS(
            "foreign-flows",
            Severity.WARNING,
            "The bridge has flows without quorumlb's cookie.",
            "Find the owner of these flows and delete them with 'ovs-ofctl del-flows'. quorumlb never"
                    + " modifies them."),
    CERTIFICATE_ENDS(
            "certificate-ends",
            Severity.WARNING,
            "The node's API or peer certificate expires within 14 days.",
            "Run 'lbctl ca renew' where the CA is, or replace the certificate file; no restart is needed."),
    SECRETS_READABLE(
            "secrets-readable",
            Severity.WARNING,
            "A private key file or the token file is world-readable.",
            "Run 'chmod o-r FILE'. If other users have accounts on this host, rotate these secrets."),
    WITNESS_BLIND(
            "witness-blind",
            Severity.WARNING,
            "A [witness](../operations/witness.md#health-checks) cannot check members that the forwarders can. While a"
                    + " forwarder is lost, these members get no verdict: a failed one keeps its traffic, and a healthy one gets none.",
            "Give the witness a route to the members, and admit its address in their firewalls and access lists. ICMP"
                    + " checks need CAP_NET_RAW, and the check type none needs a forwarder: choose another type."),
    WITNESS_MISMATCH(
            "witness-mismatch",
            Severity.ERROR,
            "A node's configuration and the committed membership disagree on whether it is a witness. It forwards nothing.",
            "Correct 'witness' in the node's entry of cluster.nodes and restart it. To change its kind, run"
                    + " 'lbctl node remove' and add it again."),
    JOIN_INCOMPLETE(
            "join-incomplete",
            Severity.WARNING,
            "A node was added, replaced or promoted and has not finished joining. The message gives the" + " cause.",
            "Follow the step in the message. A join normally finishes within seconds of the node's start;"
                    + " 'lbctl node remove' cancels it."),
    PEER_REFUSED(
            "peer-refused",
            Severity.WARNING,
            "The node rejected a connection to its `raft` or `peer` port: plaintext, no certificate, or"
                    + " not that node's certificate.",
            "If the source is a node of this cluster, fix its certificate or its peers.tls setting."
                    + " Otherwise identify the source: only nodes should reach these ports. The finding clears one"
                    + " hour after the last rejection."),
    PEER_TLS(
            "peer-tls",
            Severity.WARNING,
            "The migration to [TLS between nodes](../configuration/certificates.md#tls-between-nodes) has"
                    + " started but not finished.",
            "Apply the step in the message to one node at a time. After each node, wait until 'lbctl"
                    + " cluster status' shows CONVERGED."),
    CLOCK_STEP(
            "clock-step",
            Severity.WARNING,
            "The wall clock jumped by more than 0.5 s relative to the monotonic clock.",
            "Configure the time daemon to slew the clock instead of stepping it (chronyd without"
                    + " makestep). Log timestamps around the step are wrong. The finding clears after one hour."),
    CLOCK_DIFFERS(
            "clock-differs",
            Severity.WARNING,
            "The wall clocks of two nodes differ by more than 1 s, beyond the request's round-trip time.",
            "Synchronise all nodes with the same time servers. Until then the timestamps of logs and of"
                    + " retried writes are inconsistent between nodes."),
    MIXED_VERSIONS(
            "mixed-versions",
            Severity.WARNING,
            "Nodes run different quorumlb versions or support different feature levels.",
            "Upgrade all nodes to the same version. This finding is expected during a rolling upgrade."),
    WEBHOOK_FAILING(
            "webhook-failing",
            Severity.WARNING,
            "The last delivery attempt of a webhook failed.",
            "Fix the receiver or the URL, then run 'lbctl webhook test NAME'. Every voter must be able to reach the receiver."),
    WEBHOOK_LOSS(
            "webhook-loss",
            Severity.WARNING,
            "A webhook dropped events in the last 24 hours, from a full queue or after the last attempt.",
            "Make the receiver read the current state from the API. To survive longer outages, set --max-attempts 0 or narrow --events with 'lbctl webhook set'."),
    MIXED_SWITCHES(
            "mixed-switches",
            Severity.WARNING,
            "Nodes run different Open vSwitch versions.",
            "Install the same Open vSwitch version on all nodes."),
    MIXED_SLOTS(
            "mixed-slots",
            Severity.ERROR,
            "The nodes' switches hash the same packets to different slots.",
            "Install the same Open vSwitch version on all nodes. Until then a connection that moves to"
                    + " another node can reach a different member."),
    UNCLASSIFIED(
            "unclassified",
            Severity.WARNING,
            "In the status only: a node of another release reports a problem for which the responding node knows no code.",
            "Run 'lbctl doctor', which shows the reporting node's own code, and finish the rolling upgrade."),
    NOT_EXAMINED(
            "not-examined",
            Severity.WARNING,
            "A check could not run.",
            "Fix the error in the message, usually by granting the controller CAP_NET_ADMIN, then run"
                    + " 'lbctl doctor' again.");

    private final String code;
    private final Severity severity;
    private final String meaning;
    private final String remedy;

    FindingCode(String code, Severity severity, String meaning, String remedy) {
        this.code = code;
        this.severity = severity;
        this.meaning = meaning;
        this.remedy = remedy;
    }

    /** The severity of a finding, most severe first. */
    public enum Severity {
        ERROR,
        WARNING
    }

    /** Returns the constant with this code; empty for a code of another release. */
    public static Optional<FindingCode> find(String code) {
        return Stream.of(values()).filter(known -> known.code.equals(code)).findFirst();
    }

    /** Returns the name that scripts match: lower case with dashes. */
    public String code() {
        return code;
    }

    public Severity severity() {
        return severity;
    }

    /** Returns the condition that causes the finding, as Markdown for the reference page. */
    public String meaning() {
        return meaning;
    }

    /** Returns the operator's next step, as plain text with commands in single quotes. */
    public String remedy() {
        return remedy;
    }
}
