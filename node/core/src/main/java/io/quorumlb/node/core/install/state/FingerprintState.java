package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.hash.Fingerprint;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The state of this switch's hash fingerprint.
 *
 * @param known the last fingerprint; empty before the first
 * @param knownSince the time of the first fingerprint
 * @param accepted true once it matched the majority's, or the grace period passed without a mismatch
 * @param number the number of the last request
 * @param tryAt the earliest time of the next request, which is also the timeout of the current one
 * @param needed true if the running switch has no complete fingerprint
 * @param problem the error of the last attempt or the mismatch; empty if there is neither
 * @param comparedInputs the inputs of the last comparison
 */
@RecordBuilder
public record FingerprintState(
        Optional<Fingerprint> known,
        Optional<MonotonicTime> knownSince,
        boolean accepted,
        long number,
        MonotonicTime tryAt,
        boolean needed,
        String problem,
        DecisionInputs comparedInputs)
        implements FingerprintStateBuilder.With {
    public static FingerprintState initial(MonotonicTime now) {
        return new FingerprintState(
                Optional.empty(), Optional.empty(), false, 0, now, true, "", DecisionInputs.NOTHING);
    }

    /** Requires a new fingerprint. A measurement in flight may reach an empty switch, so its result is ignored. */
    public FingerprintState invalidated(MonotonicTime next) {
        return with().number(number + 1).tryAt(next).needed(true).build();
    }

    public FingerprintState requested(MonotonicTime until) {
        return with().number(number + 1).tryAt(until).needed(true).build();
    }

    /** Records a result. An incomplete one is measured again, because a busy host can cause that. */
    public FingerprintState taken(Fingerprint fingerprint, MonotonicTime now, MonotonicTime next) {
        return with().known(Optional.of(fingerprint))
                .knownSince(knownSince.or(() -> Optional.of(now)))
                .tryAt(next)
                .needed(!fingerprint.isComplete())
                .build();
    }

    /** Records that packets are not marked. */
    public FingerprintState withoutMarks(String reason, MonotonicTime next) {
        return invalidated(next).withKnown(known.map(fingerprint -> fingerprint.withMarkError(reason)));
    }

    public FingerprintState failed(String reason, MonotonicTime next) {
        return with().tryAt(next)
                .needed(true)
                .problem(known.isEmpty() ? reason : problem)
                .build();
    }

    public FingerprintState compared(boolean nowAccepted, String newProblem, DecisionInputs by) {
        return with().accepted(nowAccepted)
                .problem(newProblem)
                .comparedInputs(by)
                .build();
    }
}
