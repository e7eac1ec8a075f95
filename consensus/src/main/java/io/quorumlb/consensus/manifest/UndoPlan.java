package io.quorumlb.consensus.manifest;

import io.quorumlb.consensus.machine.Command;
import java.util.List;

/** How one revision of the configuration is taken back. */
public sealed interface UndoPlan {
    /**
     * It can be, as far as what was changed since is concerned.
     *
     * @param command what does it; a batch without parts if all is as it was before already
     */
    record Possible(Command command) implements UndoPlan {}

    /**
     * It cannot be as things are.
     *
     * @param obstacles why, one at least
     */
    record Blocked(List<Obstacle> obstacles) implements UndoPlan {
        /** Copies the list. */
        public Blocked {
            obstacles = List.copyOf(obstacles);
        }
    }

    /** The revision is older than what is kept, or there was none with the number. */
    record Unknown() implements UndoPlan {}

    /**
     * What stands against it.
     *
     * @param reason for people
     * @param revision the later one that has changed what would have to change back; 0 if it is something else
     */
    record Obstacle(String reason, long revision) {}
}
