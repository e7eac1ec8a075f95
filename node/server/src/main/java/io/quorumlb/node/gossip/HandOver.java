package io.quorumlb.node.gossip;

/**
 * What became of a leadership that was to be given away.
 *
 * @param reached false if there was no way to the leader, or it has not answered
 * @param trouble why it goes on leading as far as is known, for people; empty if another node leads
 */
record HandOver(boolean reached, String trouble) {}
