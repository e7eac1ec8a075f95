package io.quorumlb.storm.history;

/**
 * How long a controller waited for a CPU during an interval of about a second. The scheduler favours threads that
 * mostly sleep, so a controller can starve while {@link HostLoad} shows no delay.
 *
 * @param at the start of the interval
 * @param end its end
 * @param waited the time, in microseconds, that the controller's most delayed thread was runnable without running
 */
public record ControllerLoad(long at, long end, String node, long waited) implements Event {
    /** Returns true if the thread waited long enough to miss a heartbeat. */
    public boolean isStarved() {
        return waited >= 600_000;
    }
}
