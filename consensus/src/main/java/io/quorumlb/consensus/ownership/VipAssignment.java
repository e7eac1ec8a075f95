package io.quorumlb.consensus.ownership;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import java.util.OptionalLong;

/**
 * A new owner for a VIP.
 *
 * @param vip the address
 * @param owner the new owner
 * @param plannedFrom the ownership revision that the leader planned from, 0 for a VIP without an owner. The assignment
 *     is skipped if the revision has changed, and gives the current owner a new revision if it names that node. Empty
 *     for an operator's move, which applies to whichever node owns the VIP
 */
public record VipAssignment(IpAddress vip, NodeId owner, OptionalLong plannedFrom) {
    /** Returns an operator's move. */
    public static VipAssignment move(IpAddress vip, NodeId owner) {
        return new VipAssignment(vip, owner, OptionalLong.empty());
    }
}
