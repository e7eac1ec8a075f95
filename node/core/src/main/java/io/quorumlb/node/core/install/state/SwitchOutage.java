package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * The outage history of the switch.
 *
 * @param losses the number of times its contents became unknown since the process started; a change invalidates all
 *     knowledge of the switch, such as its hash fingerprint
 * @param restarts the number of times it was empty afterwards
 * @param downSince the start of the current outage; empty once it is verified again
 * @param empty true if it was found empty during the current outage
 * @param last the duration of the last restart, from detection to verification; zero if there was none
 */
public record SwitchOutage(
        long losses, long restarts, Optional<MonotonicTime> downSince, boolean empty, Duration last) {
    private static final Duration RECENT = Duration.ofSeconds(10);

    static SwitchOutage none() {
        return new SwitchOutage(0, 0, Optional.empty(), false, Duration.ZERO);
    }

    /** Returns true if an outage started recently and has not ended. */
    public boolean isRecent(MonotonicTime now) {
        return downSince.filter(since -> now.since(since).compareTo(RECENT) < 0).isPresent();
    }

    /** Starts an outage, unless one is in progress. */
    public SwitchOutage lost(MonotonicTime now) {
        return downSince.isPresent() ? this : new SwitchOutage(losses + 1, restarts, Optional.of(now), false, last);
    }

    /** Records that the switch came back empty. */
    public SwitchOutage foundEmpty() {
        return new SwitchOutage(losses, restarts + 1, downSince, true, last);
    }

    /** Ends the outage. */
    public SwitchOutage ended(MonotonicTime now) {
        Duration took = downSince.map(now::since).orElse(Duration.ZERO);
        return new SwitchOutage(losses, restarts, Optional.empty(), false, empty ? took : last);
    }
}
