package io.quorumlb.simulation;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.ListenerBuilder;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.ClientRateTag;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.simulated.ovs.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The names and addresses of a simulated cluster with the pool web and one listener. With dedicated links there are an
 * uplink and the segments p2 and p3. On a flat network p2 is the only link, and the hosts share it with the switches. If
 * p2 is routed, each node has a rack with the subnet 10.60.N.0/24, and the members are spread over the racks.
 */
final class SimTopology {
    static final String POOL = "web";
    static final String LISTENER = "web-http";
    static final String UDP_LISTENER = "web-udp";
    static final String SECOND_LISTENER = "web-second";
    static final String SPARE_POOL = "spare";
    static final List<Integer> SPARE_HOSTS = List.of(7, 8);
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);
    static final Duration SHORT_HOST_TIMEOUT = Duration.ofSeconds(2);
    static final MacAddress ROUTER_MAC = MacAddress.parse("02:00:00:00:aa:01");
    static final int MEMBER_PORT = 8080;

    /** The number of nodes whose addresses fit between those of the hosts and VIPs. Further nodes need a /22. */
    private static final int LOW_NODES = 9;

    private static final long RACK_ROUTER_MACS = 0x0200_0000_ab00L;
    private static final int SYN = 0x02;
    private static final String UPLINK = "uplink";
    private static final List<String> NETWORKS = List.of(UPLINK, "p2", "p3");

    private final WorldSettings settings;
    private final NetworkPlan plan;
    private final List<String> segments;
    private final List<MemberKey> keys;
    private final Ipv4Address vip;

    SimTopology(WorldSettings settings) {
        this.settings = settings;
        this.plan = settings.network();
        this.segments = plan.flat() ? List.of("p2") : List.of("p2", "p3");
        this.keys = IntStream.rangeClosed(1, WorldSettings.HOSTS_MAX)
                .mapToObj(host -> new MemberKey(
                        hasRacks()
                                ? inRack(rackOf(host), 100 + host)
                                : address(isRouted(host) ? "p3" : segmentOf(host), 100 + host),
                        MEMBER_PORT))
                .toList();
        this.vip = vip(0);
    }

    static List<NodeId> nodes(int count) {
        List<NodeId> nodes = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            nodes.add(new NodeId("n" + i));
        }
        return nodes;
    }

    /** Returns the pools that get traffic. */
    static List<String> pools(WorldSettings world) {
        return world.has(Trait.SPARE_POOL) ? List.of(POOL, SPARE_POOL) : List.of(POOL);
    }

    /** Returns the listeners that get traffic. */
    static List<String> listeners(WorldSettings world) {
        List<String> names = new ArrayList<>(List.of(LISTENER));
        if (world.has(Trait.UDP)) {
            names.add(UDP_LISTENER);
        }
        if (world.has(Trait.SECOND_VIP)) {
            names.add(SECOND_LISTENER);
        }
        return names;
    }

    static int number(NodeId node) {
        return Integer.parseInt(node.value().substring(1));
    }

    boolean isWitness(NodeId node) {
        return number(node) > settings.forwarders();
    }

    static String hostName(int host) {
        return "be" + host;
    }

    /** Returns the segments to which the nodes are attached. */
    List<String> segments() {
        return segments;
    }

    /** Returns the network towards the clients. */
    String uplink() {
        return plan.flat() ? segments.getFirst() : UPLINK;
    }

    /** Returns the uplink and the segments, each once. */
    List<String> networks() {
        return plan.flat() ? segments : NETWORKS;
    }

    Attachment attachment(String network) {
        return new Attachment("x-" + network, network, plan.flat());
    }

    /** Returns true if the only segment is routed, so that the nodes have no common link. */
    boolean hasRacks() {
        return settings.has(Trait.ROUTED);
    }

    boolean isInRoutedPrefix(IpAddress address) {
        return hasRacks() && prefix(uplink()).contains(address);
    }

    private IpPrefix prefix(String segment) {
        return new IpPrefix(address(segment, 0), settings.nodes() <= LOW_NODES ? 24 : 22);
    }

    /** Returns the node in whose rack a host stands. */
    NodeId rackOf(int host) {
        return new NodeId("n" + (1 + (host - 1) % settings.nodes()));
    }

    private static Ipv4Address inRack(NodeId rack, int host) {
        return Ipv4Address.parse("10.60.%d.%d".formatted(number(rack), host));
    }

    /** Returns a node's next hop. */
    Ipv4Address router(NodeId node) {
        return hasRacks() ? inRack(node, 1) : router();
    }

    MacAddress routerMac(NodeId node) {
        return hasRacks() ? new MacAddress(RACK_ROUTER_MACS + number(node)) : ROUTER_MAC;
    }

    /** Returns true if a node's frame is addressed to that node's router. */
    boolean isForRouter(Packet frame) {
        return frame.destinationMac()
                .equals(
                        hasRacks()
                                ? new MacAddress(
                                        RACK_ROUTER_MACS + (frame.sourceMac().value() & 0xff))
                                : ROUTER_MAC);
    }

    /** Returns the router on a common uplink. */
    Ipv4Address router() {
        return address(uplink(), 1);
    }

    /** Returns the VIP of the listener. */
    Ipv4Address vip() {
        return vip;
    }

    /** Returns one of the addresses that are free for VIPs, all announced in the same way. */
    Ipv4Address vip(int index) {
        return plan.ownedVip() ? address(uplink(), 50 + index) : Ipv4Address.parse("10.99.0." + (10 + index));
    }

    /** Returns the listener's port. It differs from the members' unless the pool may use direct server return. */
    int vipPort() {
        return plan.modes().contains(Forwarding.DIRECT) || plan.hasTunnels() ? MEMBER_PORT : 80;
    }

    String segmentOf(int host) {
        return segments.get(host % segments.size());
    }

    /** Returns true if the host is behind the router. */
    boolean isRouted(int host) {
        return hasRacks() || (plan.routedHosts() && host % 2 == 1);
    }

    MemberKey key(int host) {
        return keys.get(host - 1);
    }

    /** Returns the host with the address; 0 if there is none. */
    static int host(Ipv4Address address) {
        int host = (address.bits() & 0xff) - 100;
        return host >= 1 && host <= WorldSettings.HOSTS_MAX ? host : 0;
    }

    /** Returns the host with the MAC address, which may be a static one; 0 if there is none. */
    static int host(MacAddress mac) {
        int kind = (int) (mac.value() >> 8 & 0xff);
        return kind == 0xbe || kind == 0xcc ? (int) (mac.value() & 0xff) : 0;
    }

    /** Returns the node's own address on a network. */
    Ipv4Address own(NodeId node, String network) {
        if (hasRacks()) {
            return inRack(node, 11);
        }
        return number(node) <= LOW_NODES ? address(network, 10 + number(node)) : address(network, 256 + number(node));
    }

    static Ipv4Address gateway(NodeId node, String network) {
        return address(network, number(node) <= LOW_NODES ? 250 - number(node) : 512 + number(node));
    }

    /** Returns the address at which the other nodes reach a node. */
    Ipv4Address clusterAddress(NodeId node) {
        return plan.flat() ? own(node, uplink()) : Ipv4Address.parse("10.40.0." + number(node));
    }

    static MacAddress ownMac(NodeId node, String network) {
        return new MacAddress(0x0200_0000_0000L + octet(network) * 256L + number(node));
    }

    static Ipv4Address address(String network, int host) {
        return Ipv4Address.parse("10.%d.%d.%d".formatted(octet(network), host / 256, host % 256));
    }

    private static int octet(String network) {
        return switch (network) {
            case UPLINK -> 10;
            case "p2" -> 20;
            case "p3" -> 30;
            default -> throw new IllegalArgumentException(network);
        };
    }

    /** Returns the ports of a node's switch: one towards each network, and an internal port on a dedicated link. */
    SortedMap<String, SwitchPort> ports(NodeId node) {
        SortedMap<String, SwitchPort> ports = new TreeMap<>();
        for (String network : networks()) {
            int port = port(network);
            ports.put("x-" + network, new SwitchPort(port, "x-" + network, new MacAddress(port)));
            if (!plan.flat()) {
                ports.put(network, new SwitchPort(internal(network), network, ownMac(node, network)));
            }
        }
        ports.put(SimVipProbe.PORT.name(), SimVipProbe.PORT);
        ports.put(ClientRateTag.SEND_PORT, new SwitchPort(96, ClientRateTag.SEND_PORT, new MacAddress(96)));
        ports.put(ClientRateTag.RETURN_PORT, new SwitchPort(97, ClientRateTag.RETURN_PORT, new MacAddress(97)));
        ports.put(LeaseUpdate.SWITCH_PORT, new SwitchPort(95, LeaseUpdate.SWITCH_PORT, new MacAddress(95)));
        if (plan.hasTunnels() || hasRacks()) {
            ports.put(TunnelType.VXLAN.port(), new SwitchPort(98, TunnelType.VXLAN.port(), new MacAddress(98)));
        }
        return ports;
    }

    /** Returns the number of the port towards a network. */
    static int port(String network) {
        return 1 + 2 * NETWORKS.indexOf(network);
    }

    /** Returns the network that a port leads to; empty for an internal port. */
    static Optional<String> networkAt(int port) {
        return NETWORKS.stream().filter(network -> port(network) == port).findFirst();
    }

    /** Returns the number of the port of a node's own interface on a network. */
    static int internal(String network) {
        return port(network) + 1;
    }

    /** Returns a host of the segment. */
    int hostIn(String segment) {
        return segmentOf(1).equals(segment) ? 1 : 2;
    }

    /** Returns the SYN of a client behind the router, as it arrives at a node. */
    Packet syn(NodeId node, Ipv4Address client, int clientPort, IpAddress to, int port) {
        return Packet.tcp(port(uplink()), routerMac(node), ownMac(node, uplink()), client, clientPort, to, port)
                .with(Field.TCP_FLAGS, SYN);
    }

    /** Returns the commands that set the cluster up. */
    List<Command> configuration() {
        List<Command> commands = new ArrayList<>();
        segments.forEach(name -> commands.add(new Command.CreateSegment(segment(name))));
        commands.add(new Command.CreatePool(pool(POOL)));
        for (int host = 1; host <= settings.members(); host++) {
            commands.add(createMember(host, 1));
        }
        if (acceptsOverflow()) {
            commands.add(OverflowChecks.loadBalancer(vip));
        }
        commands.add(new Command.CreateListener(
                POOL,
                listener(LISTENER, vip)
                        .withWhenEmpty(settings.whenEmpty())
                        .withConnectionRate(plan.connectionRate())
                        .withClientConnectionRate(settings.has(Trait.RATE_LIMITS) ? 50 : 0)));
        if (settings.has(Trait.UDP)) {
            commands.add(new Command.CreateListener(
                    POOL, listener(UDP_LISTENER, vip).withTraffic(Traffic.port(Protocol.UDP, vipPort()))));
        }
        if (settings.has(Trait.SECOND_VIP)) {
            commands.add(new Command.CreateListener(POOL, listener(SECOND_LISTENER, vip(1))));
        }
        if (settings.has(Trait.SPARE_POOL)) {
            commands.add(new Command.CreatePool(
                    acceptsOverflow() ? pool(SPARE_POOL).withForwarding(Forwarding.TUNNEL) : pool(SPARE_POOL)));
            SPARE_HOSTS.forEach(host -> commands.add(createMember(SPARE_POOL, host, 1)));
        }
        if (settings.has(Trait.SHORT_TIMEOUTS)) {
            commands.addAll(shortenTimeouts());
        }
        if (settings.has(Trait.AFFINITY)) {
            commands.add(
                    new Command.UpdatePool(POOL, PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofSeconds(20)))));
        }
        if (settings.has(Trait.LEAST_CONNECTIONS)) {
            commands.add(new Command.UpdatePool(POOL, PoolFields.BALANCE.to(BalanceMethod.LEAST_CONNECTIONS)));
        }
        return commands;
    }

    List<Command> shortenTimeouts() {
        return pools(settings).stream()
                .<Command>map(pool -> new Command.UpdatePool(
                        pool,
                        PoolFields.TCP_IDLE_TIMEOUT
                                .to(SHORT_TIMEOUT)
                                .and(PoolFields.UDP_IDLE_TIMEOUT.to(SHORT_TIMEOUT))))
                .toList();
    }

    /** Returns true if another cluster may send traffic for the first VIP. */
    boolean acceptsOverflow() {
        return settings.has(Trait.OVERFLOW);
    }

    Pool pool(String name) {
        return Pool.withDefaults(
                        0,
                        name,
                        settings.has(Trait.TABLE_V1) ? HashAlgoVersion.V1 : HashAlgoVersion.V2,
                        WorldSettings.SLOTS,
                        settings.monitor())
                .withGuards(settings.guards())
                .withMinEligible(settings.has(Trait.MIN_ELIGIBLE) ? 2 : 1)
                .withOnFailure(settings.has(Trait.DRAIN_ON_FAILURE) ? OnFailure.DRAIN : OnFailure.RESET)
                .withHostTimeout(Optional.of(SHORT_HOST_TIMEOUT)
                        // Nodes of the previous level cannot store it.
                        .filter(_ -> !settings.has(Trait.LONG_HOST_TIMEOUT) && !settings.has(Trait.OLD_NODES)))
                .withForwarding(plan.modes().getFirst());
    }

    Command createMember(int host, int weight) {
        return createMember(POOL, host, weight);
    }

    Command.Edit createMember(String pool, int host, int weight) {
        return new Command.CreateMember(
                pool, segmentOf(host), new Member(0, 0, 0, hostName(host), key(host), weight, AdminState.ENABLED));
    }

    /** Returns a host's default gateway. The hosts are spread over the nodes' gateways. */
    Ipv4Address gatewayOf(int host) {
        return address(segmentOf(host), 249 - host % settings.forwarders());
    }

    private Segment segment(String name) {
        SortedMap<NodeId, IpAddress> gateways = new TreeMap<>();
        nodes(settings.forwarders()).forEach(node -> gateways.put(node, gateway(node, name)));
        var network = new Segment.Network(prefix(name), gateways);
        if (hasRacks()) {
            return new Segment(0, name, List.of(network)).withRouted(true);
        }
        return new Segment(0, name, List.of(plan.flat() ? network.withRouter(Optional.of(router())) : network));
    }

    /** Returns a TCP listener with the default settings. */
    Listener listener(String name, IpAddress vip) {
        return ListenerBuilder.builder()
                .preferredNodes(List.of())
                .name(name)
                .vip(vip)
                .loadBalancer(Optional.of(POOL).filter(_ -> acceptsOverflow() && vip.equals(this.vip)))
                .traffic(Traffic.port(Protocol.TCP, vipPort()))
                .hash(HashFields.FIVE_TUPLE)
                .affinity(Affinity.SLOT)
                .whenEmpty(new EmptyPolicy.Drop())
                .meta(ObjectMeta.NONE)
                .build();
    }
}
