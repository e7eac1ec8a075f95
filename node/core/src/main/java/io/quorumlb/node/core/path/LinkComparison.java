package io.quorumlb.node.core.path;

import io.quorumlb.node.core.path.state.EchoTarget;
import io.quorumlb.node.core.path.state.LinkQuality;
import io.quorumlb.node.core.path.state.LinkVerdict.Comparison;
import io.quorumlb.node.core.report.state.PathReport;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides whether this node's own port is at fault. It is if the node does badly with all its targets, and a peer does
 * better with the same ones. A faulty port of one target, or a fault that all nodes share, blames no node.
 */
final class LinkComparison {
    /** The lowest loss of round trips that counts. */
    static final double LOSS_MIN = 0.02;

    /** The excess loss must be this many standard deviations. Equal links reach that about once in 30,000 comparisons. */
    private static final double DEVIATIONS_MIN = 4;

    private static final double LOSS_RATIO_MIN = 1.5;

    /** Fewer requests cannot show that a link is sound. */
    private static final int SENT_MIN = 200;

    /** The evidence that a link has to carry packets above its MTU. */
    enum Need {
        NONE,
        /** A member elsewhere accepts them, or a member's MTU is unknown. */
        POSSIBLE,
        /** A member on the link accepts them, or they are ordinary Ethernet frames that some member accepts. */
        LIKELY
    }

    private LinkComparison() {}

    /** Compares the loss with that of the peers. A confirmed fault lasts until half of the excess loss has gone. */
    static Comparison loss(LinkQuality link, List<PathReport.Link> peers) {
        boolean confirmed = link.loss().confirmed();
        double least = confirmed ? LOSS_MIN / 2 : LOSS_MIN;
        List<EchoTarget> targets =
                link.references().stream().filter(EchoTarget::showsLoss).toList();
        if (link.lostAt().isEmpty()) {
            return Comparison.NOT_WORSE;
        }
        if (targets.stream().anyMatch(target -> target.lossRate() < least && target.sent() >= SENT_MIN)) {
            return Comparison.NOT_WORSE;
        }
        if (targets.stream().filter(target -> target.lossRate() >= least).count() < 2) {
            return Comparison.UNKNOWN; // One target may limit its rate of replies.
        }
        Comparison result = Comparison.UNKNOWN;
        for (PathReport.Link peer : peers) {
            Totals own = Totals.NONE;
            Totals other = Totals.NONE;
            for (EchoTarget target : targets) {
                PathReport.Echoes echoes = peer.echoes().get(target.host().address());
                if (echoes != null && echoes.sent() > 0) {
                    // A lossy target must weigh the same on both sides, although their numbers of requests differ.
                    double sent = Math.min(target.sent(), echoes.sent());
                    own = own.plus(sent, sent * target.lossRate());
                    other = other.plus(sent, sent * echoes.lost() / echoes.sent());
                }
            }
            if (Math.min(own.sent, other.sent) < SENT_MIN) {
                continue;
            }
            if (own.rate() - other.rate() >= least && (confirmed || own.isSignificantlyAbove(other))) {
                return Comparison.WORSE;
            }
            result = Comparison.NOT_WORSE;
        }
        return result;
    }

    private record Totals(double sent, double lost) {
        static final Totals NONE = new Totals(0, 0);

        Totals plus(double moreSent, double moreLost) {
            return new Totals(sent + moreSent, lost + moreLost);
        }

        double rate() {
            return lost / sent;
        }

        /** The z-test for two proportions. */
        boolean isSignificantlyAbove(Totals other) {
            double pooled = (lost + other.lost) / (sent + other.sent);
            double deviation = Math.sqrt(pooled * (1 - pooled) * (1 / sent + 1 / other.sent));
            return rate() - other.rate() >= DEVIATIONS_MIN * deviation && rate() >= LOSS_RATIO_MIN * other.rate();
        }
    }

    /**
     * Returns the MTU that this node's own interface lacks; empty if it has enough, or if no peer has more.
     *
     * @param need evaluated only if a peer has more
     */
    static OptionalInt missingMtu(int own, Supplier<Need> need, List<PathReport.Link> peers) {
        List<Integer> larger = peers.stream()
                .map(PathReport.Link::mtu)
                .filter(mtu -> mtu > own)
                .toList();
        if (own == 0 || larger.isEmpty()) {
            return OptionalInt.empty();
        }
        boolean outvoted = switch (need.get()) {
            case NONE -> false;
            case POSSIBLE -> larger.size() > 1; // One larger peer alone may be the one that is wrong.
            case LIKELY -> true;
        };
        return outvoted ? OptionalInt.of(Collections.min(larger)) : OptionalInt.empty();
    }

    /** Compares the largest packet with that of the peers. */
    static Comparison size(LinkQuality link, List<PathReport.Link> peers) {
        if (link.references().isEmpty()) {
            return Comparison.UNKNOWN;
        }
        int largest = largest(link);
        List<EchoTarget> limited = link.references().stream()
                .filter(target -> target.isLimited() && target.host().mtu() > largest)
                .toList();
        if (limited.isEmpty()) {
            return Comparison.NOT_WORSE;
        }
        boolean peerIsBetter = limited.stream()
                .anyMatch(target -> peers.stream()
                        .flatMap(peer -> Stream.ofNullable(
                                peer.echoes().get(target.host().address())))
                        .anyMatch(echoes -> echoes.largest() >= target.host().mtu()));
        if (peerIsBetter) {
            return Comparison.WORSE;
        }
        return link.size().confirmed() ? Comparison.UNKNOWN : Comparison.NOT_WORSE;
    }

    /** Returns the largest IP packet that passes to any target. */
    static int largest(LinkQuality link) {
        return link.targets().values().stream()
                .filter(EchoTarget::responds)
                .mapToInt(EchoTarget::largest)
                .max()
                .orElse(0);
    }

    /** Returns the lowest loss to any target, in percent. The rounds count at most 25. */
    static long lossPercent(LinkQuality link) {
        return Math.round(100
                * link.references().stream()
                        .filter(target -> target.showsLoss() && target.sent() >= SENT_MIN)
                        .mapToDouble(EchoTarget::lossRate)
                        .min()
                        .orElse(0));
    }
}
