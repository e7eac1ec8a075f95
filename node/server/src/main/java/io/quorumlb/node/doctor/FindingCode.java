package io.quorumlb.node.doctor;

/** Every kind of finding; docs/runbook.md has the same codes and remedies. The order is that in which they are shown. */
enum FindingCode {
    NO_QUORUM(
            "no-quorum",
            Severity.ERROR,
            "Start the missing controllers or repair the control network; forwarding continues meanwhile. If a majority"
                    + " of the voters is lost permanently, use lbnode recover."),
    POOL_EMPTY(
            "pool-empty",
            Severity.ERROR,
            "See with lbctl member list --pool POOL who is out, and why with lbctl member explain POOL/MEMBER. Until"
                    + " then the listeners do what lbctl listener list says."),
    SERVICE_DOWN(
            "service-down",
            Severity.ERROR,
            "Look at lbctl cluster status: no node forwards what clients of these listeners send."),
    SWITCH_UNREACHABLE(
            "switch-unreachable",
            Severity.ERROR,
            "Look whether ovs-vswitchd runs and at its log; the supervisor restarts it."),
    SWITCH_UNHEARD(
            "switch-unheard",
            Severity.ERROR,
            "Run lbnode setup on the node: it starts a switch again that started too early after its machine."),
    BRIDGE_MISSING(
            "bridge-missing",
            Severity.ERROR,
            "Run lbnode setup on the node, which makes it, or name the right one in the node's configuration (ovs.bridge)."),
    OPENFLOW_VERSION(
            "openflow-version",
            Severity.ERROR,
            "Run ovs-vsctl set bridge BRIDGE protocols=OpenFlow15: the controller speaks no other version."),
    PORT_MISSING(
            "port-missing",
            Severity.ERROR,
            "Run lbnode setup on the node: it adds ports, interfaces and addresses. Without a section links in node.yaml add"
                    + " them yourself."),
    PORT_FAILED(
            "port-failed",
            Severity.ERROR,
            "Look at 'ovs-vsctl get interface PORT error' and at the cable or the device behind the port."),
    FAIL_MODE(
            "fail-mode",
            Severity.ERROR,
            "Take the node out of traffic, then run ovs-vsctl set-fail-mode BRIDGE secure: that empties the bridge"
                    + " once."),
    SECOND_CONTROLLER(
            "second-controller",
            Severity.ERROR,
            "Take the node out of traffic, then run ovs-vsctl del-controller BRIDGE: that empties the bridge once."),
    FLOWS_CONTESTED(
            "flows-contested",
            Severity.ERROR,
            "Find the other controller or script that writes into the switch and stop it."),
    SLOT_FUNCTION(
            "slot-function",
            Severity.ERROR,
            "Bring the node's Open vSwitch to the version of the others, or choose another function with lbctl cluster"
                    + " slot-function."),
    STATE_DIFFERS(
            "state-differs",
            Severity.ERROR,
            "Restart the controller of that node: it reads all anew from its disk. If this is back after a minute, go on as"
                    + " for a node that lost its disk. Twice on one machine: test its memory."),
    OFFLOAD_ON(
            "offload-on",
            Severity.ERROR,
            "Run ethtool -K INTERFACE tx off: what leaves by it has wrong checksums, and neither probes nor BGP get"
                    + " through."),
    RECEIVE_OFFLOAD_ON(
            "receive-offload-on",
            Severity.ERROR,
            "Run ethtool -K PORT gro off lro off rx-gro-hw off: the switch drops merged segments, and bulk transfers stand still. The"
                    + " controller does it by itself unless it is refused: its log says why."),
    RECEIVE_OFFLOAD_FIXED(
            "receive-offload-fixed",
            Severity.ERROR,
            "Turn it off outside the node, for virtio-net in the hypervisor (guest_tso4=off,guest_tso6=off), or use"
                    + " the kernel datapath: the switch drops coalesced segments, and bulk TCP stalls."),
    CONNTRACK_ZONES_SHARED(
            "conntrack-zones-shared",
            Severity.ERROR,
            "Set dataplane.conntrackZones in node.yaml to a free range such as 40000-59999 and restart the controller"
                    + " while no handover runs: until then a drain can flush that bridge's connections."),
    GUARD_MISSING(
            "guard-missing",
            Severity.ERROR,
            "Run lbnode setup on the node, which loads it: the kernel answers clients beside the switch. With a section"
                    + " links in node.yaml the controller does it by itself unless it is refused: its log says why."),
    IP_FORWARD_ON(
            "ip-forward-on",
            Severity.ERROR,
            "Run sysctl -w NAME=0: the kernel may forward what only the switch should."),
    BIRD_DOWN(
            "bird-down",
            Severity.ERROR,
            "Look whether BIRD runs and at its log: without it the node gets no traffic; the supervisor restarts it."),
    VIP_NOT_EXPORTED(
            "vip-not-exported",
            Severity.ERROR,
            "Run birdc show protocols all on the node and check the router: the node gets no traffic for these VIPs"
                    + " until an Established session of their address family exports them."),
    NO_LEADER(
            "no-leader",
            Severity.ERROR,
            "Check the Raft port between this node and the leader: the node forwards by the last tables it received."),
    ANNOUNCER(
            "announcer-trouble",
            Severity.ERROR,
            "Do what the sentence says; until then the node's VIPs are not announced as they should be."),
    DISK_NEARLY_FULL(
            "disk-nearly-full",
            Severity.ERROR,
            "Make room in the file system of the data directory: without room the node stops."),
    RAFT_VOTERS_DIFFER(
            "raft-voters-differ",
            Severity.ERROR,
            "Fewer nodes may protect the Raft log than lbctl node list shows. Start the named nodes and check their Raft ports; the leader's log names the failing step."),
    LOG_FAILED(
            "log-failed",
            Severity.ERROR,
            "Do what the sentence says on that node: its switch goes on forwarding, the other nodes decide without it."),
    CERTIFICATE_ENDED(
            "certificate-ended",
            Severity.ERROR,
            "Put another certificate and key in the place of the old ones: no restart is needed. Until then whoever"
                    + " sees it refuses the node."),
    CANNOT_ASK(
            "cannot-ask",
            Severity.ERROR,
            "Mend what the sentence names on the node itself: its limit of open files (LimitNOFILE, ulimit -n), memory,"
                    + " addresses, routes, its own firewall. Until a minute after the last time it may have no word on who"
                    + " is up; the others decide."),
    DEFECT_CONTAINED(
            "defect-contained",
            Severity.ERROR,
            "This is a bug: report it with this message. The pool or listener keeps its installed flows but gets no updates;"
                    + " all others are unaffected. Revert its last change with lbctl undo, or delete it."),
    MEMBERS_UNOBSERVED(
            "members-unobserved",
            Severity.ERROR,
            "Run lbctl member explain POOL/MEMBER to see which nodes have no result, and fix their other findings. Until then"
                    + " a member that dies keeps its traffic."),
    DEAF_LEADER(
            "deaf-leader",
            Severity.ERROR,
            "Mend the control network around the leader: it cannot decide who is up. It hands the leadership over by"
                    + " itself."),
    BLIND_NODE(
            "blind-node",
            Severity.ERROR,
            "Look at the node's cables and addresses towards the members: the members are up for the others."),
    SERVICE_DEGRADED(
            "service-degraded",
            Severity.WARNING,
            "Clients are served. Mend the member or node that is named; lbctl member explain POOL/MEMBER shows what each"
                    + " node has found."),
    BGP_SESSION_DOWN(
            "bgp-session-down",
            Severity.WARNING,
            "Run birdc show protocols all on the node and check the router's side of the session. Remove an unused"
                    + " session from BIRD's configuration."),
    DISK_SLOW(
            "disk-slow",
            Severity.WARNING,
            "Look what else writes to that disk (iotop) and whether it is about to fail (smartctl -a, dmesg). A leader whose"
                    + " disk is stuck gives the leadership away. This is shown until a minute after the last time."),
    DATABASE_UNREACHABLE(
            "database-unreachable",
            Severity.WARNING,
            "Look whether ovsdb-server runs and at its log; forwarding goes on."),
    DATAPLANE_DIFFERS(
            "dataplane-differs",
            Severity.WARNING,
            "Make bridge and ports as the node's configuration says (dataplane), or change the configuration."),
    SWITCH_SETTING(
            "switch-setting",
            Severity.WARNING,
            "Run lbnode setup on the node, or ovs-vsctl set Open_vSwitch . other_config:NAME=1."),
    CONNTRACK_SYSCTL(
            "conntrack-sysctl",
            Severity.WARNING,
            "Run sysctl -w NAME=VALUE: otherwise connections break during a handover or on a shared member port. The"
                    + " controller sets it unless /proc/sys is read-only, as in a container: its log gives the reason."),
    WATCHDOG_MISSING(
            "watchdog-missing",
            Severity.WARNING,
            "Start it (systemctl start quorumlb-watchdog): if this node's controller dies, its routes stay, although nobody"
                    + " keeps its tables up to date."),
    IN_BAND(
            "in-band",
            Severity.WARNING,
            "Run ovs-vsctl set bridge BRIDGE other_config:disable-in-band=true: with a controller in its database the"
                    + " switch would add flows above ours that no dump shows."),
    FLOWS_ALTERED(
            "flows-altered",
            Severity.WARNING,
            "Find out who writes into the switch: the flows are right again. This is shown for an hour after the last"
                    + " time."),
    FOREIGN_FLOWS(
            "foreign-flows",
            Severity.WARNING,
            "Find out whose flows they are and delete them with ovs-ofctl del-flows: they are never touched from"
                    + " here."),
    CERTIFICATE_ENDS(
            "certificate-ends",
            Severity.WARNING,
            "Put another certificate and key in the place of the old ones before that: no restart is needed."),
    SECRETS_READABLE(
            "secrets-readable",
            Severity.WARNING,
            "Run chmod o-r FILE. If others than you have an account on the machine, put new secrets in the place of"
                    + " these."),
    JOIN_INCOMPLETE(
            "join-incomplete",
            Severity.WARNING,
            "Follow the step in the message. A join normally ends within seconds of the node's start; lbctl node remove cancels it."),
    PEER_REFUSED(
            "peer-refused",
            Severity.WARNING,
            "If it is a node of this cluster, mend its certificate or its setting peers.tls; else find out who it is:"
                    + " only nodes should reach these ports. This is shown for an hour after the last time."),
    PEER_TLS(
            "peer-tls",
            Severity.WARNING,
            "Take the step that the sentence names, one node after another; wait each time until lbctl cluster status"
                    + " says CONVERGED."),
    CLOCK_STEP(
            "clock-step",
            Severity.WARNING,
            "Have the clock slewed and not stepped (chronyd without makestep): times in logs are wrong around it."
                    + " This is shown for an hour."),
    CLOCK_DIFFERS(
            "clock-differs",
            Severity.WARNING,
            "Have both nodes follow the same time servers: times in logs and of repeated writes do not fit together."),
    MIXED_VERSIONS(
            "mixed-versions",
            Severity.WARNING,
            "Bring all nodes to one version; between two of them this is what an upgrade looks like."),
    MIXED_SWITCHES("mixed-switches", Severity.WARNING, "Bring Open vSwitch to one version on all nodes."),
    MIXED_SLOTS(
            "mixed-slots",
            Severity.ERROR,
            "Bring Open vSwitch to one version on all nodes: with different hashes a connection changes its member"
                    + " with its node."),
    NOT_EXAMINED(
            "not-examined",
            Severity.WARNING,
            "Give the controller the rights that the sentence names (it needs NET_ADMIN), then ask again.");

    private final String code;
    private final Severity severity;
    private final String remedy;

    FindingCode(String code, Severity severity, String remedy) {
        this.code = code;
        this.severity = severity;
        this.remedy = remedy;
    }

    /** How bad it is, worst first. */
    enum Severity {
        ERROR,
        WARNING
    }

    /** Returns the word for it, lower case with dashes. */
    String code() {
        return code;
    }

    Severity severity() {
        return severity;
    }

    /** Returns what to do about it, a sentence. */
    String remedy() {
        return remedy;
    }
}
