package io.quorumlb.node.core.state;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.hash.Fingerprint;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * What this node knows of its switch's hashes.
 *
 * @param known the last fingerprint; empty before the first
 * @param knownSince when the first one was known
 * @param accepted true once it was found to be that of the others, or nobody objected in time
 * @param number of the last one asked for
 * @param asked true while it is under way
 * @param tryAt when it may be asked for, or given up, next
 * @param due true if it is not known what the switch that runs now gives
 * @param trouble why the last attempt failed, or what is wrong with the fingerprint; empty if nothing is
 * @param judgedBy what it was last judged by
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

    /** The switch may be another one now. */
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
