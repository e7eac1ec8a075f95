package io.quorumlb.node.core.state;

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
 * @param asked true while that request is in flight
 * @param tryAt the earliest time of the next request, which is also the timeout of the current one
 * @param due true if the running switch has not been fingerprinted
 * @param trouble the error of the last attempt or the mismatch; empty if there is neither
 * @param judgedBy the inputs of the last comparison
 */
@RecordBuilder
public record FingerprintState(
        Optional<Fingerprint> known,
        Optional<MonotonicTime> knownSince,
        boolean accepted,
        long number,
        boolean asked,
        MonotonicTime tryAt,
        boolean due,
        String trouble,
        DecidedBy judgedBy)
        implements FingerprintStateBuilder.With {
    static FingerprintState initial(MonotonicTime now) {
        return new FingerprintState(
                Optional.empty(), Optional.empty(), false, 0, false, now, true, "", DecidedBy.NOTHING);
    }

    /** Requires a new fingerprint, because the switch may have restarted. */
    public FingerprintState outdated() {
        return with().asked(false).due(true).build();
    }

    public FingerprintState asking(MonotonicTime until) {
        return with().number(number + 1).asked(true).tryAt(until).due(true).build();
    }

    public FingerprintState taken(Fingerprint fingerprint, MonotonicTime now, MonotonicTime next) {
        return with().known(Optional.of(fingerprint))
                .knownSince(knownSince.or(() -> Optional.of(now)))
                .asked(false)
                .tryAt(next)
                .due(false)
                .build();
    }

    public FingerprintState failed(String reason, MonotonicTime next) {
        return with().asked(false)
                .tryAt(next)
                .due(true)
                .trouble(known.isEmpty() ? reason : trouble)
                .build();
    }

    public FingerprintState judged(boolean nowAccepted, String nowTrouble, DecidedBy by) {
        return with().accepted(nowAccepted).trouble(nowTrouble).judgedBy(by).build();
    }
}
