package io.quorumlb.node.core.ranking.state;

import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The recent history of a node, as this node has observed it.
 *
 * @param since the start of each state that the node is in
 * @param appliedIndex its last reported Raft index while it is {@link State#BEHIND}; otherwise 0
 * @param holdDowns its recent faults
 */
public record NodeStability(
        SortedMap<State, MonotonicTime> since, long appliedIndex, SortedMap<NodeFault.Kind, HoldDown> holdDowns) {
    public static final NodeStability NONE = new NodeStability(new TreeMap<>(), 0, new TreeMap<>());

    /** The states whose duration matters. */
    public enum State {
        SWITCH_DOWN,
        /** It is filling its connection table. */
        FILLING,
        /** It has no leader although the cluster has one. */
        LEADERLESS,
        /** It lacks committed entries, and has applied none since. */
        BEHIND,
        /** It has announced a restart, and its switch needs the controller. */
        NEEDED_IN_RESTART,
        /** Its controller or its switch is reachable. */
        IN_CONTACT,
        /** It is in service, follows the Raft log and has verified its switch. */
        WORKING,
        /** It is working, and no node is better, apart from single pools. */
        STEADY
    }

    public NodeStability {
        since = Collections.unmodifiableSortedMap(since);
        holdDowns = Collections.unmodifiableSortedMap(holdDowns);
    }

    /** Returns true if the node has been in a state for at least the given time. */
    public boolean hasBeen(State state, Duration time, MonotonicTime now) {
        MonotonicTime start = since.get(state);
        return start != null && now.reached(start.plus(time));
    }

    /** Returns this history with its steady time restarted. */
    public NodeStability unsteady() {
        return new NodeStability(new TreeMap<>(since.headMap(State.STEADY)), appliedIndex, holdDowns);
    }

    public NodeStability withHoldDowns(SortedMap<NodeFault.Kind, HoldDown> other) {
        return new NodeStability(since, appliedIndex, other);
    }

    public Stream<HoldDown> runningHoldDowns(MonotonicTime now) {
        return holdDowns.values().stream().filter(holdDown -> holdDown.isRunning(now));
    }

    public Optional<MonotonicTime> steadySince() {
        return Optional.ofNullable(since.get(State.STEADY));
    }

    public Optional<MonotonicTime> inContactSince() {
        return Optional.ofNullable(since.get(State.IN_CONTACT));
    }
}
