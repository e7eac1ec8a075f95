package io.quorumlb.node.core.memo;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The inputs of a task's last decision, used to skip the task while they are unchanged, as they are in nearly every
 * step. Inputs are compared by identity: a deep comparison of the cluster state would cost more than deciding again.
 */
public record DecisionInputs(List<Object> inputs) {
    public static final DecisionInputs NOTHING = new DecisionInputs(List.of());

    public DecisionInputs {
        inputs = Collections.unmodifiableList(inputs);
    }

    /** Captures all inputs of a decision. */
    public static DecisionInputs of(Object... inputs) {
        return new DecisionInputs(Arrays.asList(inputs));
    }

    /** Returns true if the other has identical inputs. */
    public boolean isSameAs(DecisionInputs other) {
        if (inputs.size() != other.inputs.size()) {
            return false;
        }
        for (int i = 0; i < inputs.size(); i++) {
            if (!isSame(inputs.get(i), other.inputs.get(i))) {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // Identity is the point; see the class comment.
    private static boolean isSame(Object one, Object other) {
        return one == other
                || (one instanceof Optional<?> first
                        && other instanceof Optional<?> second
                        && first.isPresent()
                        && second.isPresent()
                        && first.get() == second.get());
    }
}
