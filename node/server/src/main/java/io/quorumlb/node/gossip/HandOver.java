package io.quorumlb.node.gossip;

/**
 * The result of a leadership transfer request.
 *
 * @param reached false if the leader was unreachable or did not respond
 * @param trouble why the leader is assumed to be still leading, for operators; empty if another node now leads
 */
record HandOver(boolean reached, String trouble) {}
