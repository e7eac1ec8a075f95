package io.quorumlb.node.peer;

/** The state of the link to a peer. */
sealed interface LinkState {
    /** No connection attempt has finished yet. */
    record Unknown() implements LinkState {}

    /** The peer accepts this node's gossip. */
    record Connected() implements LinkState {}

    /** The peer is unreachable or has stopped responding. */
    record Lost(String reason) implements LinkState {}

    /** The peer responds but rejects this node. */
    record Rejected(String reason) implements LinkState {}

    /** Returns true if the change is not worth logging. The reasons of failed attempts vary, so they are ignored. */
    default boolean sameAs(LinkState other) {
        return switch (this) {
            case Lost _ -> other instanceof Lost;
            case Unknown _, Connected _, Rejected _ -> equals(other);
        };
    }
}
