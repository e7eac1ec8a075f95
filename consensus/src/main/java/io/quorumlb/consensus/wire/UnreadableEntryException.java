package io.quorumlb.consensus.wire;

/**
 * Thrown for a log entry that this version cannot fully decode: a missing or unknown command, an unknown field, or a
 * value out of range. Also thrown for a snapshot at an unsupported feature level.
 *
 * <p>Skipping the entry would make this node's state diverge, so a node that finds one in the Raft log must stop.
 */
public final class UnreadableEntryException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnreadableEntryException(String message) {
        super(message);
    }

    UnreadableEntryException(String message, Throwable cause) {
        super(message, cause);
    }
}
