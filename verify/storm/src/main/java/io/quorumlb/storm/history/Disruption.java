package io.quorumlb.storm.history;

import java.util.List;

/**
 * One phase of a fault or of an operation on the nodes. Each disruption has up to four events with the same ID, kind
 * and targets. Configuration writes are {@link Call}s instead.
 *
 * @param id unique within the run
 * @param targets the affected hosts, such as {@code n1} or {@code be2}; empty only for {@link Kind#BACKUP}
 * @param detail further arguments for people, such as a direction or a clock offset; may be empty
 */
public record Disruption(long at, int id, Phase phase, Kind kind, List<String> targets, String detail)
        implements Event {
    public Disruption {
        targets = List.copyOf(targets);
    }

    /** The progress of a disruption. */
    public enum Phase {
        /** Recorded before the first action, so that no effect is earlier. */
        BEGIN,
        /**
         * The fault is certainly in effect; the product's reaction times count from here. Without this event the
         * checker assumes that it took 2 s.
         */
        ACTIVE,
        /** A slow undo begins. Without this event the checker assumes that the undo took 2 s. */
        HEALING,
        /**
         * Recorded once the undo has returned, the killed process runs again, or the operation has finished or failed.
         * The cluster need not have converged: the convergence bound counts from here.
         */
        HEALED
    }

    /** What was done. The faults are those of the scripts in {@code chaos/}. */
    public enum Kind {
        /** {@code kill-member}, or {@code mass-failure} with several targets. */
        KILL_MEMBER,
        FLAP_MEMBER,
        PAUSE_MEMBER,
        HANG_MEMBER,
        LIMIT_MEMBER,
        UNPLUG_MEMBER,
        CHANGE_MAC,
        /** {@code slow-link} of a member. */
        SLOW_MEMBER_LINK,
        /** {@code slow-link} of a node. */
        SLOW_NODE_LINK,
        BLIND_OBSERVER,
        /** Has two targets. */
        CUT_GOSSIP,
        /** The controller restarts before it is active, and again while it is healing. */
        FILL_DISK,
        SLOW_DISK,
        /** {@code kill-controller}, or one kill of {@code kill-controllers}. */
        KILL_CONTROLLER,
        /** {@code partition NODE control}, in any direction. */
        PARTITION_CONTROL,
        /** {@code partition NODE log}, in any direction. */
        PARTITION_LOG,
        /** {@code partition NODE client}, in any direction. */
        PARTITION_CLIENT,
        PAUSE_NODE,
        UNPLUG_NODE,
        RESTART_OVS,
        TAMPER_FLOW,
        WIPE_FLOWS,
        /** The node's BGP sessions are down, but its links work. */
        BGP_LOSS,
        /** One controller's wall clock has an offset. A restart that this needs is part of the disruption. */
        CLOCK_STEP,
        /** An operation, like all that follow: from the request for maintenance until its end is committed. */
        MAINTENANCE,
        /** {@code reboot-node}. It is active once the controller has exited. */
        REBOOT_NODE,
        /** From the first command until the new node runs. */
        ADD_NODE,
        /** From the moment that the old node is stopped until its successor runs with an empty disk. */
        REPLACE_NODE,
        /** From the first command until the node is removed and stopped. */
        REMOVE_NODE,
        TRANSFER_LEADERSHIP,
        RENEW_CERTIFICATE,
        BACKUP;

        /** Returns true for a fault, and false for an operator's planned action. */
        public boolean isFault() {
            return compareTo(MAINTENANCE) < 0;
        }
    }
}
