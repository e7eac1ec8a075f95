package io.quorumlb.ovs.connection;

/** The type of a copy, which determines how its receiver changes the entry. */
public enum CopyKind {
    /** The connection is established. The copy replaces any entry. */
    OPEN(1),
    /** The client has sent a FIN or a reset. The entry expires soon. */
    CLOSE(2),
    /** The connection was established when a controller read it. The copy never replaces newer knowledge. */
    RESTORE(3),
    /** The sender has recorded a member for a client. The copy replaces the client entry and restarts its timeout. */
    CLIENT(4),
    /** A client has sent a SYN to a shared member port. The copy only identifies the listener of the reply. */
    SYN(5),
    /** The client has sent its FIN, but may still be receiving. The copy only creates a missing entry, as closed. */
    RESTORE_CLOSED(6),
    /** The member sends nothing more. A held entry expires soon. */
    FINISH(7),
    /** The entry of a half-closed connection gets the timeout of an open one. A controller sends it to its own switch. */
    HOLD(8);

    private final int code;

    CopyKind(int code) {
        this.code = code;
    }

    /** Returns the kind that writes an entry of another switch. */
    public static CopyKind restoring(ConnectionEntry entry) {
        if (entry.isClient()) {
            return CLIENT;
        }
        return entry.is(ConnectionEntry.CLOSED) ? RESTORE_CLOSED : RESTORE;
    }

    /** Returns true if the copy's packet must be a FIN or a reset. */
    public boolean closes() {
        return this == CLOSE || this == FINISH;
    }

    /** Returns the value of the frame's service index. */
    public int code() {
        return code;
    }
}
