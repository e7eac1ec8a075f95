package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.NodeId;

/**
 * How much of a node's record somebody holds.
 *
 * @param owner whose record
 * @param incarnation life of the owner, 0 if nothing is held
 * @param version of it, 0 if nothing is held
 */
public record RecordVersion(NodeId owner, long incarnation, long version) {
    public static RecordVersion nothing(NodeId owner) {
        return new RecordVersion(owner, 0, 0);
    }

    /** Returns true if the other one says more of the same owner. */
    public boolean before(RecordVersion other) {
        return incarnation < other.incarnation || (incarnation == other.incarnation && version < other.version);
    }
}
