package io.quorumlb.ovs.connection;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The handover of a listener whose slot mapping has changed: another pool, the fallback
 * pool, the fail-open table or another hash. All of its connections are tracked, and those without an entry take the
 * previous mapping.
 *
 * @param previousPool the pool that served the listener before the handover's first change
 * @param previousFailOpen whether the listener used that pool's fail-open table
 * @param previousHash the packet fields that determined the slot
 * @param previousFunction the slot function
 * @param pools every pool that has served the listener during the handover, including the previous one
 * @param learning true while a UDP flow without an entry also takes the previous mapping
 * @param heldFunction the slot function that new connections keep until all nodes track the listener
 */
public record ListenerHandover(
        int previousPool,
        boolean previousFailOpen,
        HashFields previousHash,
        SlotFunction previousFunction,
        SortedSet<Integer> pools,
        boolean learning,
        Optional<SlotFunction> heldFunction) {
    public ListenerHandover {
        pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
    }

    /** Creates a handover whose new connections use the cluster's slot function. */
    public ListenerHandover(
            int previousPool,
            boolean previousFailOpen,
            HashFields previousHash,
            SlotFunction previousFunction,
            SortedSet<Integer> pools,
            boolean learning) {
        this(previousPool, previousFailOpen, previousHash, previousFunction, pools, learning, Optional.empty());
    }
}
