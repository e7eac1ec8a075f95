package io.quorumlb.node.core.health.state;

/**
 * The outcome of an attempt to send a probe.
 *
 * @param <T> the probe's result type
 */
public sealed interface ProbeAttempt<T> {
    /** The probe was sent. A timeout is a result too. */
    record Sent<T>(T result) implements ProbeAttempt<T> {}

    /**
     * A local error kept the probe from being sent, which gives no evidence about its target.
     *
     * @param error a human-readable error, for example {@code cannot send from 10.20.0.11: too many open files}
     */
    record NotSent<T>(String error) implements ProbeAttempt<T> {}
}
