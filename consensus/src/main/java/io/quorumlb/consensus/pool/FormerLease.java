package io.quorumlb.consensus.pool;

import io.quorumlb.net.Frontend;
import java.time.Duration;

/**
 * The terms of leases that may still be running after a change of a single-primary pool or its listeners.
 *
 * @param revision the configuration revision that ended the terms
 * @param poolId the pool whose primary such a lease reaches; it may be deleted
 * @param frontend the requests that it covers
 * @param length its length
 */
public record FormerLease(long revision, int poolId, Frontend frontend, Duration length) {}
