package io.quorumlb.node.core.path;

import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.LinkCheck;
import io.quorumlb.node.core.network.state.LinkTarget;
import io.quorumlb.node.core.network.state.Neighbour;
import io.quorumlb.node.core.network.state.NeighbourKey;
import io.quorumlb.node.core.path.state.EchoTarget;
import io.quorumlb.node.core.path.state.EchoTarget.Host;
import io.quorumlb.node.core.path.state.EchoTarget.Role;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.PathHistory;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PathIds;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.state.StepContext;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Chooses the hosts of an echo round. All nodes choose by the same order, so that their results are comparable. */
final class EchoHosts {
    static final String UPLINK = "uplink";

    private static final int PEERS_MAX = 3;
    private static final int THIRD_PARTIES_MAX = 3;
    private static final int LIMITED_MEMBERS_MAX = 8;

    private final StepContext step;
    private final String name;
    private final LinkQuality link;
    private final Optional<Segment> segment;
    private final SortedMap<IpAddress, Host> hosts = new TreeMap<>();

    EchoHosts(StepContext step, String name, LinkQuality link) {
        this.step = step;
        this.name = name;
        this.link = link;
        this.segment = step.log().cluster().model().segments().values().stream()
                // The peers of a routed segment are in other subnets, as they may be on an uplink.
                .filter(candidate -> !candidate.routed()
                        && LinkTarget.nameOf(candidate.name()).equals(name))
                .findFirst();
    }

    /** Returns the links in use, by name. An uplink that is also a segment has the segment's name. */
    static SortedMap<String, Attachment> links(StepContext step) {
        SortedMap<String, Attachment> links = new TreeMap<>();
        for (LinkCheck check : step.network().links().all()) {
            LinkTarget target = check.target();
            if (!links.containsValue(target.link())) {
                links.put(target.segment().map(LinkTarget::nameOf).orElse(UPLINK), target.link());
            }
        }
        return links;
    }

    /** Returns true if this node is a target of its peers, and therefore measures whenever one of them suspects. */
    static boolean isReference(StepContext step, SortedMap<NodeId, NodeReport> peers) {
        return peers.headMap(step.settings().self()).size() <= PEERS_MAX;
    }

    /**
     * Returns the hosts, by address.
     *
     * @param comparing true if the nodes compare their results
     */
    SortedMap<IpAddress, Host> choose(SortedMap<NodeId, NodeReport> peers, boolean comparing) {
        peers.forEach((node, report) -> {
            if (hosts.size() < PEERS_MAX) {
                addPeer(node, report.gateways());
            }
        });
        if (hosts.isEmpty() ? !peers.isEmpty() : comparing && needsThirdParties()) {
            addThirdParties();
        }
        link.targets().values().stream()
                .filter(target -> target.host().role() == Role.MEMBER && target.responds() && target.misses() > 0)
                .limit(LIMITED_MEMBERS_MAX)
                .forEach(target -> addMember(target.host().id()));
        step.paths().schedule().sizesDue().forEach(id -> addMember(PathIds.memberOf(id)));
        return hosts;
    }

    private void addPeer(NodeId node, GatewayReport report) {
        Optional<IpAddress> address = segment.isPresent()
                ? segment.map(known -> report.addresses().get(known.name()))
                : report.uplinkAddresses().stream().filter(this::isOnLink).findFirst();
        Optional<MacAddress> mac = segment.isPresent()
                ? segment.flatMap(known -> known.routed()
                        ? address.flatMap(peer -> NeighbourResolution.nextHopMac(step, peer.family()))
                        : Optional.ofNullable(report.links().get(known.name())).map(NodeLink::mac))
                : report.uplinkMac();
        if (address.isEmpty() || mac.isEmpty()) {
            return;
        }
        int peerMtu = report.paths()
                .links()
                .getOrDefault(name, PathReport.Link.UNKNOWN)
                .mtu();
        Optional<IpAddress> gateway = segment.flatMap(
                        known -> known.network(address.get().family()))
                .map(network -> network.gateways().get(node));
        add(new Host(Role.PEER, "node " + node, 0, address.get(), gateway, mac.get(), Math.min(mtu(), peerMtu)));
    }

    private boolean isOnLink(IpAddress address) {
        return step.network().view().stream()
                .flatMap(view -> view.hostRoutes().networks(interfaceName()).stream())
                .anyMatch(network -> network.contains(address));
    }

    /** Two sound peers settle a comparison. Otherwise the node cannot tell which end is at fault. */
    private boolean needsThirdParties() {
        List<EchoTarget> peers = link.references().stream()
                .filter(target -> target.host().role() == Role.PEER)
                .toList();
        return peers.stream().filter(EchoTarget::showsLoss).count() < 2
                || peers.stream().allMatch(peer -> peer.misses() > 0 || peer.lossRate() >= LinkComparison.LOSS_MIN);
    }

    /** Adds the routers, and then the resolved neighbours with the lowest addresses. */
    private void addThirdParties() {
        Stream<NeighbourKey> routers = step.network().links().all().stream()
                .filter(check -> check.target().link().equals(link.attachment()))
                .flatMap(check -> check.target().router().stream())
                .map(router -> new NeighbourKey(interfaceName(), router));
        Stream<NeighbourKey> others = step.neighbours().byKey().keySet().stream()
                .filter(key -> key.interfaceName().equals(interfaceName()));
        Stream.concat(routers, others)
                .distinct()
                .filter(key -> !hosts.containsKey(key.address()))
                .flatMap(key -> macOf(key)
                        .map(mac -> new Host(
                                Role.THIRD_PARTY,
                                key.address().toString(),
                                0,
                                key.address(),
                                Optional.empty(),
                                mac,
                                mtu()))
                        .stream())
                .limit(THIRD_PARTIES_MAX)
                .toList()
                .forEach(this::add);
    }

    /** A member behind a router is left out: the path to it may have a smaller MTU by design. */
    private void addMember(int id) {
        Model model = step.log().cluster().model();
        Member member = model.members().get(id);
        PathHistory path = step.paths().histories().get(PathIds.of(id, 0));
        if (member == null || path == null || !segment.map(Segment::id).equals(Optional.of(member.segmentId()))) {
            return;
        }
        IpAddress address = member.key().address();
        String text = "member %s/%s at %s"
                .formatted(model.pools().find(member.poolId()).map(Pool::name).orElse(""), member.name(), address);
        macOf(new NeighbourKey(interfaceName(), address))
                .ifPresent(mac -> add(
                        new Host(Role.MEMBER, text, id, address, Optional.empty(), mac, Math.min(mtu(), path.mtu()))));
    }

    private Optional<MacAddress> macOf(NeighbourKey key) {
        return Optional.ofNullable(step.neighbours().byKey().get(key))
                .filter(neighbour -> !neighbour.isAbsent())
                .flatMap(Neighbour::mac);
    }

    /** A member that serves as a third party is still checked against its own MTU. */
    private void add(Host host) {
        hosts.merge(host.address(), host, (known, other) -> known.role() == Role.PEER ? known : other);
    }

    private int mtu() {
        return link.report().mtu();
    }

    private String interfaceName() {
        return link.attachment().interfaceName();
    }
}
