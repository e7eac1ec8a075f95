package io.quorumlb.kube.reconcile;

import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Named objects, grouped by a key and sorted by name. */
final class Index<K extends Comparable<K>, V> {
    private final SortedMap<K, SortedMap<String, V>> groups = new TreeMap<>();

    /** Puts the object into the group, or removes the name if it is empty. Returns the previous object. */
    Optional<V> set(K key, String name, Optional<V> object) {
        SortedMap<String, V> group = groups.computeIfAbsent(key, _ -> new TreeMap<>());
        V previous = object.isPresent() ? group.put(name, object.get()) : group.remove(name);
        if (group.isEmpty()) {
            groups.remove(key);
        }
        return Optional.ofNullable(previous);
    }

    Collection<V> get(K key) {
        return Collections.unmodifiableCollection(
                groups.getOrDefault(key, Collections.emptySortedMap()).values());
    }
}
