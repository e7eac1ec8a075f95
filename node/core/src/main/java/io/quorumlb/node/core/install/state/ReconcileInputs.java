package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.LocalLinks;
import io.quorumlb.node.core.network.state.MemberMacs;
import io.quorumlb.node.core.network.state.NeighbourMacs;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * All inputs of the desired switch state. It is both the key of that cached state and the argument of the functions that
 * compute it, so they cannot read an input that the key omits.
 *
 * @param settings the node's configuration
 * @param cluster the committed state
 * @param network the kernel's interfaces and routes
 * @param dump the version of the flow dump
 * @param filling true while the connection table is being filled
 * @param alone true while the node installs its last committed state without a leader
 * @param emergency the members to which a pool fails open without a quorum, by pool
 * @param deadReceivers the nodes that get no copies of connections
 * @param awaitingGrant the converted pools that wait for the lease gate
 */
@RecordBuilder
public record ReconcileInputs(
        Settings settings,
        ClusterState cluster,
        NeighbourMacs neighbours,
        Optional<NetworkView> network,
        long dump,
        boolean filling,
        boolean alone,
        SortedMap<Integer, SortedSet<Integer>> emergency,
        SortedSet<NodeId> deadReceivers,
        SortedSet<Integer> awaitingGrant)
        implements ReconcileInputsBuilder.With {
    /**
     * The settings on which flows depend.
     *
     * @param routers the next hops on the uplink
     * @param segments the links by segment name; they change when the node reloads its configuration
     */
    public record Settings(
            NodeId self,
            Attachment uplink,
            SortedMap<IpFamily, IpAddress> routers,
            SortedMap<String, Attachment> segments,
            DatapathType datapath,
            ConntrackZones conntrackZones) {}

    public MemberMacs memberMacs() {
        return new MemberMacs(LocalLinks.of(settings.segments(), settings.routers(), network), neighbours);
    }

    /** Returns true if the desired state is the same as with the earlier inputs. */
    public boolean differsOnlyInDump(ReconcileInputs earlier) {
        return earlier.equals(withDump(earlier.dump));
    }

    /** Returns the pools that may be served differently than with the earlier inputs; empty if any pool may be. */
    public Optional<SortedSet<Integer>> changedPools(ReconcileInputs earlier) {
        if (!memberMacs().equals(earlier.memberMacs())
                || alone != earlier.alone
                || !emergency.equals(earlier.emergency)
                || !awaitingGrant.equals(earlier.awaitingGrant)
                || !cluster.model().segments().equals(earlier.cluster.model().segments())) {
            return Optional.empty();
        }
        SortedSet<Integer> pools = cluster.poolsChangedSince(earlier.cluster);
        // A pool's affinity and fail-open table depend on the handovers of its listeners.
        var before = earlier.cluster.handovers().listeners();
        var now = cluster.handovers().listeners();
        for (int listener : now.changedSince(before)) {
            before.find(listener).ifPresent(handover -> pools.addAll(handover.pools()));
            now.find(listener).ifPresent(handover -> pools.addAll(handover.pools()));
        }
        return Optional.of(pools);
    }
}
