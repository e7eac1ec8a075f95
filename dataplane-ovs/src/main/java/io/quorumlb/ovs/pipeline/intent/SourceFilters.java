package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.net.PrefixSet;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The listeners' allow and deny lists.
 *
 * @param listeners the filters by listener ID; a listener without lists has no entry
 * @param lists the prefixes of the lists in use, by list ID
 */
public record SourceFilters(SortedMap<Integer, Filter> listeners, SortedMap<Integer, PrefixSet> lists) {
    public static final SourceFilters NONE = new SourceFilters(new TreeMap<>(), new TreeMap<>());

    /** The IDs of one listener's lists. */
    public record Filter(Optional<Integer> allow, Optional<Integer> deny) {}

    public SourceFilters {
        listeners = Collections.unmodifiableSortedMap(new TreeMap<>(listeners));
        lists = Collections.unmodifiableSortedMap(new TreeMap<>(lists));
    }

    public Optional<Filter> of(ServedListener listener) {
        return Optional.ofNullable(listeners.get(listener.id()));
    }
}
