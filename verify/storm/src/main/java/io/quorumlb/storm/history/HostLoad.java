package io.quorumlb.storm.history;

import java.util.OptionalDouble;

/**
 * How well the host scheduled a process during an interval of about a second. The runner records these without gaps
 * for the whole run; a traffic generator in another process may add its own. Time without samples counts as overloaded.
 *
 * @param at the start of the interval
 * @param end its end, which is the start of the next
 * @param source the measuring process, such as {@code runner}
 * @param maxLag the longest delay, in microseconds, with which a thread of normal priority woke from sleeps of about
 *     10 ms
 * @param cpuPressure the percentage of the interval in which runnable tasks waited for a CPU, from the growth of
 *     {@code some total} in {@code /proc/pressure/cpu}; empty if the kernel does not report it
 */
public record HostLoad(long at, long end, String source, long maxLag, OptionalDouble cpuPressure) implements Event {}
