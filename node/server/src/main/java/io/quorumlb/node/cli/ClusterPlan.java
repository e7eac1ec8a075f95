package io.quorumlb.node.cli;

import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.config.ValueParsers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A new cluster on a flat or routed network, derived from the arguments of {@code lbnode init} and the first host's interface.
 *
 * @param nodes the node addresses in the order given; the first is this host
 * @param link this host's interface
 * @param segment the network, with each node's gateway addresses
 */
record ClusterPlan(SequencedMap<NodeId, Ipv4Address> nodes, FlatLink link, Segment segment) {
    static final String ROUTED_HINT =
            "For nodes in different subnets, start the cluster with --routed PREFIX in place of --unused";
    private static final String SEGMENT = "lan";
    private static final int NODES_MAX = 5;

    /**
     * Plans the cluster.
     *
     * @param routers the routers that the operator has named; the others are detected
     * @throws IllegalArgumentException if the arguments do not fit each other or this host
     */
    static ClusterPlan of(
            SequencedMap<NodeId, Ipv4Address> nodes,
            List<IpAddress> unused,
            Map<IpFamily, IpAddress> routers,
            HostFacts host) {
        Ipv4Address self = nodes.firstEntry().getValue();
        FlatLink link = FlatLink.of(host, self).orElseThrow(() -> wrongHost(nodes, host));
        IpPrefix subnet = link.subnet(self)
                .orElseThrow(() -> new IllegalArgumentException(
                        "--nodes: %s has no subnet of length 8..30 on %s, so no other host can share it; if the routers speak BGP, use --routed PREFIX; networks without ARP or BGP, as in most clouds, are not supported"
                                .formatted(self, link)));
        nodes.values().forEach(address -> requireHostAddress("--nodes", address, subnet, link));
        List<Segment.Network> networks = new ArrayList<>();
        for (IpFamily family : IpFamily.values()) {
            List<IpAddress> addresses =
                    unused.stream().filter(it -> it.family() == family).toList();
            if (family == IpFamily.IPV6 && addresses.isEmpty() && !routers.containsKey(family)) {
                continue;
            }
            SortedMap<NodeId, IpAddress> gateways = assign(nodes, addresses, family);
            IpPrefix prefix = family == IpFamily.IPV4 ? subnet : subnet6(link, addresses.getFirst());
            Optional<IpAddress> router =
                    Optional.ofNullable(routers.get(family)).or(() -> link.router(prefix));
            for (IpAddress address : addresses) {
                requireHostAddress(InitFlag.UNUSED, address, prefix, link);
                if (nodes.containsValue(address) || router.equals(Optional.of(address))) {
                    throw new IllegalArgumentException("--unused: %s is the address of %s; give one that no host has"
                            .formatted(address, nodes.containsValue(address) ? "a node" : "the router"));
                }
            }
            networks.add(new Segment.Network(prefix, gateways).withRouter(router));
        }
        return new ClusterPlan(nodes, link, new Segment(0, SEGMENT, networks));
    }

    /**
     * Plans a cluster whose nodes may be in different subnets.
     *
     * @throws IllegalArgumentException if the arguments do not fit each other or this host
     */
    static ClusterPlan routed(SequencedMap<NodeId, Ipv4Address> nodes, List<IpPrefix> prefixes, HostFacts host) {
        FlatLink link = FlatLink.of(host, nodes.firstEntry().getValue()).orElseThrow(() -> wrongHost(nodes, host));
        var plan = new ClusterPlan(nodes, link, RoutedAddresses.segment(prefixes, nodes.keySet()));
        plan.peers().stream().filter(host.addresses()::contains).findFirst().ifPresent(peer -> {
            throw new IllegalArgumentException(
                    "--nodes: %s is this host too; each node needs its own host".formatted(peer));
        });
        return plan;
    }

    /** Parses {@code [ID=]ADDRESS,...}. A node without an ID is named after its position: n1, n2 and so on. */
    static SequencedMap<NodeId, Ipv4Address> parseNodes(String text) {
        SequencedMap<NodeId, Ipv4Address> nodes = new LinkedHashMap<>();
        for (String entry : text.split(",", -1)) {
            int sign = entry.indexOf('=');
            var id = new NodeId(sign < 0 ? "n" + (nodes.size() + 1) : entry.substring(0, sign));
            Ipv4Address address = ValueParsers.hostAddress(entry.substring(sign + 1));
            if (nodes.containsValue(address) || nodes.containsKey(id)) {
                throw new IllegalArgumentException(
                        "%s is listed twice".formatted(nodes.containsKey(id) ? id : address));
            }
            nodes.put(id, address);
        }
        if (nodes.size() > NODES_MAX) {
            throw new IllegalArgumentException(
                    "%d nodes are listed, but a cluster starts with at most %d; add the others with 'lbctl node add'"
                            .formatted(nodes.size(), NODES_MAX));
        }
        return nodes;
    }

    private static IllegalArgumentException wrongHost(SequencedMap<NodeId, Ipv4Address> nodes, HostFacts host) {
        Ipv4Address first = nodes.firstEntry().getValue();
        boolean listed = nodes.values().stream().anyMatch(host.addresses()::contains);
        return new IllegalArgumentException(
                listed
                        ? "run 'lbnode init' only on the first host of --nodes, %s; it prints the 'lbnode join' command for this host"
                                .formatted(first)
                        : "--nodes: this host has none of these addresses, only %s; run the command on %s, or correct the list"
                                .formatted(host.addresses(), first));
    }

    private static SortedMap<NodeId, IpAddress> assign(
            SequencedMap<NodeId, Ipv4Address> nodes, List<IpAddress> addresses, IpFamily family) {
        if (addresses.size() != nodes.size()) {
            throw new IllegalArgumentException(
                    "--unused: expected %d %s addresses, one for each node, but got %d. The nodes connect to members from them; choose addresses that neither a host nor a DHCP server uses"
                            .formatted(nodes.size(), family.label(), addresses.size()));
        }
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>();
        nodes.keySet().forEach(node -> gateways.put(node, addresses.get(gateways.size())));
        return gateways;
    }

    private static IpPrefix subnet6(FlatLink link, IpAddress address) {
        return link.subnet(address)
                .orElseThrow(() -> new IllegalArgumentException(
                        "--unused: %s is in no subnet of %s; for IPv6, every node needs an address of its own in that subnet"
                                .formatted(address, link)));
    }

    /** Requires an address that a host in the subnet can have. */
    static void requireHostAddress(String flag, IpAddress address, IpPrefix subnet, FlatLink link) {
        if (!subnet.contains(address)) {
            throw new IllegalArgumentException(
                    "%s: %s is outside %s, the subnet of %s; all nodes and their unused addresses must be in one subnet, except a --witness%s"
                            .formatted(
                                    flag,
                                    address,
                                    subnet,
                                    link.name(),
                                    flag.equals(InitFlag.UNUSED) ? "" : ". " + ROUTED_HINT));
        }
        boolean broadcast = address instanceof Ipv4Address(int bits) && (~bits << subnet.length()) == 0;
        if (broadcast || address.equals(subnet.network())) {
            throw new IllegalArgumentException("%s: %s is the %s address of %s; give a host address"
                    .formatted(flag, address, broadcast ? "broadcast" : "network", subnet));
        }
    }

    /** Requires that the cluster can have the witness as a further voter, at an address that no other part of it uses. */
    void requireRoomFor(WitnessOption witness, HostFacts host) {
        String problem;
        if (witness.addTo(nodes).size() > NODES_MAX) {
            problem =
                    "a cluster has at most %d voters, and --nodes already lists %d".formatted(NODES_MAX, nodes.size());
        } else if (!segment.routed() && unused(segment).contains(witness.address())) {
            problem = "%s is in --unused too; give the address of the witness's host".formatted(witness.address());
        } else if (host.addresses().contains(witness.address())) {
            problem = "%s is an address of this host; the witness needs a host that fails independently"
                    .formatted(witness.address());
        } else {
            return;
        }
        throw new IllegalArgumentException("%s: %s".formatted(WitnessOption.FLAG, problem));
    }

    NodeId self() {
        return nodes.firstEntry().getKey();
    }

    /** Returns the addresses of the other nodes. */
    List<Ipv4Address> peers() {
        return nodes.values().stream().skip(1).toList();
    }

    /** Returns the unused addresses of all nodes in a segment. */
    static List<IpAddress> unused(Segment segment) {
        return segment.networks().stream()
                .flatMap(network -> network.gateways().values().stream())
                .sorted()
                .toList();
    }
}
