package io.quorumlb.node.core.state;

/**
 * A question that this node wanted to ask the network.
 *
 * @param <T> what it finds
 */
public sealed interface Attempt<T> {
    /** The question was asked. Silence is a finding, too. */
    record Made<T>(T finding) implements Attempt<T> {}

    /**
     * The question never left this node, for a reason of its own: that says nothing of whom it was for.
     *
     * @param trouble the reason for people, for example {@code cannot send from 10.20.0.11: too many open files}
     */
    record NotMade<T>(String trouble) implements Attempt<T> {}
}
