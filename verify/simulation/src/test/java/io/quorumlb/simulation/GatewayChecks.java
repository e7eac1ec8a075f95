package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.ArpFrame;
import io.quorumlb.ovs.packet.NeighbourRequest;
import io.quorumlb.ovs.packet.VipClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Checks gateway advertisements and gateway flows against the committed owners. */
final class GatewayChecks {
    private static final int ANSWER_PRIORITY = 990;

    private final World world;
    private final CommittedHistory canon;

    GatewayChecks(World world, CommittedHistory canon) {
        this.world = world;
        this.canon = canon;
    }

    /** Requires that a node has normal routes only for the gateway and source addresses that it owns. */
    void announced(SimNode node, NodeEffect.Announce routes) {
        ClusterState state = canon.at(node.state().appliedIndex());
        state.model().routedSegment().ifPresent(segment -> {
            SortedSet<IpAddress> normal = new TreeSet<>(routes.addresses());
            normal.retainAll(segment.allSources());
            normal.removeAll(routes.backups());
            if (!state.gatewaysOf(segment, node.id).containsAll(normal)) {
                throw broken("%s has normal routes for %s, but owns %s"
                        .formatted(node.id, normal, state.gatewaysOf(segment, node.id)));
            }
        });
    }

    /** Requires that no node resolves an address that is on no link. */
    void resolved(SimNode node, NodeEffect.ResolveNeighbours resolve) {
        if (resolve.requests().stream().map(NeighbourRequest::target).anyMatch(world.topology::isInRoutedPrefix)) {
            throw broken("%s resolves an address of the routed segment: %s".formatted(node.id, resolve));
        }
    }

    /** A node is about to tell everybody in a segment who answers for an address. */
    void reported(SimNode node, NodeEffect.SendFrames send) {
        if (world.topology.hasRacks()) {
            throw broken("%s advertises in a routed segment: %s".formatted(node.id, send));
        }
        long index = node.state().appliedIndex();
        // A holder needs no current state, because it has probed the address.
        if (send.frames().stream()
                .allMatch(frame ->
                        frame instanceof ArpFrame arp && node.state().takeover().holds(arp.sender()))) {
            return;
        }
        if (index < node.indexWhenWoken()) {
            throw broken("%s advertises gateways from the state at index %d, but %d was committed when it resumed"
                    .formatted(node.id, index, node.indexWhenWoken()));
        }
        for (AddressFrame frame : send.frames()) {
            if (frame instanceof VipClaim claim) {
                if (!ownsVip(node, index, claim.vip())
                        && canon.at(index).model().segmentOf(claim.vip()).stream()
                                .noneMatch(segment -> canon.at(index)
                                        .gatewaysOf(segment, node.id)
                                        .contains(claim.vip()))) {
                    throw broken("%s sends %s for an address that it does not own at index %d"
                            .formatted(node.id, claim, index));
                }
                continue;
            }
            if (!(frame instanceof ArpFrame arp)) {
                throw broken("%s advertises a gateway with %s".formatted(node.id, frame));
            }
            String name = segmentAt(send.port());
            boolean owns = ownsVip(node, index, arp.sender())
                    || canon.at(index).model().segment(name).stream()
                            .anyMatch(segment ->
                                    canon.at(index).gatewaysOf(segment, node.id).contains(arp.sender()));
            if (!owns || !arp.senderMac().equals(SimTopology.ownMac(node.id, name))) {
                throw broken("%s advertises in segment %s: %s, which the Raft log assigns to another node at index %d"
                        .formatted(node.id, name, arp, index));
            }
        }
    }

    private boolean ownsVip(SimNode node, long index, IpAddress vip) {
        VipOwner owner = canon.at(index).vipOwners().get(vip);
        return owner != null && owner.node().equals(node.id);
    }

    private static InvariantViolation broken(String message) {
        return new InvariantViolation(Invariant.GATEWAYS_FOLLOW_THE_LOG, message);
    }

    private static String segmentAt(int port) {
        return SimTopology.networkAt(port).orElseThrow(() -> broken("no segment is at port " + port));
    }

    /** Returns what is not as it must be once everybody is well: each address answered by its home and nobody else. */
    static List<String> gaps(ClusterState latest, List<SimNode> nodes) {
        List<String> gaps = new ArrayList<>();
        latest.movedGateways().forEach((gateway, owner) -> gaps.add("%s is at %s".formatted(gateway, owner)));
        for (SimNode node : nodes) {
            for (Segment segment : latest.model().segments().values()) {
                if (!node.state().settings().segments().containsKey(segment.name())) {
                    // No node is attached to it.
                    continue;
                }
                SortedSet<IpAddress> wanted = latest.gatewaysOf(segment, node.id);
                if (segment.routed()) {
                    gaps.addAll(routeGaps(node, segment, wanted));
                    wanted = new TreeSet<>();
                }
                SortedSet<IpAddress> answered = answered(node, segment, nodes);
                if (!wanted.equals(answered)) {
                    gaps.add("switch of %s responds in segment %s for %s, expected %s"
                            .formatted(node.id, segment.name(), answered, wanted));
                }
            }
        }
        return gaps;
    }

    /** Every node has a route for every address, and all but its owner a backup. */
    private static List<String> routeGaps(SimNode node, Segment segment, SortedSet<IpAddress> owned) {
        return segment.allSources().stream()
                .filter(address -> !node.bird.advertises(address)
                        || !node.hasRouteLease()
                        || node.bird.isBackup(address) == owned.contains(address))
                .map(address -> "%s lacks its %s route for %s"
                        .formatted(node.id, owned.contains(address) ? "normal" : "backup", address))
                .toList();
    }

    private static SortedSet<IpAddress> answered(SimNode node, Segment segment, List<SimNode> nodes) {
        SortedSet<IpAddress> answered = new TreeSet<>();
        var responders = node.ovs.flows().stream()
                .map(flow -> flow.key())
                .filter(key -> key.priority() == ANSWER_PRIORITY
                        && is(key.match(), Field.IN_PORT, SimTopology.port(segment.name())))
                .toList();
        for (NodeId home : nodes.stream().map(other -> other.id).toList()) {
            segment.sourcesOf(home).stream()
                    .filter(address -> responders.stream()
                            .anyMatch(key -> address instanceof Ipv4Address(int bits)
                                    && is(key.match(), Field.ARP_TPA, bits & 0xffff_ffffL)))
                    .forEach(answered::add);
        }
        return answered;
    }

    private static boolean is(Match match, Field field, long value) {
        return match.term(field).filter(term -> term.value() == value).isPresent();
    }
}
