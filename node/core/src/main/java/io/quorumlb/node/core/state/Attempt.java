package io.quorumlb.node.core.state;

/**
 * The outcome of an attempt to send a probe.
 *
 * @param <T> the probe's result type
 */
public sealed interface Attempt<T> {
    /** The probe was sent. A timeout is a result too. */
    record Made<T>(T finding) implements Attempt<T> {}

    /**
     * A local error kept the probe from being sent, which gives no evidence about its target.
     *
     * @param trouble a human-readable error, for example {@code cannot send from 10.20.0.11: too many open files}
     */
    record NotMade<T>(String trouble) implements Attempt<T> {}
}
