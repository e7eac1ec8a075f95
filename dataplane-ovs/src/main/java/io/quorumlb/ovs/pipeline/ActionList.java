package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Instruction;
import java.util.List;
import java.util.stream.Stream;

/** A sequence of actions that is built from single actions and lists. */
record ActionList(List<Action> actions) {
    ActionList(Action... first) {
        this(List.of(first));
    }

    ActionList then(Action... more) {
        return then(List.of(more));
    }

    ActionList then(List<Action> more) {
        return new ActionList(Stream.concat(actions.stream(), more.stream()).toList());
    }

    /** Returns the action that runs the sequence on a copy of the packet. */
    Action cloned() {
        return new Action.Clone(actions);
    }

    Instruction apply() {
        return new Instruction.ApplyActions(actions);
    }
}
