package io.quorumlb.ovs.pipeline.match;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Instruction;
import java.util.List;
import java.util.stream.Stream;

/** A sequence of actions that is built from single actions and lists. */
public record ActionList(List<Action> actions) {
    public ActionList(Action... first) {
        this(List.of(first));
    }

    public ActionList then(Action... more) {
        return then(List.of(more));
    }

    public ActionList then(List<Action> more) {
        return new ActionList(Stream.concat(actions.stream(), more.stream()).toList());
    }

    /** Returns the action that runs the sequence on a copy of the packet. */
    public Action cloned() {
        return new Action.Clone(actions);
    }

    public Instruction apply() {
        return new Instruction.ApplyActions(actions);
    }
}
