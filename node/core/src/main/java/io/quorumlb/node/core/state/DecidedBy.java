package io.quorumlb.node.core.state;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What a part of the step has last decided by. While all of that is the same, so is the decision, and nearly every step finds it so.
 * Objects are compared by their identity: to compare a whole cluster's state would take longer than to decide again.
 */
public record DecidedBy(List<Object> inputs) {
    static final DecidedBy NOTHING = new DecidedBy(List.of());

    public DecidedBy {
        inputs = Collections.unmodifiableList(inputs);
    }

    /** Takes all that the decision depends on. */
    public static DecidedBy of(Object... inputs) {
        return new DecidedBy(Arrays.asList(inputs));
    }

    /** Returns true if the other has the very same inputs. */
    public boolean isSameAs(DecidedBy other) {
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

    @SuppressWarnings("ReferenceEquality") // see above
    private static boolean isSame(Object one, Object other) {
        return one == other
                || (one instanceof Optional<?> first
                        && other instanceof Optional<?> second
                        && first.isPresent()
                        && second.isPresent()
                        && first.get() == second.get());
    }
}
