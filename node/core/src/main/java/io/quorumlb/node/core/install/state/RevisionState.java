package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.core.memo.DecisionInputs;
import io.quorumlb.node.core.report.state.VerifiedRevision;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Relates the flows in the switch to configuration revisions.
 *
 * @param desired the latest desired state
 * @param matched the latest desired state that a flow dump matched; empty once the switch may have lost those flows
 * @param verified the published result
 * @param inputs the inputs of that result
 * @param examined the last revision that was examined during a flow dump
 */
@RecordBuilder
public record RevisionState(
        Optional<Source> desired,
        Optional<Source> matched,
        VerifiedRevision verified,
        DecisionInputs inputs,
        long examined)
        implements RevisionStateBuilder.With {
    static final RevisionState NONE =
            new RevisionState(Optional.empty(), Optional.empty(), VerifiedRevision.NONE, DecisionInputs.NOTHING, 0);

    /**
     * A desired switch state and the configuration from which it was computed.
     *
     * @param omitted the pools for which the flows do not reflect that configuration, each with the reason
     */
    public record Source(SwitchIntent intent, long revision, Model model, SortedMap<Integer, String> omitted) {
        public Source {
            omitted = Collections.unmodifiableSortedMap(new TreeMap<>(omitted));
        }
    }

    /** Discards the match, until a later flow dump matches a desired state. */
    public RevisionState revoked() {
        return with().matched(Optional.empty()).inputs(DecisionInputs.NOTHING).build();
    }
}
