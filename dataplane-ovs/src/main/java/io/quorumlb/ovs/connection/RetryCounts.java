package io.quorumlb.ovs.connection;

/**
 * The handshakes of one member that a controller has retried.
 *
 * @param refused the attempts that the member has refused, by a reset or an ICMP error
 * @param unanswered the attempts that it has left unanswered until another member accepted, or the client gave up
 * @param accepted the connections that it has accepted in another member's place
 * @param failed the connections that have tried it first, and that no member has accepted
 */
public record RetryCounts(long refused, long unanswered, long accepted, long failed) {
    public static final RetryCounts NONE = new RetryCounts(0, 0, 0, 0);

    public RetryCounts plus(RetryCounts other) {
        return new RetryCounts(
                refused + other.refused,
                unanswered + other.unanswered,
                accepted + other.accepted,
                failed + other.failed);
    }
}
