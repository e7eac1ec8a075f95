package io.quorumlb.node.main;

/**
 * The fields of a node's configuration: what they mean, and what they usually are. {@code lbnode init} writes them with these words, and
 * the manual has them too. {@link ConfigurationReader} says which values are possible.
 */
enum ConfigurationField {
    NODE("node", Need.REQUIRED, "n1", "id of this machine, one of cluster.nodes"),
    CLUSTER_ID("cluster.id", Need.REQUIRED, "lb", "name of the cluster, the same on all nodes"),
    NODES_ID("cluster.nodes[].id", Need.REQUIRED, "n1", "id of a node: 1 to 63 of a-z, 0-9 and -"),
    NODES_ADDRESS("cluster.nodes[].address", Need.REQUIRED, "172.30.0.11", "IPv4 address by which the others reach it"),
    PORTS_RAFT("ports.raft", Need.DEFAULT, "7401", "port of the replicated log, for nodes only"),
    PORTS_PEER("ports.peer", Need.DEFAULT, "7402", "port of gossip, for nodes only"),
    PORTS_API("ports.api", Need.DEFAULT, "7400", "port of the API over gRPC"),
    PORTS_JSON("ports.json", Need.DEFAULT, "7403", "port of the API over HTTP, of lbctl and the page"),
    PORTS_HTTP("ports.http", Need.DEFAULT, "7480", "port of health and metrics"),
    DATA("data", Need.REQUIRED, "/var/lib/quorumlb", "folder of what the cluster has committed"),
    OVS_BRIDGE("ovs.bridge", Need.REQUIRED, "br-lb", "bridge of Open vSwitch"),
    OVS_RUNDIR("ovs.rundir", Need.REQUIRED, "/run/openvswitch", "folder of its sockets"),
    DATAPATH_TYPE(
            "dataplane.datapathType",
            Need.DEFAULT,
            "netdev",
            "who forwards packets: the switch's process (netdev) or the kernel (system)"),
    PORT_TYPE("dataplane.portType", Need.DEFAULT, "af_packet", "how it takes them from the wire: af_packet or af_xdp"),
    CONNTRACK_ZONES(
            "dataplane.conntrackZones",
            Need.OPTIONAL,
            "40000-59999",
            "conntrack zones of this node; without it, all zones by pool ID"),
    NEXT_HOP("uplink.nextHop", Need.OPTIONAL, "192.0.2.1", "router towards clients; this one, nextHop6 or both"),
    NEXT_HOP_6("uplink.nextHop6", Need.OPTIONAL, "\"fe80::1\"", "the same for IPv6"),
    UPLINK_PORT("uplink.port", Need.OPTIONAL, "x-uplink", "without links: the bridge's port towards clients"),
    UPLINK_INTERFACE(
            "uplink.interface",
            Need.OPTIONAL,
            "uplink",
            "without links: the interface with the node's own address there"),
    LINKS_PHYSICAL("links.*.physical", Need.REQUIRED, "eno2", "interface with the cable; the switch takes it"),
    LINKS_ADDRESSES("links.*.addresses", Need.REQUIRED, "192.0.2.11/24", "the node's own addresses there"),
    LINKS_INTERFACE(
            "links.*.interface", Need.OPTIONAL, "uplink", "interface that has them; the link's own name by default"),
    LINKS_MAC("links.*.mac", Need.OPTIONAL, "02:00:0a:14:00:0b", "its MAC address; one of its own by default"),
    SEGMENTS_PORT(
            "segments.*.port", Need.OPTIONAL, "x-servers", "without links: the bridge's port towards these members"),
    SEGMENTS_INTERFACE(
            "segments.*.interface",
            Need.OPTIONAL,
            "servers",
            "without links: the interface with the node's own address there"),
    BIRD_SOCKET("announce.birdSocket", Need.REQUIRED, "/run/bird/bird.ctl", "control socket of BIRD"),
    VIPS(
            "announce.vips",
            Need.OPTIONAL,
            "/run/quorumlb/vips.conf",
            "routes of the VIPs, which BIRD's configuration includes; needed with nextHop"),
    VIPS_6("announce.vips6", Need.OPTIONAL, "/run/quorumlb/vips6.conf", "the same for IPv6; needed with nextHop6"),
    LEASE(
            "announce.lease",
            Need.REQUIRED,
            "/run/quorumlb/announce-lease",
            "file by which the watchdog sees that the controller lives"),
    ELECTION_MIN(
            "election.min", Need.DEFAULT, "500ms", "a node waits for a silent leader at least so long, 100ms..30s"),
    ELECTION_MAX("election.max", Need.DEFAULT, "1000ms", "and at most so long; more than min"),
    ACCESS_CERTIFICATE(
            "access.certificate",
            Need.REQUIRED,
            "/etc/quorumlb/access/node.crt",
            "the node's certificate for clients, its chain behind it"),
    ACCESS_KEY("access.key", Need.REQUIRED, "/etc/quorumlb/access/node.key", "its key (PKCS #8, PKCS #1 or SEC1)"),
    ACCESS_CLIENT_CA(
            "access.clientCa", Need.REQUIRED, "/etc/quorumlb/access/ca.crt", "who signs the certificates of clients"),
    ACCESS_TOKENS(
            "access.tokens", Need.OPTIONAL, "/etc/quorumlb/access/tokens", "clients that show a token, a line each"),
    PEERS_CERTIFICATE(
            "peers.certificate",
            Need.REQUIRED,
            "/etc/quorumlb/access/node.crt",
            "the node's certificate for the other nodes"),
    PEERS_KEY("peers.key", Need.REQUIRED, "/etc/quorumlb/access/node.key", "its key (PKCS #8, PKCS #1 or SEC1)"),
    PEERS_CA("peers.ca", Need.REQUIRED, "/etc/quorumlb/access/ca.crt", "who signs the certificates of nodes"),
    PEERS_TLS(
            "peers.tls", Need.DEFAULT, "require", "also accept and speak, while a running cluster changes over to TLS"),
    HOST_NAMES("hostNames", Need.OPTIONAL, "lb1.example lb1", "names by which browsers call a node without access"),
    VIP_PREFIXES(
            "vipPrefixes", Need.OPTIONAL, "192.0.2.128/25", "networks that VIPs come from; from anywhere by default"),
    SOCKET("socket", Need.DEFAULT, "/run/quorumlb/api.sock", "API for administrators of this machine; off for none");

    private final String path;
    private final Need need;
    private final String usual;
    private final String meaning;

    /** Whether a field has to be there, if its section is. */
    enum Need {
        REQUIRED,
        /** Without it, it is as usual. */
        DEFAULT,
        OPTIONAL
    }

    ConfigurationField(String path, Need need, String usual, String meaning) {
        this.path = path;
        this.need = need;
        this.usual = usual;
        this.meaning = meaning;
    }

    /** Returns where it is in the file; {@code []} is an entry of a list, {@code *} a name that the operator gives. */
    String path() {
        return path;
    }

    /** Returns its name in its section. */
    String field() {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    /** Returns the section that it is in; empty for none. */
    String section() {
        return path.substring(0, Math.max(path.lastIndexOf('.'), 0));
    }

    Need need() {
        return need;
    }

    /** Returns the default, what {@code lbnode init} writes, or else an example. */
    String usual() {
        return usual;
    }

    String meaning() {
        return meaning;
    }

    /** Returns its row in the manual. */
    String row() {
        String without = switch (need) {
            case REQUIRED -> "needed";
            case DEFAULT -> "`%s`".formatted(usual);
            case OPTIONAL -> "";
        };
        return "| `%s` | %s | %s |".formatted(path, without, meaning);
    }
}
