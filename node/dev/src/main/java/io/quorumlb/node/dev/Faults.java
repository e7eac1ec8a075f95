package io.quorumlb.node.dev;

import io.quorumlb.consensus.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The active faults. Thread-safe. */
final class Faults {
    private volatile List<Fault> active = List.of();

    /** Returns the faults, sorted by kind and name. */
    List<Fault> all() {
        return active;
    }

    /** Adds a fault, replacing one of the same kind and name. */
    synchronized void add(Fault fault) {
        List<Fault> next = new ArrayList<>(active);
        next.removeIf(other -> same(other, fault));
        next.add(fault);
        next.sort(Comparator.comparing(Fault::kind).thenComparing(Fault::name));
        active = List.copyOf(next);
    }

    /** Removes a fault. */
    synchronized void remove(Fault fault) {
        active = active.stream().filter(other -> !same(other, fault)).toList();
    }

    private static boolean same(Fault one, Fault other) {
        return one.kind() == other.kind() && one.name().equals(other.name());
    }

    /** Returns true if the node has a fault of this kind. */
    boolean has(Fault.Kind kind, NodeId node) {
        return active.stream()
                .anyMatch(fault -> fault.kind() == kind && fault.name().equals(node.value()));
    }

    /** Returns true if the two nodes cannot reach each other. */
    boolean partitioned(NodeId one, NodeId other) {
        return has(Fault.Kind.LINK, one) || has(Fault.Kind.LINK, other);
    }

    /** Returns true if a fault makes the observer's probes of the member fail. */
    boolean failsProbe(NodeId observer, String pool, String member) {
        return active.stream().anyMatch(fault -> fault.failsProbe(observer, pool, member));
    }
}
