package io.quorumlb.node.core.health.state;

import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The members whose probe is due and waits for room, each with the start of its wait.
 *
 * @param probed the members whose regular or fast probe waits
 * @param unprobed the members that wait for their first probe, or for an early one
 * @param nextBatch the time at which more first probes start even if the earlier ones have not finished
 */
public record ProbeBacklog(Deadlines probed, Deadlines unprobed, Optional<MonotonicTime> nextBatch) {
    private static final int BULK_MIN = 200;

    static final ProbeBacklog NONE = new ProbeBacklog(Deadlines.NONE, Deadlines.NONE, Optional.empty());

    /** Returns true if the member's probe waits. */
    public boolean contains(int memberId) {
        return probed.byId().containsKey(memberId) || unprobed.byId().containsKey(memberId);
    }

    /** Returns true if no probe waits. */
    public boolean isEmpty() {
        return probed.isEmpty() && unprobed.isEmpty();
    }

    /** Returns true if so many members wait for their first probe that their results are handled together. */
    public boolean isBulk() {
        return unprobed.byId().size() >= BULK_MIN;
    }
}
