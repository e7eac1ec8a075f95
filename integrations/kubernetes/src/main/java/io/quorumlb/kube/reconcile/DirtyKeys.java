package io.quorumlb.kube.reconcile;

import io.quorumlb.kube.model.ServiceId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;

/** The work that changes have caused. Each {@code take} method returns its marks and clears them. */
final class DirtyKeys {
    private final SequencedSet<Key> keys = new LinkedHashSet<>();
    private boolean topology;
    private boolean release;

    void mark(Key key) {
        keys.add(key);
    }

    void mark(ServiceId id) {
        mark(new Key.OfService(id));
    }

    /** Records that a Node or a segment has changed. */
    void markTopology() {
        topology = true;
    }

    /** Records that an address or a port has changed its owner. */
    void markRelease() {
        release = true;
    }

    boolean takeTopology() {
        boolean marked = topology;
        topology = false;
        return marked;
    }

    boolean takeRelease() {
        boolean marked = release;
        release = false;
        return marked;
    }

    List<Key> takeKeys() {
        // Unlike clear(), this does not cost the capacity that a full load has left behind.
        return Stream.generate(keys::removeFirst).limit(keys.size()).toList();
    }
}
