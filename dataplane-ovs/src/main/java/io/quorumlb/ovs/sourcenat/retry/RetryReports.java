package io.quorumlb.ovs.sourcenat.retry;

import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.log.ConnectionRecorder;
import io.quorumlb.ovs.sourcenat.retry.Handshake.Attempt;

/** Counts and logs the outcome of a retried handshake. */
record RetryReports(NatContext context, ConnectionRecorder recorder) {
    private static final RetryCounts REFUSED = new RetryCounts(1, 0, 0, 0);
    private static final RetryCounts UNANSWERED = new RetryCounts(0, 1, 0, 0);
    private static final RetryCounts ACCEPTED = new RetryCounts(0, 0, 1, 0);
    private static final RetryCounts FAILED = new RetryCounts(0, 0, 0, 1);

    /** Counts a refusal before the handshake is decided, because the count makes the nodes probe the member. */
    void onRefused(Attempt attempt) {
        context.countRetry(attempt.route.member(), REFUSED);
    }

    /** A member whose attempt has started after the winner's has had less time, so its silence does not count. */
    void onDecided(Handshake handshake) {
        Attempt winner = handshake.winner;
        boolean beforeWinner = true;
        for (Attempt attempt : handshake.attempts) {
            beforeWinner &= !attempt.equals(winner);
            if (attempt.isRefused() || (beforeWinner && !attempt.isAccepted())) {
                context.countRetry(attempt.route.member(), attempt.isRefused() ? RetryCounts.NONE : UNANSWERED);
                recorder.onFailedAttempt(
                        handshake.request, attempt.route.asked(), attempt.route.member(), attempt.isRefused());
            }
        }
        if (winner == null) {
            context.countRetry(handshake.first().route.member(), FAILED);
            return;
        }
        context.scope().listener(handshake.request).ifPresent(listener -> context.countRetried(listener.id()));
        if (handshake.hasMoved()) {
            context.countRetry(winner.route.member(), ACCEPTED);
        }
    }
}
