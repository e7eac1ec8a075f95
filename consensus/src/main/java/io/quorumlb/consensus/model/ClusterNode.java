package io.quorumlb.consensus.model;

import io.quorumlb.net.IpAddress;

/**
 * A node in the committed cluster membership.
 *
 * @param address the address at which the other nodes reach it
 * @param role whether it votes
 * @param disk the ID of its data directory; empty until the cluster has seen one
 * @param enrollment identifies the {@code node add} or {@code node replace} that admitted it
 * @param witness true if the node votes and probes, but has no switch and forwards nothing
 */
public record ClusterNode(
        NodeId id, IpAddress address, VotingRole role, String disk, Enrollment enrollment, boolean witness) {
    /** Creates a forwarder. */
    public ClusterNode(NodeId id, IpAddress address, VotingRole role, String disk, Enrollment enrollment) {
        this(id, address, role, disk, enrollment, false);
    }

    /** Creates a forwarder without an enrollment. */
    public ClusterNode(NodeId id, IpAddress address, VotingRole role, String disk) {
        this(id, address, role, disk, Enrollment.NONE);
    }

    /** Returns a copy with the given role. */
    public ClusterNode with(VotingRole other) {
        return new ClusterNode(id, address, other, disk, enrollment, witness);
    }

    /** Returns a copy with the given data directory ID. */
    public ClusterNode withDisk(String other) {
        return new ClusterNode(id, address, role, other, enrollment, witness);
    }

    /** Returns a copy that is a witness or a forwarder. */
    public ClusterNode withWitness(boolean other) {
        return new ClusterNode(id, address, role, disk, enrollment, other);
    }

    /** Returns true if the node was added or replaced and the cluster has not yet committed its data directory. */
    public boolean isAwaited() {
        return disk.isEmpty() && role != VotingRole.VOTER;
    }

    /** Returns true if the node is awaited or has not yet been promoted to voter. */
    public boolean isJoining() {
        return isAwaited() || role == VotingRole.JOINING;
    }

    /**
     * Returns true if a process with the given data directory may be this node. Once a directory is committed only that
     * one is accepted; before that, any directory that carries the node's enrollment.
     */
    public boolean accepts(String otherDisk) {
        if (!disk.isEmpty()) {
            return disk.equals(otherDisk);
        }
        return enrollment.isNone() || enrollment.equals(Enrollment.ofDisk(otherDisk));
    }
}
