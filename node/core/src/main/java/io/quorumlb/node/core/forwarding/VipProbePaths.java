package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Computes the paths of the health checks that go to a direct pool's VIPs at each member's MAC address. */
final class VipProbePaths {
    private VipProbePaths() {}

    /** Returns the VIPs at which a pool's members are probed; none if they are probed at their own address. */
    static SortedSet<IpAddress> vips(ClusterState cluster, Pool pool) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        if (pool.probesVips()) {
            cluster.listenersReaching(pool.id()).forEach(listener -> vips.add(listener.vip()));
        }
        return vips;
    }

    /** Returns the members that need a path to the given VIPs of their pool, in the order of their IDs. */
    static Collection<Member> members(StepContext step, Pool pool, SortedSet<IpAddress> vips) {
        SortedMap<Integer, Member> members = new TreeMap<>();
        step.datapath().built().find(pool.id()).stream()
                .flatMap(table -> DeletedMemberProbes.members(step, table).stream())
                .filter(member -> fitsFamily(pool.forwarding(), member, vips))
                .forEach(member -> members.put(member.id(), member));
        OutgoingMembers.andPresent(step.log().cluster(), pool.id()).forEach(member -> members.put(member.id(), member));
        return members.values();
    }

    /** Returns false for a member that was deleted before its pool changed to another address family. */
    static boolean fitsFamily(Forwarding mode, Member member, SortedSet<IpAddress> vips) {
        IpFamily family = member.key().address().family();
        return mode == Forwarding.TUNNEL
                ? family == IpFamily.IPV4
                : vips.stream().allMatch(vip -> vip.family() == family);
    }

    /**
     * Returns all desired paths; empty if there are none, or the switch has no probe port. They do not depend on a
     * generation, because a pool gets its first one only after its members have been probed.
     */
    static Optional<VipProbes> desired(
            StepContext step, SwitchSnapshot snapshot, SortedMap<String, SegmentPort> segments) {
        Model model = step.log().cluster().model();
        SortedSet<VipProbes.Path> paths = new TreeSet<>();
        for (Pool pool : model.pools().values()) {
            if (pool.forwarding() != Forwarding.DIRECT) {
                continue;
            }
            SortedSet<IpAddress> vips = vips(step.log().cluster(), pool);
            for (Member member : vips.isEmpty() ? List.<Member>of() : members(step, pool, vips)) {
                model.segments()
                        .find(member.segmentId())
                        .ifPresent(segment -> Optional.ofNullable(segments.get(segment.name()))
                                .flatMap(attached -> source(
                                        step,
                                        segment,
                                        attached.port(),
                                        member.key().address().family()))
                                .ifPresent(source -> mac(step, segment, member)
                                        .ifPresent(mac -> vips.forEach(vip ->
                                                paths.add(new VipProbes.Path(segment.name(), mac, vip, source))))));
            }
        }
        return Optional.ofNullable(snapshot.ports().get(ProbeNetwork.INTERFACE))
                .filter(_ -> !paths.isEmpty())
                .map(port -> new VipProbes(port, paths, peerGateways(step)));
    }

    private static SortedMap<IpAddress, MacAddress> peerGateways(StepContext step) {
        ClusterState cluster = step.log().cluster();
        SortedMap<IpAddress, MacAddress> gateways = new TreeMap<>();
        for (Segment segment : cluster.model().segments().values()) {
            segment.preferredOwners().stream()
                    .filter(node -> !node.equals(step.settings().self()))
                    .forEach(node -> cluster.ownership()
                            .mac(node, segment.name())
                            .ifPresent(mac -> segment.gateways(node).forEach(address -> gateways.put(address, mac))));
        }
        return gateways;
    }

    /**
     * Returns the source address on the wire: the node's own gateway address. Without one, a dedicated link uses the
     * host's address; on a shared link the replies to that address would bypass the switch.
     */
    static Optional<IpAddress> source(StepContext step, Segment segment, Port port, IpFamily family) {
        return segment.network(family)
                .flatMap(network -> Optional.ofNullable(
                                network.gateways().get(step.settings().self()))
                        .or(() -> port.addresses().stream()
                                .filter(address ->
                                        !port.shared() && network.prefix().contains(address))
                                .findFirst()));
    }

    /** Returns the MAC address of a member or its router. A restarted controller uses the installed one at first. */
    static Optional<MacAddress> mac(StepContext step, Segment segment, Member member) {
        IpAddress nextHop = segment.nextHop(member.key().address());
        return Optional.ofNullable(step.settings().segments().get(segment.name()))
                .flatMap(attachment -> NeighbourResolution.localMac(step, attachment, nextHop)
                        .or(() -> step.neighbours().mac(attachment.interfaceName(), nextHop)))
                .or(() -> Stream.ofNullable(step.datapath().serving().get(member.poolId()))
                        .flatMap(pool -> pool.members().stream())
                        .filter(served -> served.id() == member.id())
                        .flatMap(served -> served.mac().stream())
                        .findFirst());
    }
}
