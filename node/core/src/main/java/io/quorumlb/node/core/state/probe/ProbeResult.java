package io.quorumlb.node.core.state.probe;

import io.quorumlb.consensus.pool.Observation;

/**
 * What one probe found.
 *
 * @param success true if the member answered as its monitor wants, in time
 * @param detail for people, for example {@code 200 in 2 ms} or {@code no answer within 500 ms}
 */
public record ProbeResult(boolean success, String detail) {
    /** Returns what was answered, without how long it took: that is another time at each probe. */
    String answer() {
        int time = detail.lastIndexOf(" in ");
        return time > 0 && detail.endsWith(" ms") ? detail.substring(0, time) : detail;
    }

    /** Returns true if it is a success that nothing shows, because silence counts as one. */
    boolean weak() {
        return detail.startsWith(Observation.WEAK);
    }
}
