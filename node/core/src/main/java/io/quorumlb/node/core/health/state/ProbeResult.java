package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.pool.Observation;
import java.util.OptionalInt;

/**
 * The result of one probe.
 *
 * @param success true if the member responded in time as its monitor requires
 * @param detail a human-readable result, for example {@code 200 in 2 ms}
 * @param hostResponded false for a failure without any packet from the member's host; a refusal is such a packet
 * @param reportedWeight the weight that the member reported, 0..1000
 */
public record ProbeResult(boolean success, String detail, boolean hostResponded, OptionalInt reportedWeight) {
    /** Creates a result without a reported weight. */
    public ProbeResult(boolean success, String detail, boolean hostResponded) {
        this(success, detail, hostResponded, OptionalInt.empty());
    }

    /** Creates a result that is not a silent failure. */
    public ProbeResult(boolean success, String detail) {
        this(success, detail, true);
    }

    /** Returns the detail without the latency, which differs for every probe. */
    String detailWithoutLatency() {
        int time = detail.lastIndexOf(" in ");
        return time > 0 && detail.endsWith(" ms") ? detail.substring(0, time) : detail;
    }

    /** Returns true if the probe succeeded only because the monitor counts silence as success. */
    public boolean weak() {
        return detail.startsWith(Observation.WEAK);
    }
}
