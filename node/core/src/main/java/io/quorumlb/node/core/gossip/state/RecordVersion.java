package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.NodeId;

/**
 * The version of a node's record that another node holds.
 *
 * @param owner the record's owner
 * @param incarnation the owner's incarnation; 0 if nothing is held
 * @param version the record version; 0 if nothing is held
 */
public record RecordVersion(NodeId owner, long incarnation, long version) {
    public static RecordVersion none(NodeId owner) {
        return new RecordVersion(owner, 0, 0);
    }

    /** Returns true if the other version of the same record is newer. */
    public boolean before(RecordVersion other) {
        return incarnation < other.incarnation || (incarnation == other.incarnation && version < other.version);
    }
}
