package io.quorumlb.node.core.report.state;

import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A node's report on the VIPs that it owns. It lists only exceptions, so its size does not grow with their number.
 *
 * @param verifiedRevision the switch is verified for all ownership changes up to this revision; 0 before the first
 *     verification and while the switch is unreachable
 * @param withdrawn its VIPs for which the switch does not answer because they are withdrawn
 * @param yielded its VIPs for which the switch has stopped answering because a peer claimed a higher revision
 * @param conflicts the hosts outside the cluster that answer for its VIPs, gateway addresses or source addresses
 */
public record VipReport(
        long verifiedRevision,
        SortedSet<IpAddress> withdrawn,
        SortedSet<IpAddress> yielded,
        List<VipConflict> conflicts) {
    /** The report of a node that has verified no owned VIP. */
    public static final VipReport NONE = new VipReport(0, new TreeSet<>(), new TreeSet<>(), List.of());

    public VipReport {
        withdrawn = Collections.unmodifiableSortedSet(new TreeSet<>(withdrawn));
        yielded = Collections.unmodifiableSortedSet(new TreeSet<>(yielded));
        conflicts = List.copyOf(conflicts);
    }

    /** Returns true if the reporting node, which is the given owner, has verified that its switch answers. */
    public boolean answers(IpAddress vip, VipOwner owner) {
        return verifiedRevision >= owner.revision() && !withdrawn.contains(vip) && !yielded.contains(vip);
    }

    public VipReport withConflicts(List<VipConflict> others) {
        return new VipReport(verifiedRevision, withdrawn, yielded, others);
    }
}
