package io.quorumlb.node.core.health.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members that a witness cannot check, although the forwarders can.
 *
 * @param since the start of each gap, by member ID
 * @param messages the description of the gaps that have lasted, by pool name
 */
public record WitnessGaps(SortedMap<Integer, MonotonicTime> since, SortedMap<String, String> messages) {
    /** No gap. */
    public static final WitnessGaps NONE = new WitnessGaps(new TreeMap<>(), new TreeMap<>());

    public WitnessGaps {
        since = Collections.unmodifiableSortedMap(new TreeMap<>(since));
        messages = Collections.unmodifiableSortedMap(new TreeMap<>(messages));
    }
}
