package io.quorumlb.node.peer;

/**
 * The result of a leadership transfer request.
 *
 * @param reached false if the leader was unreachable or did not respond
 * @param error why the leader is assumed to be still leading, for operators; empty if another node now leads
 */
record LeadershipTransferResult(boolean reached, String error) {}
