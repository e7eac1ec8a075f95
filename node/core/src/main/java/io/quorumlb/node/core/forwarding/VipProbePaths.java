package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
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
    static Collection<Member> members(
            ClusterState cluster, IdMap<BuiltTable> built, Pool pool, SortedSet<IpAddress> vips) {
        SortedMap<Integer, Member> members = new TreeMap<>();
        built.find(pool.id()).stream()
                .flatMap(table -> DeletedMemberProbes.members(cluster.model(), table).stream())
                .filter(member -> fitsFamily(pool.forwarding(), member, vips))
                .forEach(member -> members.put(member.id(), member));
        OutgoingMembers.andPresent(cluster, pool.id()).forEach(member -> members.put(member.id(), member));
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
            ReconcileInputs inputs,
            IdMap<BuiltTable> built,
            IdMap<ServedPool> serving,
            SwitchSnapshot snapshot,
            SortedMap<String, SegmentPort> segments) {
        Model model = inputs.cluster().model();
        MemberMacs macs = inputs.memberMacs();
        SortedSet<VipProbes.Path> paths = new TreeSet<>();
        for (Pool pool : model.pools().values()) {
            if (pool.forwarding() != Forwarding.DIRECT) {
                continue;
            }
            SortedSet<IpAddress> vips = vips(inputs.cluster(), pool);
            for (Member member : vips.isEmpty() ? List.<Member>of() : members(inputs.cluster(), built, pool, vips)) {
                model.segments()
                        .find(member.segmentId())
                        .ifPresent(segment -> Optional.ofNullable(segments.get(segment.name()))
                                .flatMap(attached -> source(
                                        inputs.settings().self(),
                                        segment,
                                        attached.port(),
                                        member.key().address().family()))
                                .ifPresent(source -> mac(macs, serving, segment, member)
                                        .ifPresent(mac -> vips.forEach(vip ->
                                                paths.add(new VipProbes.Path(segment.name(), mac, vip, source))))));
            }
        }
        return Optional.ofNullable(snapshot.ports().get(ProbeNetwork.INTERFACE))
                .filter(_ -> !paths.isEmpty())
                .map(port -> new VipProbes(port, paths, peerGateways(inputs)));
    }

    private static SortedMap<IpAddress, MacAddress> peerGateways(ReconcileInputs inputs) {
        ClusterState cluster = inputs.cluster();
        SortedMap<IpAddress, MacAddress> gateways = new TreeMap<>();
        for (Segment segment : cluster.model().segments().values()) {
            segment.preferredOwners().stream()
                    .filter(node -> !node.equals(inputs.settings().self()))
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
    static Optional<IpAddress> source(NodeId self, Segment segment, Port port, IpFamily family) {
        return segment.network(family)
                .flatMap(network -> Optional.ofNullable(network.gateways().get(self))
                        .or(() -> port.addresses().stream()
                                .filter(address ->
                                        !port.shared() && network.prefix().contains(address))
                                .findFirst()));
    }

    /** Returns the MAC address of a member or its router. A restarted controller uses the installed one at first. */
    static Optional<MacAddress> mac(MemberMacs macs, IdMap<ServedPool> serving, Segment segment, Member member) {
        return macs.mac(segment, member.key().address())
                .or(() -> Stream.ofNullable(serving.get(member.poolId()))
                        .flatMap(pool -> pool.members().stream())
                        .filter(served -> served.id() == member.id())
                        .flatMap(served -> served.mac().stream())
                        .findFirst());
    }
}
