package io.quorumlb.node.core.proposal.state;

/**
 * Identifies the proposals that exclude each other: at most one per key is in flight.
 *
 * @param id the object within the topic, such as a pool; 0 if the topic has no objects
 */
public record ProposalKey(ProposalTopic topic, long id) implements Comparable<ProposalKey> {
    @Override
    public int compareTo(ProposalKey other) {
        return topic == other.topic ? Long.compare(id, other.id) : topic.compareTo(other.topic);
    }
}
