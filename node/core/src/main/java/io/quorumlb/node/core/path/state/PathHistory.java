package io.quorumlb.node.core.path.state;

import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.node.core.report.state.PathReport;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.PathCheck;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The results of this node's checks and its clients' handshakes on one port of a member. A <em>pass</em> needs a SYN-ACK for each source address, in turn.
 *
 * @param checkedAt the time of the last result
 * @param route the index of the next route to check
 * @param passes the number of consecutive passes, counted again from a peer's report
 * @param failure the current run of failures
 * @param watchers the number of peers that report the path as blocked
 * @param lossyUntil the time until which the path counts as one that loses packets
 * @param mtu the MTU that the member has announced; 0 if that is unknown
 * @param sizeCheckedAt the time at which the member was last given to an echo round
 * @param mtuInDoubt true if a change of that MTU mattered at the last SYN-ACK to a client
 * @param roundTrip the time that the last response has taken
 * @param clientAcceptedAt the time of the last flow dump in which a client's SYN-ACK counted as a pass; empty once clients
 *     have gone unanswered since
 * @param peerRecoveredAt the last time at which a peer has stopped reporting the path as blocked
 * @param awaited the clients' handshakes of which some lack a SYN-ACK so far
 */
@RecordBuilder
public record PathHistory(
        Optional<MonotonicTime> checkedAt,
        int route,
        int passes,
        Optional<Failure> failure,
        int watchers,
        Optional<MonotonicTime> lossyUntil,
        int mtu,
        Optional<MonotonicTime> sizeCheckedAt,
        boolean mtuInDoubt,
        Optional<Duration> roundTrip,
        Optional<MonotonicTime> clientAcceptedAt,
        Optional<MonotonicTime> peerRecoveredAt,
        Optional<Handshakes> awaited)
        implements PathHistoryBuilder.With {
    public static final PathHistory UNCHECKED = new PathHistory(
            Optional.empty(),
            0,
            0,
            Optional.empty(),
            0,
            Optional.empty(),
            0,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    /** The paths that may appear in the node's report or in its faults. */
    public static final IdFilter<PathHistory> NOTEWORTHY =
            new IdFilter<>(path -> path.failure.isPresent() || path.isWatched());

    /** The paths on which clients' SYNs await their SYN-ACKs. */
    public static final IdFilter<PathHistory> AWAITING = new IdFilter<>(path -> path.awaited.isPresent());

    /** Stays below the six connections in 30 s at which {@code ufw limit} rejects an address. */
    private static final int PASSES_MIN = 3;

    private static final int REJECTIONS_MIN = 3;

    /** Packet loss causes timeouts too, so they need a longer run than rejections. */
    private static final int TIMEOUTS_MIN = 8;

    private static final int LOSSY_TIMEOUTS_MIN = 24;
    private static final Duration LOSSY_FOR = Duration.ofMinutes(10);
    private static final Duration FOLLOWS_FOR = Duration.ofMinutes(10);
    private static final int CONTRADICTIONS_MIN = 2;

    private static final int TIMEOUT_PER_ROUND_TRIP = 3;

    /** By this time the cluster has acted on a run of failures, so its checks need not be quick. */
    private static final Duration QUICK_FOR = Duration.ofSeconds(30);

    /**
     * Consecutive failures on one route.
     *
     * @param last the last of them
     * @param lasting true once they are too many for a chance
     * @param contradictions the number of them since a peer has passed. A restarting server fails on all nodes alike
     */
    public record Failure(
            PathReport.Blocked last, MonotonicTime since, int count, boolean lasting, int contradictions) {
        /** Returns true if the member treats this node differently from a peer. */
        public boolean isConfirmed() {
            return contradictions >= CONTRADICTIONS_MIN;
        }

        /** Returns true if further checks in quick succession would add nothing. */
        public boolean isSettled() {
            return lasting || count == LOSSY_TIMEOUTS_MIN;
        }

        Failure withContradictions(int other) {
            return new Failure(last, since, count, lasting, other);
        }
    }

    /** What else is known at the time of a failure. */
    public enum Contrast {
        /** The member has not passed a health check since the first failure, so its server may have stopped. */
        NONE,
        /** The member has passed a health check since. */
        HEALTHY,
        /** A peer has also passed, in response to this node's report. */
        PEER_PASSED
    }

    /** Returns the failure that the node reports. */
    public Optional<PathReport.Blocked> blocked() {
        return failure.filter(Failure::lasting).map(Failure::last);
    }

    /** Returns true if the node has passed often enough to vouch for the member. */
    public boolean hasPassed() {
        return passes >= PASSES_MIN;
    }

    public boolean isWatched() {
        return watchers > 0;
    }

    public boolean isConfirmed() {
        return failure.filter(Failure::isConfirmed).isPresent();
    }

    /** Returns true if a peer's failure has ended lately, as that of a rate limit does when the clients move on. */
    public boolean mayFollowClients(MonotonicTime now) {
        return !isConfirmed()
                && peerRecoveredAt
                        .filter(at -> !now.reached(at.plus(FOLLOWS_FOR)))
                        .isPresent();
    }

    /**
     * Returns the timeout of the next check. It follows the last round trip, so that a nearby member's ban is found soon. The
     * second check of a run has the full time, so that a member which has become slow ends the run.
     *
     * @param longest the time after which a member counts as silent, however distant it is
     */
    public Duration timeout(Duration longest, MonotonicTime now) {
        boolean full = failure.map(run -> run.count == 1 || now.reached(run.since.plus(QUICK_FOR)))
                .orElse(roundTrip.isEmpty());
        long usual = roundTrip.orElse(Duration.ZERO).toMillis() * TIMEOUT_PER_ROUND_TRIP;
        return full
                ? longest
                : Duration.ofMillis(Math.clamp(usual, PathCheck.TIMEOUT_MIN.toMillis(), longest.toMillis()));
    }

    /** Counts a SYN-ACK on one of {@code count} routes. */
    public PathHistory accepted(int index, int count, int announcedMtu, MonotonicTime now) {
        boolean complete = index + 1 == count;
        boolean chance = failure.filter(run -> run.count > 1 && !run.lasting && !run.last.rejected())
                .isPresent();
        return new PathHistory(
                Optional.of(now),
                complete ? 0 : index + 1,
                complete ? Math.min(PASSES_MIN, passes + 1) : passes,
                Optional.empty(),
                watchers,
                chance ? Optional.of(now.plus(LOSSY_FOR)) : lossyUntil,
                announcedMtu,
                sizeCheckedAt,
                mtuInDoubt,
                roundTrip,
                clientAcceptedAt,
                peerRecoveredAt,
                awaited);
    }

    /**
     * Counts a rejection or a timeout.
     *
     * @param load that of the route's link. Clients can overload it, and must not cause a move
     */
    public PathHistory failed(PathReport.Blocked result, Contrast contrast, LinkLoad load, MonotonicTime now) {
        Failure before = failure.orElse(new Failure(result, now, 0, false, 0));
        int count = Math.min(before.count + 1, LOSSY_TIMEOUTS_MIN);
        boolean lossy = lossyUntil.filter(until -> !now.reached(until)).isPresent();
        int required = result.rejected() ? REJECTIONS_MIN : lossy ? LOSSY_TIMEOUTS_MIN : TIMEOUTS_MIN;
        boolean congested = !result.rejected() && (load.isSurging() || (lossy && load.isBusy()));
        boolean lasting = before.lasting || (count >= required && !congested && contrast != Contrast.NONE);
        int contradictions = before.lasting && contrast == Contrast.PEER_PASSED && !congested
                ? Math.min(CONTRADICTIONS_MIN, before.contradictions + 1)
                : before.contradictions;
        return with().checkedAt(Optional.of(now))
                .passes(0)
                .failure(Optional.of(new Failure(result, before.since, count, lasting, contradictions)))
                .build();
    }

    /** Discards the confirmation, because the member now blocks the peers too. */
    public PathHistory unconfirmed() {
        return withFailure(failure.map(run -> run.withContradictions(0)));
    }
}
