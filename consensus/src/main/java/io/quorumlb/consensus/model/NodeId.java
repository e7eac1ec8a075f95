package io.quorumlb.consensus.model;

/**
 * The permanent name of a node.
 *
 * @param value in the narrow format of {@link ObjectName}
 */
public record NodeId(String value) implements Comparable<NodeId> {
    /** Validates the format. */
    public NodeId {
        ObjectName.requireNarrow("node id", value);
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
