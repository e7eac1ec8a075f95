package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.ConnectAttempts;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.install.state.BuiltTable;
import io.quorumlb.node.core.install.state.ReconcileInputs;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Computes a pool as the switch must serve it. {@link ReconcileInputs#changedPools} compares the same inputs. */
public final class ServedPools {
    private ServedPools() {}

    /** Returns the eligible members that have no MAC address. */
    public static List<ServedMember> withoutMac(ServedPool pool, BuiltTable table) {
        return pool.members().stream()
                .filter(member -> member.mac().isEmpty())
                .filter(member -> table.generation()
                        .member(member.id())
                        .filter(configured -> configured.effectiveWeight() > 0)
                        .isPresent())
                .toList();
    }

    /** Returns the pool as it would be served with the built table. */
    public static ServedPool of(
            ClusterState cluster,
            MemberMacs macs,
            BuiltTable table,
            Optional<ServedPool> before,
            SortedMap<Integer, MacAddress> installedMacs) {
        PoolGeneration generation = table.generation();
        SortedMap<Integer, TableMember> deleted = table.deleted();

        List<ServedMember> members = Stream.concat(
                        generation.members().stream()
                                .filter(member -> !deleted.containsKey(member.id()) && !isRetired(cluster, member)),
                        deleted.values().stream())
                .map(member -> member(cluster.model(), macs, member, before, installedMacs))
                .toList();

        return new ServedPool(
                generation.poolId(),
                generation.number(),
                table.digest(),
                table.table(),
                members,
                FailOpenTable.table(cluster, generation.poolId(), before),
                cluster.empty(generation.poolId()) ? PoolStatus.EMPTY : PoolStatus.SERVING,
                cluster.model().forwardingOf(generation.poolId()),
                TrackingIntents.pool(cluster, generation),
                generation.primacy().isPresent(),
                cluster.model()
                        .pools()
                        .find(generation.poolId())
                        .map(Pool::connectAttempts)
                        .orElse(ConnectAttempts.DEFAULT));
    }

    /**
     * A retired member without connections only keeps its position in the base table. Its address may be in use
     * elsewhere.
     */
    private static boolean isRetired(ClusterState cluster, TableMember member) {
        Member configured = cluster.model().members().get(member.id());
        return configured != null
                && configured.retired()
                && member.effectiveWeight() == 0
                && !(OutgoingMembers.isDrained(configured) && OutgoingMembers.contains(cluster, configured));
    }

    /** Falls back to the MAC address read from the switch until neighbour resolution provides one. */
    private static ServedMember member(
            Model model,
            MemberMacs macs,
            TableMember member,
            Optional<ServedPool> before,
            SortedMap<Integer, MacAddress> installedMacs) {
        IpAddress address = member.key().address();
        Optional<Segment> located = segment(model, member);
        String segment = located.map(Segment::name).orElse("");
        // Without an attachment to the segment no flow can reach the member, even if its MAC address is known.
        Optional<MacAddress> mac = located.filter(
                        _ -> macs.links().attachments().containsKey(segment))
                .flatMap(attached -> macs.mac(attached, address)
                        .or(() -> before.flatMap(pool -> pool.members().stream()
                                .filter(known -> known.id() == member.id())
                                .findFirst()
                                .flatMap(ServedMember::mac)))
                        .or(() -> Optional.ofNullable(installedMacs.get(member.id()))));
        return new ServedMember(member.id(), address, member.key().port(), segment, mac);
    }

    /**
     * Returns the member's segment. A member deleted since its generation is found by its address, or else it was behind
     * a router.
     */
    public static Optional<Segment> segment(Model model, TableMember member) {

        return model.members()
                .find(member.id())
                .flatMap(configured -> model.segments().find(configured.segmentId()))
                .or(() -> model.segmentOf(member.key().address()))
                .or(() -> model.segments().values().stream()
                        .filter(segment ->
                                segment.hasRouter(member.key().address().family()))
                        .findFirst());
    }
}
