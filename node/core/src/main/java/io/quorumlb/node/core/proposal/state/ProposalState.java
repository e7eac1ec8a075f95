package io.quorumlb.node.core.proposal.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The last proposal per key in this node's current term as leader. Immutable. */
public record ProposalState(SortedMap<ProposalKey, Proposal> byKey) {
    public static final ProposalState NONE = new ProposalState(new TreeMap<>());

    public ProposalState {
        byKey = Collections.unmodifiableSortedMap(byKey);
    }

    /** Returns the key's proposal, which may have timed out; empty if there is none or it was released. */
    public Optional<Proposal> find(ProposalKey key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /** Returns the topic's proposals in the order of their IDs, including those that have timed out. */
    public Collection<Proposal> of(ProposalTopic topic) {
        return byKey.subMap(topic.key(Long.MIN_VALUE), topic.key(Long.MAX_VALUE))
                .values();
    }

    /** Adds or replaces a proposal, and drops the obsolete ones. */
    public ProposalState with(Proposal proposal, MonotonicTime now) {
        SortedMap<ProposalKey, Proposal> next = new TreeMap<>(byKey);
        next.put(proposal.key(), proposal);
        next.values().removeIf(known -> known.isObsolete(now));
        return new ProposalState(next);
    }

    public ProposalState without(ProposalKey key) {
        if (!byKey.containsKey(key)) {
            return this;
        }
        SortedMap<ProposalKey, Proposal> next = new TreeMap<>(byKey);
        next.remove(key);
        return new ProposalState(next);
    }
}
