package io.quorumlb.node.core.departure.state;

import io.quorumlb.node.core.time.MonotonicTime;

/**
 * The progress of a planned stop.
 *
 * @param deadline the time at which the controller exits in any case
 * @param checkId the ID of its request for fresh path checks
 * @param finished true once the controller may exit
 */
public record StopState(MonotonicTime deadline, MonotonicTime nextCheck, long checkId, boolean finished) {
    /** The reason with which a stopping node leaves service. Peers and later releases recognise this exact text. */
    public static final String REASON = "its controller was stopped";
}
