package io.quorumlb.consensus.pool;

/**
 * The state of a single-primary pool in one generation.
 *
 * @param fence the first of the consecutive generations without a primary; 0 if there is a primary
 * @param successor the ID of the member that is admitted next if it is healthy; 0 if priority decides
 * @param unleased true from the conversion of an ordinary pool until every node has installed it. A node with the
 *     earlier flows needs no lease, so no wait fences it
 */
public record Primacy(long fence, int successor, boolean unleased) {}
