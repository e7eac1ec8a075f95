package io.quorumlb.node.core.health.state;

/**
 * A node that cannot reach any member of a pool.
 *
 * @param poolId the pool
 * @param message a human-readable description from the time of detection
 */
public record BlindObserver(int poolId, String message) {}
