package io.quorumlb.lbctl.session;

import io.quorumlb.lbctl.option.MemberPath;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a write must wait for besides the objects that it changed. It follows from the request, so that a repetition,
 * which changes nothing, waits for the same as the first attempt.
 *
 * @param pools the pools that must be installed
 * @param replacing the pools whose removed members must be replaced
 * @param members the members that must serve, with their copies in linked pools, unless an operator has taken them out
 */
public record WaitScope(SortedSet<String> pools, List<String> replacing, Set<MemberPath> members) {
    /** The write's response names everything. */
    public static final WaitScope NONE = new WaitScope(new TreeSet<>(), List.of(), Set.of());

    /** Copies the collections. */
    public WaitScope {
        pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
        replacing = List.copyOf(replacing);
        members = Set.copyOf(members);
    }
}
