package io.quorumlb.node.core;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEvent;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** One in-memory Raft log shared by all nodes. It commits and applies a command as soon as it is proposed. */
public final class FakeLog {
    /** Nodes that hear nothing of the log and cannot write to it. */
    final SortedSet<NodeId> cutOff = new TreeSet<>();

    /** The leader's wall clock, milliseconds since 1970; 0 if it does not say. */
    long wallMillis;

    /** What nodes make of the state that is not what is committed. */
    final SortedMap<NodeId, UnaryOperator<ClusterState>> bent = new TreeMap<>();

    private final SortedMap<NodeId, Consumer<NodeEvent>> nodes = new TreeMap<>();
    private ClusterState state;
    private long index;
    private long term;
    private Optional<NodeId> leader = Optional.empty();

    /** Creates an empty log at the highest feature level. */
    public FakeLog() {
        this(TestStates.latest());
    }

    FakeLog(ClusterState initial) {
        state = initial;
    }

    /** Returns a log of its own that is as far; nobody hears it yet. */
    FakeLog copy() {
        var copy = new FakeLog(state);
        copy.index = index;
        copy.term = term;
        copy.leader = leader;
        return copy;
    }

    /** Starts from a state instead of nothing. */
    public void load(ClusterState other) {
        state = other;
        index++;
    }

    public ClusterState state() {
        return state;
    }

    /** Makes the node hear of the log, from its present state on. */
    void join(NodeId node, Consumer<NodeEvent> events) {
        nodes.put(node, events);
        events.accept(new NodeEvent.LogAdvanced(index, state));
        events.accept(new NodeEvent.LeadershipChanged(leadership(node)));
    }

    public void elect(NodeId node) {
        term++;
        leader = Optional.of(node);
        nodes.forEach((id, events) -> deliver(id, new NodeEvent.LeadershipChanged(leadership(id))));
    }

    /** Does what a leader asks for: the other one leads, or the next node by name that hears the log. */
    void handOver(NodeId node, Optional<NodeId> to) {
        if (leader.equals(Optional.of(node)) && !cutOff.contains(node)) {
            to.or(() -> nodes.keySet().stream()
                            .filter(other -> !other.equals(node))
                            .findFirst())
                    .filter(other -> !cutOff.contains(other))
                    .ifPresent(this::elect);
        }
    }

    void loseLeader() {
        leader = Optional.empty();
        nodes.forEach((id, events) -> deliver(id, new NodeEvent.LeadershipChanged(leadership(id))));
    }

    /** Lets the node hear what it has missed. */
    void reconnect(NodeId node) {
        cutOff.remove(node);
        deliver(node, new NodeEvent.LogAdvanced(index, state));
        deliver(node, new NodeEvent.LeadershipChanged(leadership(node)));
    }

    ProposeOutcome propose(NodeId node, Command command) {
        if (cutOff.contains(node)) {
            return new ProposeOutcome.Unknown("no majority answered within 3 s");
        }
        return leader.equals(Optional.of(node))
                ? new ProposeOutcome.Committed(apply(command.proposedAt(wallMillis)))
                : new ProposeOutcome.NotLeader(leader);
    }

    /** Does what an operator wants; it must not be refused. */
    public void operator(Command command) {
        if (apply(command) instanceof Outcome.Rejected(var cause, var field, var message, var _)) {
            throw new AssertionError(cause + " " + field + ": " + message);
        }
    }

    boolean barrier(NodeId node) {
        return leader.isPresent() && !cutOff.contains(node);
    }

    private Outcome apply(Command command) {
        ApplyResult applied = StateMachine.apply(state, command);
        state = applied.state();
        index++;
        nodes.keySet().forEach(id -> deliver(id, new NodeEvent.LogAdvanced(index, state)));
        return applied.outcome();
    }

    private void deliver(NodeId node, NodeEvent event) {
        Consumer<NodeEvent> events = nodes.get(node);
        if (events != null && !cutOff.contains(node)) {
            events.accept(
                    event instanceof NodeEvent.LogAdvanced(long at, var committed)
                            ? new NodeEvent.LogAdvanced(
                                    at,
                                    bent.getOrDefault(node, UnaryOperator.identity())
                                            .apply(committed))
                            : event);
        }
    }

    private Leadership leadership(NodeId node) {
        return leader.<Leadership>map(
                        id -> id.equals(node) ? new Leadership.Leading(term) : new Leadership.Following(term, id))
                .orElseGet(() -> new Leadership.Searching(term));
    }
}
