package io.quorumlb.node.core.path.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The loss and the largest packet on one of the node's links.
 *
 * @param nextRound the time of the next routine round
 * @param targets the hosts of the last round, by address
 * @param lostAt the time of the last lost request; empty after a while without one
 * @param mismatch a predicate for the node's name, if a member has a larger MTU than the link
 * @param report the gossiped results
 * @param reportedAt the time of their last change
 */
@RecordBuilder
public record LinkQuality(
        Attachment attachment,
        MonotonicTime nextRound,
        SortedMap<IpAddress, EchoTarget> targets,
        LinkLoad load,
        Optional<MonotonicTime> lostAt,
        LinkVerdict loss,
        LinkVerdict size,
        Optional<String> mismatch,
        PathReport.Link report,
        MonotonicTime reportedAt)
        implements LinkQualityBuilder.With {
    public LinkQuality {
        targets = Collections.unmodifiableSortedMap(targets);
    }

    public static LinkQuality start(Attachment attachment, MonotonicTime now) {
        return new LinkQuality(
                attachment,
                now,
                new TreeMap<>(),
                LinkLoad.UNKNOWN,
                Optional.empty(),
                LinkVerdict.NONE,
                LinkVerdict.NONE,
                Optional.empty(),
                PathReport.Link.UNKNOWN,
                now);
    }

    /** Returns true if the node needs frequent rounds, and its peers' results. */
    public boolean suspects() {
        return lostAt.isPresent()
                || (size.rounds() > 0 && !size.confirmed())
                || targets.values().stream().anyMatch(EchoTarget::isSearching);
    }

    /** Returns true if some target does not get full-size packets. */
    public boolean isLimited() {
        return targets.values().stream().anyMatch(EchoTarget::isLimited);
    }

    /** Returns the responding targets that the nodes have in common. */
    public List<EchoTarget> references() {
        return targets.values().stream()
                .filter(target -> target.responds() && target.host().role() != EchoTarget.Role.MEMBER)
                .toList();
    }
}
