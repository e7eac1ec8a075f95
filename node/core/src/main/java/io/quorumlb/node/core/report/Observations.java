package io.quorumlb.node.core.report;

import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.probe.MemberProbe;
import io.quorumlb.node.core.state.record.PeerRecord;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** What this node and the others have found, with ages as of one moment, fresh or not. Only what is asked for is looked up. */
public final class Observations {
    private final NodeState state;
    private final MonotonicTime now;

    /** Makes the observations that a node knows of. */
    public Observations(NodeState state, MonotonicTime now) {
        this.state = state;
        this.now = now;
    }

    /** Returns all that this node and the others have found. */
    public List<Observation> all() {
        List<Observation> all = new ArrayList<>(own());
        state.gossip().held().values().forEach(held -> all.addAll(held.observations(now)));
        return Collections.unmodifiableList(all);
    }

    /** Returns what was found of one member, by at most each node once. */
    public List<Observation> of(int memberId) {
        List<Observation> found = new ArrayList<>();
        own(memberId).ifPresent(found::add);
        for (PeerRecord held : state.gossip().held().values()) {
            held.observation(memberId, now).ifPresent(found::add);
        }
        return Collections.unmodifiableList(found);
    }

    /** Returns what this node has found. */
    public List<Observation> own() {
        List<Observation> own = new ArrayList<>();
        state.probes().forEach((memberId, probe) -> observation(memberId, probe).ifPresent(own::add));
        return own;
    }

    /** Returns what this node has found of one member. */
    public Optional<Observation> own(int memberId) {
        return Optional.ofNullable(state.probes().get(memberId)).flatMap(probe -> observation(memberId, probe));
    }

    private Optional<Observation> observation(int memberId, MemberProbe probe) {
        return probe.riseFall()
                .health()
                .map(health -> new Observation(
                        state.settings().self(),
                        memberId,
                        health,
                        probe.suspicion(),
                        now.since(probe.lastResult().orElse(now)),
                        probe.detail()));
    }
}
