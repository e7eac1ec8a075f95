package io.quorumlb.node.core.state.record;

import io.quorumlb.maglev.Digest;

/**
 * What all that is committed amounted to on a node.
 *
 * @param index last log entry that was applied then
 * @param digest of the whole state after it
 */
public record CommittedDigest(long index, Digest digest) {}
