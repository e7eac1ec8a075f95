package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.maglev.Movement;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The leader's next action for one pool. */
public sealed interface Plan {
    /** Returns the held changes in guard order, or an empty list if there are none. */
    List<Hold> holds();

    /** The current generation is up to date. */
    record Keep() implements Plan {
        @Override
        public List<Hold> holds() {
            return List.of();
        }
    }

    /** Changes are due, but all of them are held back. */
    record Held(List<Hold> holds) implements Plan {
        public Held {
            holds = List.copyOf(holds);
        }

        /** Returns true if only health changes are held, and none of the holds is transient. */
        public boolean isPersistentHealthHold() {
            return holds.stream()
                    .noneMatch(hold -> hold.isTransient() || hold.code().equals(Guard.DISRUPTION.code()));
        }
    }

    /**
     * A new generation is due.
     *
     * @param command the command to propose, without evidence
     * @param movement the slots that it moves
     * @param byHealth the IDs of the members whose effective weight changes because of health
     * @param holds the changes that it leaves out
     */
    record Commit(Command.CommitGeneration command, Movement movement, SortedSet<Integer> byHealth, List<Hold> holds)
            implements Plan {
        public Commit {
            byHealth = Collections.unmodifiableSortedSet(new TreeSet<>(byHealth));
            holds = List.copyOf(holds);
        }
    }
}
