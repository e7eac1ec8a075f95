package io.quorumlb.node.core.takeover.state;

import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * One round of probes and its responses so far.
 *
 * @param baselines the gateway addresses of live nodes, this node's included, that it probes
 * @param trials by segment
 * @param direct the addresses for which another host has sent an ARP or ND packet, routers included
 * @param routed the number of echo replies that have arrived through the router, by sender
 * @param echoed the segments whose echo requests were sent
 */
@RecordBuilder
public record ProbeRound(
        long number,
        MonotonicTime endsAt,
        List<SegmentAddress> baselines,
        SortedMap<String, EchoTrial> trials,
        SortedSet<IpAddress> direct,
        SortedMap<IpAddress, Integer> routed,
        SortedSet<String> echoed)
        implements ProbeRoundBuilder.With {

    public ProbeRound {
        baselines = List.copyOf(baselines);
        direct = Collections.unmodifiableSortedSet(direct);
        trials = Collections.unmodifiableSortedMap(trials);
        routed = Collections.unmodifiableSortedMap(routed);
        echoed = Collections.unmodifiableSortedSet(echoed);
    }

    /** Returns the number of controls that have passed in a segment, in the address family with the fewest. */
    public int passedControls(String segment) {
        EchoTrial trial = trials.get(segment);
        return trial == null
                ? 0
                : trial.controls().stream()
                        .mapToInt(control -> routed.getOrDefault(control, 0))
                        .min()
                        .orElse(0);
    }

    public boolean hasLostControls() {
        return trials.entrySet().stream()
                .anyMatch(trial ->
                        passedControls(trial.getKey()) < trial.getValue().copies());
    }
}
