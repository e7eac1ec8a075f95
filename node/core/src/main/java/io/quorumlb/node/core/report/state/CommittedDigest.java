package io.quorumlb.node.core.report.state;

import io.quorumlb.maglev.Digest;

/**
 * The digest of a node's committed state.
 *
 * @param index the last applied Raft index
 * @param digest the digest of the whole state at that index
 */
public record CommittedDigest(long index, Digest digest) {}
